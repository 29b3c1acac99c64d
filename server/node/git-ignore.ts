/** Makes Git ignore a data directory, so that `git clean` spares its volumes and `git add` skips its keys. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { claimedVolumes } from '../../node-agent/volumes/volume-directories.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';

const GIT_IGNORE = '.gitignore';
const HEADER = '# Created by Troupe, which keeps keys and volumes here.\n';
/** What `ignoreInGit` writes, without any line of the user's. */
const isOwn = (text: string, names: readonly string[]): boolean => text === textOf() || text === textOf(names);

const textOf = (names?: readonly string[]): string =>
  HEADER + (names ? [GIT_IGNORE, ...names].map((name) => `/${name}\n`).join('') : '*\n');

/**
 * In a directory that `isShared` with the user's files, ignores only `names`. A .gitignore of the user's is never
 * changed; the store and the volumes then ignore themselves.
 */
export function ignoreInGit(directory: string, names: readonly string[], isShared: boolean): void {
  const file = path.join(directory, GIT_IGNORE);
  if (!existsSync(file)) return writeFileAtomicSync(file, textOf(isShared ? names : undefined), 0o644);
  if (readFileSync(file, 'utf8').startsWith(HEADER)) return;
  for (const inner of ['store', claimedVolumes].map((name) => path.join(directory, name))) {
    ensureDirectory(inner, 0o700);
    if (!existsSync(path.join(inner, GIT_IGNORE))) ignoreInGit(inner, [], false);
  }
}

/** Keeps a file that the user wrote or changed. */
export function removeGitIgnore(directory: string, names: readonly string[]): void {
  const file = path.join(directory, GIT_IGNORE);
  if (existsSync(file) && isOwn(readFileSync(file, 'utf8'), names)) rmSync(file);
}
