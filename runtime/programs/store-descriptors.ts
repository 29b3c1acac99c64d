/**
 * LMDB opens its data file without close-on-exec, and Node.js cannot set that flag afterwards. Every child could
 * therefore read and write the store, whatever its user. This module hides the file, but only on Linux.
 */
import { openSync, readdirSync, readlinkSync } from 'node:fs';

const DESCRIPTORS = '/proc/self/fd';

let known: readonly number[] | undefined;
let nullFd: number | undefined;

/** Call it right after LMDB has opened a file. A busy server has too many descriptors to scan them at each start. */
export function findStoreDescriptors(): readonly number[] {
  known = process.platform === 'linux' ? readdirSync(DESCRIPTORS).map(Number).filter(isStore) : [];
  return known;
}

/** Extends a child's `stdio`, so that it gets /dev/null in place of the store's descriptors. */
export function hideStore<T>(stdio: readonly T[]): (T | 'ignore' | number)[] {
  const extended: (T | 'ignore' | number)[] = [...stdio];
  // A process that has restarted itself has the previous run's descriptor before it opens the store.
  for (const fd of known ?? findStoreDescriptors()) {
    if (fd < stdio.length || !isStore(fd)) continue;
    while (extended.length < fd) extended.push('ignore');
    extended[fd] = nullFd ??= openSync('/dev/null', 'r');
  }
  return extended;
}

function isStore(fd: number): boolean {
  try {
    return /\/data\.mdb( \(deleted\))?$/.test(readlinkSync(`${DESCRIPTORS}/${fd}`));
  } catch {
    return false; // It was closed meanwhile.
  }
}
