/** What Git knows about a checkout. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';

export interface TreeState {
  /** Undefined outside of a Git repository. */
  readonly commit?: string;
  /** A digest of the uncommitted changes, if there are any. */
  readonly dirty?: string;
}

/** `npm run docs:checks -- --record` writes these, which must not invalidate the results that it records. */
const RECORDS = ['test/checks/RESULTS.md', 'test/checks/runner/results.json'];

const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 });

/** Undefined without Git, and for a copy of the source inside another repository, whose commits say nothing about it. */
function readCommit(root: string): string | undefined {
  try {
    const [prefix, commit] = git(root, 'rev-parse', '--show-prefix', '--short=8', 'HEAD').split('\n');
    return prefix === '' ? commit : undefined;
  } catch {
    return undefined;
  }
}

/** Lists what changed since the branch left `base`, including untracked files and both names of a moved file. */
export function changedFiles(root: string, base: string): string[] {
  if (readCommit(root) === undefined)
    throw new Error(`cannot compare with "${base}": this needs Git, and a checkout that is a repository of its own`);
  try {
    const start = git(root, 'merge-base', '--end-of-options', base, 'HEAD').trim();
    const tracked = git(root, 'diff', '--name-only', '--no-renames', '-z', start, '--');
    return (tracked + git(root, 'ls-files', '--others', '--exclude-standard', '-z')).split('\0').filter(Boolean);
  } catch (cause) {
    const isShallow = git(root, 'rev-parse', '--is-shallow-repository').trim() === 'true';
    const hint = isShallow ? '. This clone is shallow, so run `git fetch --unshallow` first' : '';
    throw new Error(`cannot compare with "${base}": name a branch or commit of this Git repository${hint}`, { cause });
  }
}

export function readTreeState(root: string): TreeState {
  const commit = readCommit(root);
  if (commit === undefined) return {};
  const changed = changedFiles(root, 'HEAD').filter((name) => !RECORDS.includes(name));
  if (changed.length === 0) return { commit };
  const digest = createHash('sha1');
  for (const name of changed.sort()) {
    const file = path.join(root, name);
    const stats = statSync(file, { throwIfNoEntry: false });
    digest.update(`\0${name}\0${stats?.mode} ${stats?.size}\0`);
    if (stats?.isFile()) digest.update(readFileSync(file));
  }
  return { commit, dirty: digest.digest('hex').slice(0, 8) };
}

/**
 * Returns a function that gives the state at this call. Checks run the files below build/, so once another command has
 * built other source there, the state is dirty and matches no checkout.
 */
export function followTreeState(root: string): () => TreeState {
  const stamps = ['.built', '.built-bundle', '.built-dashboard'].map((name) => path.join(root, 'build', name));
  const readStamps = (): string => stamps.map((file) => existsSync(file) && readFileSync(file, 'utf8')).join();
  const tree = readTreeState(root);
  const built = readStamps();
  return () => (readStamps() === built ? tree : { ...tree, dirty: 'rebuilt' });
}
