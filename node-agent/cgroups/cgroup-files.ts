/** Parsers for the text formats of cgroup files. Pure. */
import type { DiskTraffic } from './usage.js';

/** Parses `name value` lines into a lookup function. A missing name yields 0. */
export function valuesOf(text: string): (name: string) => number {
  const values = new Map<string, number>();
  for (const line of text.split('\n')) {
    const space = line.indexOf(' ');
    if (space > 0) values.set(line.slice(0, space), Number(line.slice(space + 1)));
  }
  return (name) => values.get(name) ?? 0;
}

export const lineCountOf = (text: string): number => text.split('\n').filter(Boolean).length;

export type DiskCounts = Omit<DiskTraffic, 'device'>;

const NO_COUNTS: DiskCounts = { readBytes: 0, writtenBytes: 0, reads: 0, writes: 0 };

/** Parses cgroup v2's `io.stat` (`8:0 rbytes=1 wbytes=2 rios=3 wios=4 …`), keyed by device number. */
export function ioStatOf(text: string): Map<string, DiskCounts> {
  const disks = new Map<string, DiskCounts>();
  for (const line of text.split('\n')) {
    const [device, ...pairs] = line.split(' ');
    if (!device || pairs.length === 0) continue;
    const value = valuesOf(pairs.map((pair) => pair.replace('=', ' ')).join('\n'));
    const counts = { reads: value('rios'), writes: value('wios') };
    disks.set(device, { readBytes: value('rbytes'), writtenBytes: value('wbytes'), ...counts });
  }
  return disks;
}

/** Merges cgroup v1's byte and operation counters (`8:0 Read 1`), keyed by device number. */
export function throttleStatOf(bytes: string, operations: string): Map<string, DiskCounts> {
  const disks = new Map<string, DiskCounts>();
  const add = (text: string, read: keyof DiskCounts, written: keyof DiskCounts) => {
    for (const [, device, direction, amount] of text.matchAll(/^(\d+:\d+) (Read|Write) (\d+)$/gm)) {
      const key = direction === 'Read' ? read : written;
      disks.set(device!, { ...(disks.get(device!) ?? NO_COUNTS), [key]: Number(amount) });
    }
  };
  add(bytes, 'readBytes', 'writtenBytes');
  add(operations, 'reads', 'writes');
  return disks;
}
