/** cAdvisor's metric families for disks and networks. Pure. */
import { counter, detailed, gauge, type MeasuredFamily } from './measured-family.js';
import type { DiskTraffic, DiskUsage, NetworkTraffic, PacketCounts } from '../cgroups/usage.js';

const ofDisks = (name: string, help: string, key: Exclude<keyof DiskTraffic, 'device'>): MeasuredFamily =>
  counter(
    `fs_${name}_total`,
    help,
    detailed(({ disks }) => disks.map((disk) => [`device="${disk.device}"`, disk[key]])),
  );

const ofFileSystem = (name: string, help: string, valueOf: (disk: DiskUsage) => number): MeasuredFamily =>
  gauge(`fs_${name}`, help, ({ disk }) => disk && [[`device="${disk.device}"`, valueOf(disk)]]);

const disks: readonly MeasuredFamily[] = [
  ofDisks('reads_bytes', 'Bytes read from a disk.', 'readBytes'),
  ofDisks('reads', 'Number of reads from a disk.', 'reads'),
  ofDisks('writes_bytes', 'Bytes written to a disk.', 'writtenBytes'),
  ofDisks('writes', 'Number of writes to a disk.', 'writes'),
  ofFileSystem('limit_bytes', 'Size of the file system.', (disk) => disk.capacityBytes),
  ofFileSystem('usage_bytes', 'Bytes in use on the file system.', (disk) => disk.capacityBytes - disk.availableBytes),
  ofFileSystem('inodes_total', 'Total inodes of the file system.', (disk) => disk.inodes),
  ofFileSystem('inodes_free', 'Free inodes of the file system.', (disk) => disk.inodesFree),
];

const ofNetwork = (name: string, help: string, countsOf: (traffic: NetworkTraffic) => PacketCounts) => {
  const family = (what: string, description: string, key: keyof PacketCounts): MeasuredFamily =>
    counter(`network_${name}_${what}_total`, `${description} ${help}.`, ({ network }) => {
      return network?.map((traffic) => [`interface="${traffic.name}"`, countsOf(traffic)[key]]);
    });
  return [
    family('bytes', 'Bytes', 'bytes'),
    family('packets', 'Packets', 'packets'),
    family('packets_dropped', 'Packets dropped instead of being', 'dropped'),
    family('errors', 'Packets that could not be', 'errors'),
  ];
};

export const trafficFamilies: readonly MeasuredFamily[] = [
  ...disks,
  ...ofNetwork('receive', 'received', ({ received }) => received),
  ...ofNetwork('transmit', 'sent', ({ sent }) => sent),
];
