/** Archives a directory of an image that is mounted on this machine. */
import { lstat, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { startProgram } from '../../runtime/programs/start-program.js';
import { RuntimeError } from './container-runtime.js';

/** As in Linux. */
const SYMLINKS_MAX = 40;

/** Resolves a path as if `root` were the root directory. Returns undefined if it does not name a directory. */
export async function directoryIn(root: string, path: string): Promise<string | undefined> {
  const [resolved, rest] = [[] as string[], path.split('/')];
  for (let name = rest.shift(), symlinks = 0; name !== undefined; name = rest.shift()) {
    if (name === '..') resolved.pop();
    if (name === '' || name === '.' || name === '..') continue;
    const file = join(root, ...resolved, name);
    const found = await lstat(file).catch(() => undefined);
    if (found?.isDirectory()) resolved.push(name);
    else if (!found?.isSymbolicLink() || ++symlinks > SYMLINKS_MAX) return undefined;
    else {
      const target = await readlink(file);
      if (target.startsWith('/')) resolved.length = 0;
      rest.unshift(...target.split('/'));
    }
  }
  return join(root, ...resolved);
}

/** `into` is not called if there is no such directory. Throws RuntimeError. */
export async function archiveDirectory(
  root: string,
  path: string,
  into: (archive: Readable) => Promise<void>,
): Promise<void> {
  const directory = await directoryIn(root, path);
  if (directory === undefined) return;
  const tar = startProgram('tar', ['-c', '-f', '-', '--numeric-owner', '-C', directory, '.'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const exited = new Promise<unknown>((resolve) => tar.once('error', resolve).once('close', resolve));
  try {
    await into(tar.stdout);
    const outcome = await exited;
    if (outcome !== 0)
      throw new RuntimeError('invalid', `failed to archive ${path} of the image: tar ended with ${String(outcome)}`);
  } finally {
    tar.kill();
  }
}
