/** Downloads Helm's official archive, verifies it, and installs the executable and its licence. */
import path from 'node:path';
import { download } from '../../../server/dependencies/download.js';
import { archiveUrl, fetchProgram, PLATFORM } from '../../../server/dependencies/fetch-program.js';
import type { FoundProgram } from '../../../server/dependencies/find-program.js';
import type { Progress } from '../../../server/process/progress.js';
import { HELM } from './find-helm.js';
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
const CHECKSUM_BYTES_MAX = 4_096;

/** The archive's URL. Throws one line if `TROUPE_HELM_MIRROR` is invalid. */
export function helmArchiveUrl(environment = process.env): URL {
  return archiveUrl('TROUPE_HELM_MIRROR', OFFICIAL_SITE, `helm-${HELM_VERSION}-${PLATFORM}.tar.gz`, environment);
}

/**
 * Installs `helm` and `LICENSE` in `directory`, and replaces an earlier copy atomically. The caller must have the
 * user's consent. Throws one line, and then leaves the earlier copy unchanged.
 */
export async function fetchHelm(directory: string, progress: Progress, url = helmArchiveUrl()): Promise<FoundProgram> {
  const pinned = PINNED_SHA256[PLATFORM];
  const sha256 = pinned ?? (await downloadChecksum(url));
  return fetchProgram(HELM, { url, sha256, isPinned: pinned !== undefined, unpack }, directory, progress);
}

async function downloadChecksum({ href, origin, pathname }: URL): Promise<string> {
  const file = await download(`${href}.sha256sum`, { bytesMax: CHECKSUM_BYTES_MAX });
  const checksum = /^([0-9a-f]{64})(\s|$)/i.exec(file.toString().trim())?.[1];
  if (checksum !== undefined) return checksum.toLowerCase();
  throw new Error(`${path.posix.basename(pathname)}.sha256sum on ${origin} is not a checksum file`);
}

async function unpack(archive: Buffer): Promise<Record<string, Buffer>> {
  const files = readArchive(archive);
  const read = (name: string): Buffer => {
    const content = files.get(`${PLATFORM}/${name}`);
    if (!content) throw new Error(`it does not contain ${PLATFORM}/${name}`);
    return content;
  };
  // The executable comes last, so it is never there without its licence.
  return { LICENSE: read('LICENSE'), helm: read('helm') };
}
