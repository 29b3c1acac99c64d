/** Lists data directories in the `.dockerignore` of build contexts, because `COPY . .` would take their keys and volumes. */
import { appendFileSync, type Dirent, existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import type { Reporter } from '../../../compose/deploy/stack-error.js';
import type { Project } from '../../../compose/project.js';

const HEADER = "# Troupe's data directory, with its keys and volumes";
/** The search goes breadth first, so a large tree hides only deep directories of other clusters. */
const DIRECTORIES_MAX = 2_000;
const SKIPPED = ['.git', 'node_modules'];

const textOf = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');

/** Another user's data directory cannot be looked into. */
const isDataDirectory = (directory: string): boolean =>
  path.basename(directory) === '.troupe' ||
  ['cluster-id', 'admin.kubeconfig'].every((name) => existsSync(path.join(directory, name)));

/** Docker cannot send an unreadable directory either. */
function entriesOf(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

function findDataDirectories(context: string, known: readonly string[]): string[] {
  const queue = [context];
  for (const directory of queue) {
    if (queue.length > DIRECTORIES_MAX) break;
    if (directory !== context && isDataDirectory(directory)) continue;
    for (const entry of entriesOf(directory))
      if (entry.isDirectory() && !SKIPPED.includes(entry.name)) queue.push(path.join(directory, entry.name));
  }
  const inside = known
    .filter(existsSync)
    .map((one) => realpathSync(one))
    .filter((one) => one.startsWith(context + path.sep));
  return [...new Set([...queue, ...inside])].filter(isDataDirectory);
}

/** A data directory may also have the user's files, as with `--data .`. */
async function patternsOf(context: string, directory: string): Promise<string[]> {
  const relative = path
    .relative(context, directory)
    .replaceAll(/[*?[\\]/g, '\\$&')
    .replaceAll(/[\r\n]|\s$/g, '?');
  const isWhole =
    path.basename(directory) === '.troupe' || textOf(path.join(directory, '.gitignore')).endsWith('\n*\n');
  if (relative !== '' && isWhole) return [relative];
  const { clusterFiles } = await import('../../../server/node/data-directory.js');
  return clusterFiles.map((name) => path.join(relative, name));
}

/** Only lines after the last exception count, because that could include the directory again. */
function missingIn(text: string, patterns: readonly string[]): string[] {
  const lines = text.split('\n').map((line) => line.trim());
  const last = lines.slice(lines.findLastIndex((line) => line.startsWith('!')) + 1);
  const excluded = last.map((line) => line.replaceAll(/^(\.|\*\*)?\/|\/$/g, ''));
  return patterns.filter((pattern) => !excluded.some((line) => `${pattern}/`.startsWith(`${line}/`)));
}

/** `known` may be data directories. Throws if a file needs a line and cannot be written. */
export async function keepDataOutOfBuilds(
  { services }: Project,
  known: readonly string[],
  reporter: Reporter,
): Promise<void> {
  const uses = Object.values(services).flatMap(({ build }) => {
    if (!build) return [];
    // BuildKit prefers a Dockerfile's own list.
    const own = `${path.resolve(build.context, build.dockerfile ?? 'Dockerfile')}.dockerignore`;
    const more = Object.values(build.additional_contexts ?? {}).map((context) => ({ context, files: [] }));
    return [{ context: build.context, files: existsSync(own) ? [own] : [] }, ...more];
  });
  const local = uses.filter(({ context }) => path.isAbsolute(context) && existsSync(context));
  for (const [context, same] of Map.groupBy(local, (use) => realpathSync(use.context))) {
    const patterns = await Promise.all(findDataDirectories(context, known).map((one) => patternsOf(context, one)));
    if (patterns.length === 0) continue;
    for (const file of [path.join(context, '.dockerignore'), ...same.flatMap(({ files }) => files)])
      exclude(file, patterns.flat(), reporter);
  }
}

function exclude(file: string, patterns: readonly string[], reporter: Reporter): void {
  try {
    const text = textOf(file);
    const missing = missingIn(text, patterns);
    if (missing.length === 0) return;
    if (text.includes('\0')) throw new Error('it is not in UTF-8');
    const lines = [...(/[^\n]$/.test(text) ? [''] : []), HEADER, ...missing.map((pattern) => `/${pattern}`), ''];
    appendFileSync(file, lines.join(text.includes('\r\n') ? '\r\n' : '\n'));
  } catch (error) {
    throw new Error(
      `the image could get the cluster's keys, because ${file} cannot be extended (${(error as Error).message}): add ${patterns.join(', ')} to it`,
    );
  }
  reporter.warn(`added Troupe's data directory to ${file}, so that no image gets its keys and volumes`);
}
