/** Downloads a program's archive, verifies it, and installs its files. */
import { createHash } from 'node:crypto';
import { accessSync, chmodSync, constants, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { Progress } from '../process/progress.js';
import { download } from './download.js';
import { type FoundProgram, type Program, probeProgram } from './find-program.js';

interface Archive {
  readonly url: URL;
  readonly sha256: string;
  /** Otherwise the checksum is from the download site. */
  readonly isPinned: boolean;
  /** Returns the files by name, in the order of their installation. */
  unpack(archive: Buffer): Promise<Record<string, Buffer>>;
}

/** The largest archive has 20 MB. */
const ARCHIVE_BYTES_MAX = 100 * 1024 * 1024;
const PROGRESS_EVERY_MS = 2_000;
const architectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };
/** In Go's terms, such as `linux-amd64`. */
export const PLATFORM = `${process.platform}-${architectures[process.arch] ?? process.arch}`;

/** `variable` may name a mirror. Throws one line if that is invalid. */
export function archiveUrl(variable: string, officialSite: string, name: string, environment = process.env): URL {
  const site = environment[variable] || officialSite;
  const url = URL.parse(`${site.replace(/(?<!\/)\/+$/, '')}/${name}`);
  if (!url?.protocol.startsWith('http')) throw new Error(`${variable} must be a URL, such as ${officialSite}`);
  return url;
}

/** Replaces an earlier copy atomically. Throws one line, and then leaves the earlier copy unchanged. */
export async function fetchProgram(
  program: Program,
  archive: Archive,
  directory: string,
  progress: Progress,
): Promise<FoundProgram> {
  const { url, sha256: expected, isPinned } = archive;
  const name = path.posix.basename(url.pathname);
  const options = { bytesMax: ARCHIVE_BYTES_MAX, onProgress: reportTo(progress) };
  const bytes = await progress.step(`Downloading ${name}`, () => download(url.href, options));
  const actual = createHash('sha256').update(bytes).digest('hex');
  if (actual !== expected)
    throw new Error(
      `${name} has the SHA-256 ${actual}, but ${isPinned ? 'Troupe has pinned' : 'its checksum file specifies'} ${expected}; nothing was installed`,
    );
  try {
    return await install(program, await archive.unpack(bytes), directory);
  } catch (error) {
    throw new Error(`failed to install ${name} in ${directory}: ${(error as Error).message}`, { cause: error });
  }
}

function reportTo(progress: Progress): (bytes: number, totalBytes: number | undefined) => void {
  const megabytes = (bytes: number) => (bytes / 1e6).toFixed(1);
  let reportedMs = performance.now();
  return (bytes, totalBytes) => {
    if (performance.now() - reportedMs < PROGRESS_EVERY_MS) return;
    reportedMs = performance.now();
    progress.print(`  ${megabytes(bytes)}${totalBytes ? ` of ${megabytes(totalBytes)}` : ''} MB`);
  };
}

async function install(program: Program, files: Record<string, Buffer>, directory: string): Promise<FoundProgram> {
  // Modes are set explicitly, because other users run this copy whatever the umask is.
  if (ensureDirectory(directory, 0o755)) chmodSync(directory, 0o755);
  accessSync(directory, constants.W_OK);
  const staging = mkdtempSync(path.join(directory, '.new-'));
  try {
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(path.join(staging, name), content);
      chmodSync(path.join(staging, name), name === program.name ? 0o755 : 0o644);
    }
    const found = await probeProgram(program, path.join(staging, program.name));
    if ('reason' in found) throw new Error(found.reason.replace(`${staging}/`, ''));
    for (const name of Object.keys(files)) renameDurablySync(path.join(staging, name), path.join(directory, name));
    return { ...found, path: path.join(directory, program.name) };
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
