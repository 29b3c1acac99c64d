/** cAdvisor's metric families for disks and networks. Pure. */
import { counter, detailed, gauge, type MeasuredFamily, untyped } from './measured-family.js';
import type { DiskTraffic, DiskUsage, NetworkTraffic, PacketCounts } from '../cgroups/usage.js';
import { labelText } from '../../runtime/metrics/prometheus-text.js';

const diskFamily = (name: string, help: string, key: Exclude<keyof DiskTraffic, 'device'>): MeasuredFamily =>
  counter(
    `fs_${name}_total`,
    help,
    detailed(({ disks }) => disks.map((disk) => [`device="${disk.device}"`, disk[key]])),
  );

const fileSystemFamily = (name: string, help: string, valueOf: (disk: DiskUsage) => number): MeasuredFamily =>
  gauge(`fs_${name}`, help, ({ disk }) => disk && [[`device="${disk.device}"`, valueOf(disk)]]);

const disks: readonly MeasuredFamily[] = [
  diskFamily('reads_bytes', 'Bytes read from a disk.', 'readBytes'),
  diskFamily('reads', 'Number of reads from a disk.', 'reads'),
  diskFamily('writes_bytes', 'Bytes written to a disk.', 'writtenBytes'),
  diskFamily('writes', 'Number of writes to a disk.', 'writes'),
  fileSystemFamily('limit_bytes', 'Size of the file system.', (disk) => disk.capacityBytes),
  fileSystemFamily(
    'usage_bytes',
    'Bytes in use on the file system.',
    (disk) => disk.capacityBytes - disk.availableBytes,
  ),
  untyped(fileSystemFamily('inodes_total', 'Total inodes of the file system.', (disk) => disk.inodes)),
  fileSystemFamily('inodes_free', 'Free inodes of the file system.', (disk) => disk.inodesFree),
];

const networkFamily = (name: string, help: string, countsOf: (traffic: NetworkTraffic) => PacketCounts) => {
  const family = (what: string, description: string, key: keyof PacketCounts): MeasuredFamily =>
    counter(`network_${name}_${what}_total`, `${description} ${help}.`, ({ network }) => {
      return network?.map((traffic) => [labelText({ interface: traffic.name }), countsOf(traffic)[key]]);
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
  ...networkFamily('receive', 'received', ({ received }) => received),
  ...networkFamily('transmit', 'sent', ({ sent }) => sent),
];
