/** LMDB opens its data file without close-on-exec, so every child could read and write the store, whatever its user. */
import { openSync, readdirSync, readlinkSync } from 'node:fs';

const DESCRIPTORS = '/proc/self/fd';

let nullFd: number | undefined;

/** Extends a child's `stdio`, so that it gets /dev/null in place of the store's descriptors. Works only on Linux. */
export function hideStore<const T extends ('ignore' | 'pipe' | number)[]>(stdio: T): T {
  if (process.platform !== 'linux') return stdio;
  const extended = [...stdio] as T;
  for (const fd of readdirSync(DESCRIPTORS).map(Number)) {
    if (fd < stdio.length || !isStore(fd)) continue;
    while (extended.length < fd) extended.push('ignore');
    extended[fd] = nullFd ??= openSync('/dev/null', 'r');
  }
  return extended;
}

function isStore(fd: number): boolean {
  try {
    return readlinkSync(`${DESCRIPTORS}/${fd}`).endsWith('/data.mdb');
  } catch {
    return false; // It was closed meanwhile.
  }
}
