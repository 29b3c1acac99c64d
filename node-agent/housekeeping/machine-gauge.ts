/** How much is left of what a machine can run out of. */
import { readFileSync, statSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { freemem, totalmem } from 'node:os';
import type { Observations } from './thresholds.js';

export interface MachineGauge {
  /** `imageFolder`: undefined where images are on another machine. Rejects where the first is missing. */
  observe(dataFolder: string, imageFolder: string | undefined): Promise<Observations>;
  /** Whether images have a disk of their own. */
  hasImageDisk(dataFolder: string, imageFolder: string | undefined): boolean;
  /** What folders hold, by their paths: bytes, or files and folders with `countsInodes`. */
  sizesOf(folders: readonly string[], countsInodes: boolean): Promise<ReadonlyMap<string, number>>;
}

export class LinuxGauge implements MachineGauge {
  async observe(dataFolder: string, imageFolder: string | undefined): Promise<Observations> {
    const pods = await statfs(dataFolder);
    // An agent that isn't root may not get there.
    const images = imageFolder === undefined ? undefined : await statfs(imageFolder).catch(() => undefined);
    const bytes = ({ bsize, blocks, bavail }: typeof pods) => ({ capacity: blocks * bsize, available: bavail * bsize });
    const inodes = ({ files, ffree }: typeof pods) => ({ capacity: files, available: ffree });
    return {
      'memory.available': { capacity: totalmem(), available: freemem() },
      'nodefs.available': bytes(pods),
      'nodefs.inodesFree': inodes(pods),
      ...(images && { 'imagefs.available': bytes(images), 'imagefs.inodesFree': inodes(images) }),
      ...processes(),
    };
  }

  hasImageDisk(dataFolder: string, imageFolder: string | undefined): boolean {
    try {
      return imageFolder !== undefined && statSync(dataFolder).dev !== statSync(imageFolder).dev;
    } catch {
      return false;
    }
  }

  async sizesOf(folders: readonly string[], countsInodes: boolean): Promise<ReadonlyMap<string, number>> {
    const { folderSizes } = await import('./folder-sizes.js');
    return folderSizes(folders, countsInodes);
  }
}

/** `0.10 0.20 0.30 2/345 6789`: the number before the last is that of all processes and threads. */
function processes(): Observations {
  try {
    const running = Number(/\/(\d+) /.exec(readFileSync('/proc/loadavg', 'utf8'))?.[1]);
    const limits = ['pid_max', 'threads-max'].map((name) => Number(readFileSync(`/proc/sys/kernel/${name}`, 'utf8')));
    const capacity = Math.min(...limits);
    return { 'pid.available': { capacity, available: capacity - running } };
  } catch {
    return {}; // No Linux.
  }
}
