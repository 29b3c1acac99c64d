/** Keeps a file out of `git status` and `git add`, without a change to the files that the repository tracks. */
import { appendFileSync } from 'node:fs';
import path from 'node:path';
import { excludeFileOf, findGitRepository } from '../../client/git-repository.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { tryReadText } from '../../runtime/process/try-read.js';

/** Idempotent. It does nothing outside a repository. */
export function excludeFromGit(directory: string, name: string): void {
  const repository = findGitRepository(directory);
  if (!repository) return;
  try {
    const file = excludeFileOf(repository);
    const text = tryReadText(file);
    if (text.split(/\r?\n/).includes(name)) return;
    ensureDirectory(path.dirname(file), 0o755);
    appendFileSync(file, `${/[^\n]$/.test(text) ? '\n' : ''}${name}\n`);
  } catch {
    // The file is only a link, so committing it reveals nothing.
  }
}
