/** Finds restic, or downloads its official executable. */
import { runProgramForBytes } from '../../../runtime/programs/run-program.js';
import { archiveUrl, fetchProgram, PLATFORM } from '../../../server/dependencies/fetch-program.js';
import {
  type FoundProgram,
  fetchedDirectory,
  findProgram,
  type Program,
  type ProgramSearch,
} from '../../../server/dependencies/find-program.js';
import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import { commandLine } from '../../../server/process/command-line.js';
import type { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';

export const RESTIC: Program = {
  name: 'restic',
  title: 'restic',
  directoryVariable: 'TROUPE_RESTIC_DIR',
  version: { flags: [], pattern: /^restic (\d+\.\d+\.\d+)/ },
  // For its exit codes and `restore --delete`.
  needed: 'restic 0.17 or later',
  accepts: (version) => !version.startsWith('0.') || Number(version.split('.')[1]) >= 17,
  fetchCommand: () => commandLine('backup', ['fetch-restic']),
};

const VERSION = '0.18.1';
/** Each equals the checksum that at least three unrelated public projects pin for this release. */
const PINNED_SHA256: Readonly<Record<string, string>> = {
  'darwin-amd64': 'eb8543ed92ff1ddb67762daebf09f7bea4b0c37d21edb6a910bee3d4f514015f',
  'darwin-arm64': '193fccc8bb4567b498923bc70261e104ff22be88016f0f108b035dad372ab711',
  'linux-amd64': '680838f19d67151adba227e1570cdd8af12c19cf1735783ed1ba928bc41f363d',
  'linux-arm64': '87f53fddde38764095e9c058a3b31834052c37e5826d2acf34e18923c006bd45',
};
const OFFICIAL_SITE = `https://github.com/restic/restic/releases/download/v${VERSION}`;
/** The executable has 30 MB. */
const EXECUTABLE_BYTES_MAX = 100 * 1024 * 1024;

const urlOf = (environment = process.env): URL =>
  archiveUrl('TROUPE_RESTIC_MIRROR', OFFICIAL_SITE, `restic_${VERSION}_${PLATFORM.replace('-', '_')}.bz2`, environment);

export const resticMirror = (): string | undefined => process.env['TROUPE_RESTIC_MIRROR'];

export const findRestic = (): Promise<ProgramSearch> => findProgram(RESTIC);

/** For commands: returns the executable, which it downloads with `yes` or after a prompt. Throws one line. */
export async function requireRestic(progress: Progress, yes = false): Promise<string> {
  const found = await findRestic();
  if ('path' in found) return found.path;
  const question = `Backups need ${RESTIC.needed}. Download restic ${VERSION} from ${urlOf().origin} to ${fetchedDirectory(RESTIC)}?`;
  if (!yes && !(isInteractive() && (await confirm(question, true)))) throw new Error(found.reason);
  return (await fetchRestic(progress)).path;
}

/** The caller must have the user's consent. Throws one line. */
export async function fetchRestic(
  progress: Progress,
  environment = process.env,
  sha256 = PINNED_SHA256[PLATFORM],
): Promise<FoundProgram> {
  if (!sha256) throw new Error(`Troupe has no checksum of restic for ${PLATFORM}: put ${RESTIC.needed} on the PATH`);
  const archive = { url: urlOf(environment), sha256, isPinned: true, unpack };
  return fetchProgram(RESTIC, archive, fetchedDirectory(RESTIC, environment), progress);
}

/** A minimal server has no bzip2, but a node has BusyBox. */
async function unpack(archive: Buffer): Promise<Record<string, Buffer>> {
  const [file, ...args] =
    [
      ['bzip2', '-dc'],
      ['busybox', 'bzcat'],
    ].find(([name]) => onPath(name!)) ?? [];
  if (!file) throw new Error('unpacking it requires the package bzip2');
  return { restic: await runProgramForBytes(file, args, { input: archive, outputBytesMax: EXECUTABLE_BYTES_MAX }) };
}
