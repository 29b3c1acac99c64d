/** Finds the Git repository around a directory, without running Git. */
import { lstatSync, statSync } from 'node:fs';
import path from 'node:path';
import { tryReadText } from '../runtime/process/try-read.js';
import { isTrustedUser } from './trusted-directory.js';

export interface GitRepository {
  readonly workingTree: string;
  /** The directory that all working trees share, which is usually `.git`. */
  readonly gitDirectory: string;
}

/** `directory` is a real path. Like Git, this ignores a repository of another user. Never throws. */
export function findGitRepository(directory: string): GitRepository | undefined {
  try {
    const entry = path.join(directory, '.git');
    const stats = lstatSync(entry, { throwIfNoEntry: false });
    if (!stats) return directory === path.dirname(directory) ? undefined : findGitRepository(path.dirname(directory));
    const gitDirectory = isTrustedUser(stats.uid) ? resolveGitDirectory(entry) : undefined;
    return gitDirectory === undefined ? undefined : { workingTree: directory, gitDirectory };
  } catch {
    return undefined;
  }
}

/** In a submodule or an additional working tree, `.git` is a file that names the directory. */
function resolveGitDirectory(entry: string): string | undefined {
  if (statSync(entry).isDirectory()) return entry;
  const named = /^gitdir: (.+)/.exec(tryReadText(entry))?.[1];
  if (named === undefined) return undefined;
  const own = path.resolve(path.dirname(entry), named);
  return path.resolve(own, tryReadText(path.join(own, 'commondir')).trim());
}

/** The repository's ignore rules that are not committed. */
export const excludeFileOf = ({ gitDirectory }: GitRepository): string => path.join(gitDirectory, 'info', 'exclude');

/** The URL of the remote `origin`, without the credentials that each CI job may have in it. */
export function originOf({ gitDirectory }: GitRepository): string | undefined {
  const sections = tryReadText(path.join(gitDirectory, 'config')).split(/^\[/m);
  const lines = sections.find((section) => section.startsWith('remote "origin"]'))?.split('\n') ?? [];
  const url = lines.map((line) => line.trim()).find((line) => line.startsWith('url = '));
  return url?.slice('url = '.length).replace(/^(\w+:\/\/)[^/@]*@/, '$1');
}
