/** Resolves device numbers (`major:minor`) to device names, with a cache. */
import { readlinkSync, statSync } from 'node:fs';
import path from 'node:path';
import type { DiskCounts } from './cgroup-files.js';
import type { DiskTraffic } from './usage.js';
import { tryReadText } from '../../runtime/process/try-read.js';

/** Bounds the cache: a machine has few disks, but many may be attached and detached over time. */
const NAMES_MAX = 1_000;

export class BlockDevices {
  readonly #names = new Map<string, string>();

  named(disks: ReadonlyMap<string, DiskCounts>): DiskTraffic[] {
    return Array.from(disks, ([number, counts]) => ({ device: this.#nameOf(number), ...counts }));
  }

  /** Returns the device that holds a directory, such as `/dev/sda1`, or the mount source of a diskless file system. */
  deviceOf(directory: string): string {
    const { dev } = statSync(directory, { bigint: true });
    // Decodes the bit layout of the C library's makedev().
    const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & ~0xfffn);
    const minor = (dev & 0xffn) | ((dev >> 12n) & ~0xffn);
    const known = this.#names.get(`folder ${major}:${minor}`);
    return known ?? this.#keep(`folder ${major}:${minor}`, sourceOf(`${major}:${minor}`));
  }

  #nameOf(number: string): string {
    return this.#names.get(number) ?? this.#keep(number, deviceOf(number));
  }

  #keep(key: string, name: string): string {
    if (this.#names.size >= NAMES_MAX) this.#names.clear();
    this.#names.set(key, name);
    return name;
  }
}

function deviceOf(number: string): string {
  try {
    return `/dev/${path.basename(readlinkSync(`/sys/dev/block/${number}`))}`;
  } catch {
    return number;
  }
}

/** Looks up a device's mount source in mountinfo, whose lines read `… 8:1 / /data rw - ext4 /dev/sda1 rw`. */
function sourceOf(number: string): string {
  const lines = tryReadText('/proc/self/mountinfo').split('\n');
  const line = lines.find((candidate) => candidate.split(' ', 3)[2] === number);
  return line?.split(' - ')[1]?.split(' ')[1] ?? number;
}
