/** How much a copy of a volume may take before it causes disk pressure, under which the agent would evict pods. */
import { stat, statfs } from 'node:fs/promises';
import { leastOf, type Signal } from './thresholds.js';

export interface Space {
  readonly bytes: number;
  readonly inodes: number;
}

export type GuardedDisk = 'nodefs' | 'imagefs';

/** Stays free above the thresholds, for what is written between two checks. */
const MARGIN: Space = { bytes: 512 * 1024 * 1024, inodes: 20_000 };
/** For small disks. */
const MARGIN_FRACTION_MAX = 0.05;

/** Returns the disks whose eviction thresholds apply to the directory. */
export async function disksOf(directory: string, imageDirectory = directory): Promise<GuardedDisk[]> {
  const own = await stat(directory);
  const images = await stat(imageDirectory).catch(() => own);
  return own.dev === images.dev ? ['nodefs', 'imagefs'] : ['nodefs'];
}

/** The amounts are negative once the margin is used. */
export async function readRoomForCopy(
  directory: string,
  disks: readonly GuardedDisk[],
  evictionHard: Readonly<Record<string, string>> = {},
): Promise<Space> {
  const reserved = (kind: 'available' | 'inodesFree', capacity: number, margin: number): number => {
    const thresholds = disks.map((disk) => {
      const signal: Signal = `${disk}.${kind}`;
      return leastOf({ signal, least: evictionHard[signal] ?? '0' }, capacity);
    });
    return Math.max(...thresholds) + Math.min(margin, capacity * MARGIN_FRACTION_MAX);
  };
  const { bsize, blocks, bavail, files, ffree } = await statfs(directory);
  return {
    bytes: bavail * bsize - reserved('available', blocks * bsize, MARGIN.bytes),
    // Btrfs has no fixed number.
    inodes: files === 0 ? Infinity : ffree - reserved('inodesFree', files, MARGIN.inodes),
  };
}
