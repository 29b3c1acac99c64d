/** Downloads Helm's official archive, verifies it, and installs the executable and its licence. */
import { createHash } from 'node:crypto';
import { accessSync, chmodSync, constants, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { renameDurablySync } from '../../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../../runtime/process/make-directory.js';
import type { Progress } from '../../../server/process/progress.js';
import { download } from './download.js';
import { type FoundHelm, probeHelm } from './find-helm.js';
import { readArchive } from './read-archive.js';

export const HELM_VERSION = 'v4.2.4';
/** The checksums of that version's archives, from `hack/installers/checksums` in the repository argoproj/argo-cd. */
const PINNED_SHA256: Readonly<Record<string, string>> = {
  'darwin-amd64': '6c163d687ca03c3b5c01928e53bbbcf9518278f47ce7a2f249a5a08e8bdaa2bc',
  'darwin-arm64': 'd747eb4e28bd2727173d15b759fa0a17822291ec09db7ced3d55af290a3661a2',
  'linux-amd64': 'c306b46f719b0a4da32d0f78ee21bf90ce8d602f15b22ab753f0674d1670a7f3',
  'linux-arm64': '564de2191b881e9f71b5606b25345821ea1682f06ab90499d3ab22b530176da1',
};
const OFFICIAL_SITE = 'https://get.helm.sh';
/** The archive has 20 MB. */
const ARCHIVE_BYTES_MAX = 100 * 1024 * 1024;
const CHECKSUM_BYTES_MAX = 4_096;
const PROGRESS_EVERY_MS = 2_000;
const architectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };
const platform = `${process.platform}-${architectures[process.arch] ?? process.arch}`;

/** The archive's URL. Throws one line if `TROUPE_HELM_MIRROR` is invalid. */
export function helmArchiveUrl(environment = process.env): URL {
  const site = environment['TROUPE_HELM_MIRROR'] || OFFICIAL_SITE;
  const url = URL.parse(`${site.replace(/(?<!\/)\/+$/, '')}/helm-${HELM_VERSION}-${platform}.tar.gz`);
  if (!url?.protocol.startsWith('http')) throw new Error(`TROUPE_HELM_MIRROR must be a URL, such as ${OFFICIAL_SITE}`);
  return url;
}

/**
 * Installs `helm` and `LICENSE` in `directory`, and replaces an earlier copy atomically. The caller must have the
 * user's consent. Throws one line, and then leaves the earlier copy unchanged.
 */
export async function fetchHelm(directory: string, progress: Progress, url = helmArchiveUrl()): Promise<FoundHelm> {
  const name = path.posix.basename(url.pathname);
  const pinned = PINNED_SHA256[platform];
  const expected = pinned ?? (await downloadChecksum(url));
  const options = { bytesMax: ARCHIVE_BYTES_MAX, onProgress: reportTo(progress) };
  const archive = await progress.step(`Downloading ${name}`, () => download(url.href, options));
  const actual = createHash('sha256').update(archive).digest('hex');
  if (actual !== expected)
    throw new Error(
      `${name} has the SHA-256 ${actual}, but ${pinned ? 'Troupe has pinned' : 'its checksum file specifies'} ${expected}; nothing was installed`,
    );
  try {
    return await install(readArchive(archive), directory);
  } catch (error) {
    throw new Error(`failed to install ${name} in ${directory}: ${(error as Error).message}`, { cause: error });
  }
}

async function downloadChecksum({ href, origin, pathname }: URL): Promise<string> {
  const file = await download(`${href}.sha256sum`, { bytesMax: CHECKSUM_BYTES_MAX });
  const checksum = /^([0-9a-f]{64})(\s|$)/i.exec(file.toString().trim())?.[1];
  if (checksum !== undefined) return checksum.toLowerCase();
  throw new Error(`${path.posix.basename(pathname)}.sha256sum on ${origin} is not a checksum file`);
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

async function install(files: ReadonlyMap<string, Buffer>, directory: string): Promise<FoundHelm> {
  // The executable is moved last, so it is never there without its licence.
  const wanted = Object.entries({ LICENSE: 0o644, helm: 0o755 });
  const missing = wanted.find(([name]) => !files.has(`${platform}/${name}`));
  if (missing) throw new Error(`it does not contain ${platform}/${missing[0]}`);
  // Modes are set explicitly, because other users run this Helm whatever the umask is.
  if (ensureDirectory(directory, 0o755)) chmodSync(directory, 0o755);
  accessSync(directory, constants.W_OK);
  const staging = mkdtempSync(path.join(directory, '.new-'));
  try {
    for (const [name, mode] of wanted) {
      writeFileSync(path.join(staging, name), files.get(`${platform}/${name}`)!);
      chmodSync(path.join(staging, name), mode);
    }
    const found = await probeHelm(path.join(staging, 'helm'));
    if ('reason' in found) throw new Error(found.reason.replace(`${staging}/`, ''));
    for (const [name] of wanted) renameDurablySync(path.join(staging, name), path.join(directory, name));
    return { ...found, path: path.join(directory, 'helm') };
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
