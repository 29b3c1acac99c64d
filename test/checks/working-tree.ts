/** What Git knows about a checkout. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';

export interface TreeState {
  /** Undefined outside of a Git repository. */
  readonly commit?: string;
  /** A digest of the uncommitted changes, if there are any. */
  readonly dirty?: string;
}

const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 });

/** Lists what changed since the branch left `base`, including untracked files and both names of a moved file. */
export function changedFiles(root: string, base: string): string[] {
  try {
    const start = git(root, 'merge-base', '--end-of-options', base, 'HEAD').trim();
    const tracked = git(root, 'diff', '--name-only', '--no-renames', '-z', start);
    return (tracked + git(root, 'ls-files', '--others', '--exclude-standard', '-z')).split('\0').filter(Boolean);
  } catch (cause) {
    throw new Error(`cannot compare with "${base}": name a branch or commit of this Git repository`, { cause });
  }
}

export function readTreeState(root: string): TreeState {
  let commit: string;
  try {
    commit = git(root, 'rev-parse', '--short=8', 'HEAD').trim();
  } catch {
    return {};
  }
  const changed = changedFiles(root, 'HEAD');
  if (changed.length === 0) return { commit };
  const digest = createHash('sha1').update(changed.join('\0'));
  for (const file of changed.map((name) => path.join(root, name)))
    if (statSync(file, { throwIfNoEntry: false })?.isFile()) digest.update(readFileSync(file));
  return { commit, dirty: digest.digest('hex').slice(0, 8) };
}
