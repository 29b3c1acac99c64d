/** `troupe support-bundle`: writes one archive that a user can attach to a bug report. */
import { accessSync, constants, lstatSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { type TarEntry, tarArchive } from '../../../node-agent/containers/tar-archive.js';
import { displayPath } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { summarizeNames } from '../../../schemas/findings/finding.js';
import { bundleSources, type BundleTarget } from './bundle-sources.js';
import { type Collected, collectSources } from './collect-sources.js';
import { KnownSecrets } from './known-secrets.js';
import { isSecretName } from './redact-patterns.js';
import { renderContent } from './render-content.js';
import { FILE_BYTES_MAX } from './source.js';
import { stderr } from '../../../server/process/terminal.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

export interface SupportBundleOptions extends BundleTarget {
  readonly timeout: number;
}

/** Before compression. */
const TOTAL_BYTES_MAX = 32 * 1_024 ** 2;
const DIRECTORY = 'support-bundle';
const GAPS_FILE = 'not-collected.txt';
const PROGRESS_MS = 5_000;

/** Exits the process, which a source that hangs would keep alive. Throws one line if the file cannot be written. */
export async function writeSupportBundle(given: string | undefined, options: SupportBundleOptions): Promise<never> {
  const now = new Date();
  const file = path.resolve(given ?? `troupe-support-${now.toISOString().replaceAll(/[-:]|\.\d+/g, '')}.tar.gz`);
  assertCreatable(file);
  const [known, progress] = [new KnownSecrets(), new Progress()];
  known.add(Object.entries(process.env).flatMap(([name, value]) => (isSecretName(name) ? value : [])));
  const sources = bundleSources(options, known);
  progress.print(`Collecting for up to ${options.timeout} s …`);
  let pending: ReadonlySet<string> = new Set();
  const ticker = setInterval(() => progress.print(`Waiting for ${summarizeNames([...pending])} …`), PROGRESS_MS);
  const collected = await collectSources(sources, options.timeout, (names) => (pending = names));
  clearInterval(ticker);
  const entries = renderFiles(collected, known);
  const archive = gzipSync(tarArchive(entries, Math.floor(now.getTime() / 1_000)));
  writeNewFile(file, archive);
  const shown = shellWord(displayPath(file));
  progress.print(
    `Wrote ${shown} (${entries.length} files, ${Math.ceil(archive.length / 1_024)} KiB). ${GAPS_FILE} in it lists ${collected.gaps.length} items that are missing or incomplete.`,
  );
  if (process.platform === 'linux' && process.geteuid?.() !== 0)
    progress.print('Only root can read the firewall rules and the files of a fleet.');
  progress.print(`Credentials are removed, but names and addresses are not. To review it: tar -xzf ${shown}`);
  await stderr.flush();
  process.exit(0);
}

/** Adds to the gaps what exceeds a limit. Small files come first, so that large logs cannot displace them. */
function renderFiles({ contents, gaps }: Collected, known: KnownSecrets): TarEntry[] {
  const files = [...contents].map(([name, content]) => ({ name, bytes: Buffer.from(renderContent(content, known)) }));
  let leftBytes = TOTAL_BYTES_MAX;
  const entries = files
    .toSorted((a, b) => a.bytes.length - b.bytes.length)
    .map(({ name, bytes }) => {
      const limit = Math.min(leftBytes, FILE_BYTES_MAX);
      const kept = bytes.length <= limit ? bytes : bytes.subarray(0, bytes.subarray(0, limit).lastIndexOf('\n') + 1);
      if (kept !== bytes) gaps.push(`${name}: only the first ${kept.length} of ${bytes.length} bytes fit`);
      leftBytes -= kept.length;
      return entryOf(name, kept);
    });
  if (known.isFull) gaps.push('redaction: there are too many Secrets and environment values to search for all of them');
  const text = renderContent({ kind: 'log', text: gaps.toSorted().join('\n') }, known);
  return [entryOf(GAPS_FILE, Buffer.from(`${text}\n`)), ...entries.toSorted((a, b) => a.name.localeCompare(b.name))];
}

const entryOf = (name: string, content: Buffer): TarEntry => ({
  kind: 'file',
  name: `${DIRECTORY}/${name}`,
  content,
  mode: 0o600,
});

function assertCreatable(file: string): void {
  try {
    accessSync(path.dirname(file), constants.W_OK);
    if (lstatSync(file, { throwIfNoEntry: false })) throw new Error('it already exists');
  } catch (error) {
    throw new Error(`failed to create ${displayPath(file)}: ${(error as Error).message}. Name another file`);
  }
}

function writeNewFile(file: string, content: Buffer): void {
  try {
    writeFileSync(file, content, { flag: 'wx', mode: 0o600 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') rmSync(file, { force: true });
    throw new Error(`failed to write ${displayPath(file)}: ${(error as Error).message}`);
  }
}
