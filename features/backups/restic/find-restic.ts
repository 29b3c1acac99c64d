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
import { stderr } from '../../../server/process/terminal.js';
import { mayBackUp, mayRestore, NEEDED_FOR_RESTORES } from './restic-versions.js';

export const RESTIC: Program = {
  name: 'restic',
  title: 'restic',
  directoryVariable: 'TROUPE_RESTIC_DIR',
  version: { flags: [], pattern: /^restic (\d+\.\d+\.\d+)/ },
  needed: NEEDED_FOR_RESTORES,
  accepts: mayRestore,
  fetchCommand: () => commandLine('backup', ['fetch-restic']),
};
/** Backups continue with a restic that is too old for restores. */
export const RESTIC_FOR_BACKUPS: Program = { ...RESTIC, accepts: mayBackUp };

export const RESTIC_VERSION = '0.20.0';
/**
 * Each equals the checksum that at least four public projects pin for this release, of which several state that they
 * copied it from the release's SHA256SUMS. That file and its signature were not checked.
 */
const PINNED_SHA256: Readonly<Record<string, string>> = {
  'darwin-amd64': '21f0070ef2bc6f3da2e33c070628e3e026e5237ba5fcddb1f9e0e8cabdd809d5',
  'darwin-arm64': '0962c515acd9fb6937a658e9d8505200f72a6a0c6a2d334c0290b8002377dfb7',
  'linux-amd64': '0ccd9fa7885074a24603b051e01bf9bd8b5e45d6a1791e9d9887e9e9372107f7',
  'linux-arm64': '1188daded239bccb5952a01d2ad33e77a0d3dc34f9d9fc1e7fdda618d44938ef',
};
const OFFICIAL_SITE = `https://github.com/restic/restic/releases/download/v${RESTIC_VERSION}`;
/** The executable has up to 50 MB. */
const EXECUTABLE_BYTES_MAX = 100 * 1024 * 1024;

const urlOf = (environment = process.env): URL =>
  archiveUrl(
    'TROUPE_RESTIC_MIRROR',
    OFFICIAL_SITE,
    `restic_${RESTIC_VERSION}_${PLATFORM.replace('-', '_')}.bz2`,
    environment,
  );

export const resticMirror = (): string | undefined => process.env['TROUPE_RESTIC_MIRROR'];

/** Returns a restic that is too old for restores only if there is no other. `Restic.restore` refuses that one. */
export async function findRestic(): Promise<ProgramSearch> {
  const current = await findProgram(RESTIC);
  return 'path' in current ? current : findProgram(RESTIC_FOR_BACKUPS);
}

/** One line with the cause and the fix. */
export const describeOutdated = ({ path, version }: FoundProgram): string =>
  `${path} is restic ${version}, which lets a forged snapshot write anywhere, so it restores nothing: run \`${RESTIC.fetchCommand()}\`, or put ${RESTIC.needed} on the PATH`;

/**
 * For commands: returns the executable, which it downloads with `yes` or after a prompt. Without that download, it warns
 * and returns one that is too old for restores. Throws one line if there is none.
 */
export async function requireRestic(progress: Progress, yes = false): Promise<string> {
  const found = await findRestic();
  if ('path' in found && mayRestore(found.version)) return found.path;
  const question = `Backups need ${RESTIC.needed}. Download restic ${RESTIC_VERSION} from ${urlOf().origin} to ${fetchedDirectory(RESTIC)}?`;
  const mayFetch = yes || (isInteractive() && (await confirm(question, true)));
  if ('reason' in found) {
    if (!mayFetch) throw new Error(found.reason);
    return (await fetchRestic(progress)).path;
  }
  const warn = (text: string): undefined => void stderr.line(`Warning: ${text}.`);
  const fetched = mayFetch && (await fetchRestic(progress).catch(({ message }: Error) => warn(message)));
  if (fetched) return fetched.path;
  warn(describeOutdated(found));
  return found.path;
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
