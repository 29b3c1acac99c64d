/** Measures the remaining memory, disk space, inodes and PIDs of a machine. */
import { readFileSync, statSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { freemem, totalmem } from 'node:os';
import type { Observations } from './thresholds.js';

export interface MachineGauge {
  /** `imageDirectory` is undefined if images are on another machine. Rejects if the data directory is missing. */
  observe(dataDirectory: string, imageDirectory: string | undefined): Promise<Observations>;
  /** Whether images are on a separate filesystem. */
  hasImageDisk(dataDirectory: string, imageDirectory: string | undefined): boolean;
  /** Returns each directory's size in bytes, or its number of inodes with `countsInodes`. */
  sizesOf(directories: readonly string[], countsInodes: boolean): Promise<ReadonlyMap<string, number>>;
}

export class LinuxGauge implements MachineGauge {
  /**
   * If containers run on another machine, evicting pods frees neither memory nor PIDs here, so these are not observed.
   * On macOS, `freemem` also counts only unused pages, of which a healthy system has few.
   */
  constructor(private readonly isEngineElsewhere = false) {}

  async observe(dataDirectory: string, imageDirectory: string | undefined): Promise<Observations> {
    const pods = await statfs(dataDirectory);
    // An agent that is not root may lack access.
    const images = imageDirectory === undefined ? undefined : await statfs(imageDirectory).catch(() => undefined);
    const bytes = ({ bsize, blocks, bavail }: typeof pods) => ({ capacity: blocks * bsize, available: bavail * bsize });
    const inodes = ({ files, ffree }: typeof pods) => ({ capacity: files, available: ffree });
    return {
      ...(!this.isEngineElsewhere && { 'memory.available': { capacity: totalmem(), available: freemem() } }),
      'nodefs.available': bytes(pods),
      'nodefs.inodesFree': inodes(pods),
      ...(images && { 'imagefs.available': bytes(images), 'imagefs.inodesFree': inodes(images) }),
      ...(!this.isEngineElsewhere && processes()),
    };
  }

  hasImageDisk(dataDirectory: string, imageDirectory: string | undefined): boolean {
    try {
      return imageDirectory !== undefined && statSync(dataDirectory).dev !== statSync(imageDirectory).dev;
    } catch {
      return false;
    }
  }

  async sizesOf(directories: readonly string[], countsInodes: boolean): Promise<ReadonlyMap<string, number>> {
    const { measureDirectories } = await import('./directory-sizes.js');
    return measureDirectories(directories, countsInodes);
  }
}

/** Parses /proc/loadavg. In `0.10 0.20 0.30 2/345 6789`, 345 is the number of processes and threads. */
function processes(): Observations {
  try {
    const running = Number(/\/(\d+) /.exec(readFileSync('/proc/loadavg', 'utf8'))?.[1]);
    const limits = ['pid_max', 'threads-max'].map((name) => Number(readFileSync(`/proc/sys/kernel/${name}`, 'utf8')));
    const capacity = Math.min(...limits);
    return { 'pid.available': { capacity, available: capacity - running } };
  } catch {
    return {}; // Not Linux.
  }
}
