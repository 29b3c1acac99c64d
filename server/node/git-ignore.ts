/** Makes Git ignore a data directory, so that `git clean` spares its volumes and `git add` skips its keys. */
import { existsSync, lstatSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { excludeFileOf, findGitRepository } from '../../client/git-repository.js';
import { unclaimedVolumes } from '../../node-agent/volumes/unclaimed-names.js';
import { claimedVolumes } from '../../node-agent/volumes/volume-directories.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { tryReadText } from '../../runtime/process/try-read.js';

const GIT_IGNORE = '.gitignore';
const HEADER = '# Created by Troupe, which keeps keys and volumes here.\n';

const patternsOf = (names: readonly string[]): string => names.map((name) => `/${name}\n`).join('');

const textOf = (names?: readonly string[]): string => HEADER + (names ? patternsOf([GIT_IGNORE, ...names]) : '*\n');

/** Whether `ignoreInGit` has written every line. */
function isOwn(text: string, names: readonly string[]): boolean {
  const own = new Set([...textOf().split('\n'), ...textOf(names).split('\n')]);
  return text.startsWith(HEADER) && text.split('\n').every((line) => own.has(line));
}

/**
 * In a directory that `isShared` with the user's files, ignores only `names`. Beside a .gitignore of the user's, they go
 * into `rulesOf`, and the store and the volumes also ignore themselves.
 */
export function ignoreInGit(directory: string, names: readonly string[], isShared: boolean): void {
  const file = path.join(directory, GIT_IGNORE);
  if (!existsSync(file)) return writeFileAtomicSync(file, textOf(isShared ? names : undefined), 0o644);
  const text = readFileSync(file, 'utf8');
  if (text.startsWith(HEADER)) return addMissingNames(file, text, names);
  for (const inner of ['store', claimedVolumes, unclaimedVolumes].map((name) => path.join(directory, name))) {
    ensureDirectory(inner, 0o700);
    if (!existsSync(path.join(inner, GIT_IGNORE))) ignoreInGit(inner, [], false);
  }
  writeSection(rulesOf(directory), names);
}

/** A file of the user's with ignore rules, in which Troupe has a section. */
interface SharedRules {
  readonly file: string;
  /** The data directory as a pattern in that file, such as `/data`. It is empty for the top directory. */
  readonly prefix: string;
}

const rulesIn = (directory: string): SharedRules => ({ file: path.join(directory, GIT_IGNORE), prefix: '' });

/** A repository may track the user's .gitignore, so that file is changed only while there is no repository yet. */
function rulesOf(directory: string): SharedRules {
  const real = realpathSync(directory);
  const repository = findGitRepository(real);
  if (!repository) return rulesIn(directory);
  const relative = path.relative(repository.workingTree, real).replaceAll(/[\\*?[]/g, '\\$&');
  return { file: excludeFileOf(repository), prefix: relative === '' ? '' : `/${relative}` };
}

/** Replaces the section, or removes it if there are no `names`. It writes in place, so that the file keeps its owner. */
function writeSection({ file, prefix }: SharedRules, names: readonly string[]): void {
  if (lstatSync(file, { throwIfNoEntry: false })?.isFile() === false) return;
  const begin = `\n# Troupe keeps keys and volumes in .${prefix}/\n`;
  const end = "# End of Troupe's files\n";
  const section = names.length === 0 ? '' : begin + names.map((name) => `${prefix}/${name}\n`).join('') + end;
  const text = tryReadText(file);
  const from = text.indexOf(begin);
  const to = from === -1 ? -1 : text.indexOf(end, from);
  const rest = text.slice(to + end.length);
  const separator = rest === '' ? '' : '\n'; // The line before the section may have no line feed of its own.
  const changed = to === -1 ? text + section : text.slice(0, from) + (section || separator) + rest;
  if (changed === text) return;
  ensureDirectory(path.dirname(file), 0o755);
  writeFileSync(file, changed, { flush: true });
}

/** A later version keeps more files in the directory, such as keys. */
function addMissingNames(file: string, text: string, names: readonly string[]): void {
  const lines = text.split(/\r?\n/);
  const missing = lines.includes('*') ? [] : names.filter((name) => !lines.includes(`/${name}`));
  if (missing.length > 0) writeFileAtomicSync(file, `${text.trimEnd()}\n${patternsOf(missing)}`, 0o644);
}

/** Keeps a file that the user wrote or changed. */
export function removeGitIgnore(directory: string, names: readonly string[]): void {
  const file = path.join(directory, GIT_IGNORE);
  if (existsSync(file) && isOwn(readFileSync(file, 'utf8'), names)) rmSync(file);
  for (const rules of [rulesIn(directory), rulesOf(directory)]) writeSection(rules, []);
}
