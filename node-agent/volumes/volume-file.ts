/**
 * Reads a file that containers wrote to a volume. Never reads outside the volume, even if they create symlinks
 * concurrently.
 */
import { open, readlink, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { VolumeError } from './pod-volumes.js';
import { isInside, O_PATH } from './sub-path.js';

/** Throws VolumeError, including for a file larger than `bytesMax`. */
export async function readVolumeFile(directory: string, path: string, bytesMax: number): Promise<string> {
  const base = await realpath(directory);
  const found = await open(join(base, path), O_PATH).catch(({ code }: NodeJS.ErrnoException) => {
    throw new VolumeError(`cannot read "${path}": ${code}`);
  });
  try {
    // Check the open descriptor, which can no longer be swapped.
    const self = `/proc/self/fd/${found.fd}`;
    const stat = await found.stat();
    const { size } = stat;
    if (!stat.isFile() || !isInside(base, await readlink(self)))
      throw new VolumeError(`"${path}" is not a regular file in the volume`);
    if (size > bytesMax) throw new VolumeError(`"${path}" is larger than ${bytesMax} bytes`);
    const opened = await open(self, 'r');
    try {
      const { buffer, bytesRead } = await opened.read(Buffer.alloc(size), 0, size, 0);
      return buffer.toString('utf8', 0, bytesRead);
    } finally {
      await opened.close();
    }
  } finally {
    await found.close();
  }
}
