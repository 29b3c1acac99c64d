/**
 * Lets the unit tests of one directory share a process. Starting a process, loading the sources and warming up the
 * compiler takes longer than most of these files' tests.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Hooks, snapshots and changes to the process's state affect a whole process, so such a file keeps its own. */
const needsOwnProcess = /\b(?:process\.|globalThis\b|mock\.|t\.snapshot\b|test\.(?!serial\(|skip\(|macro\b)\w)/;

export const compiledPathOf = (file: string): string => path.join('build', file.replace(/\.ts$/, '.js'));

/** Returns the directory below `test/unit` whose process the test can share, if any. */
export function groupOf(file: string, source: string): string | undefined {
  return needsOwnProcess.test(source) ? undefined : /^test\/unit\/[^/]+(?=\/)/.exec(file)?.[0];
}

/**
 * Writes a file for each group, which test/harness/run-together.ts runs. Returns the files to give to ava. The largest
 * groups come first, so that the run does not end with one of them on a single processor.
 */
export function groupTests(files: readonly string[], root: string): string[] {
  const groups = Map.groupBy(files, (file) => groupOf(file, readFileSync(path.join(root, file), 'utf8')));
  const alone = groups.get(undefined) ?? [];
  groups.delete(undefined);
  const largestFirst = [...groups].sort(([, a], [, b]) => b.length - a.length);
  const written = largestFirst.map(([directory, members]) => writeGroup(directory!, members, root));
  return [...written, ...alone.map(compiledPathOf)];
}

function writeGroup(directory: string, members: readonly string[], root: string): string {
  const group = path.join('build', `${directory}.test.mjs`);
  const names = members.map((file) => path.relative(directory, file).replace(/\.test\.ts$/, ''));
  const call = `await runTogether(import.meta.url, ${JSON.stringify(names)});`;
  writeFileSync(path.join(root, group), `import { runTogether } from '../harness/run-together.js';\n${call}\n`);
  return group;
}
