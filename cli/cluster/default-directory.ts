/** Gives a command that may create the default data directory a place for it outside the project. */
import { hash } from 'node:crypto';
import { existsSync, lstatSync, statfsSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { shellWord } from '../../schemas/text/shell-word.js';
import { commandLine } from '../../server/process/command-line.js';
import { requireDefaultDirectory } from '../../client/find-cluster.js';
import {
  DATA_DIRECTORY,
  forgetIfDeleted,
  type HomeRecord,
  identityOf,
  isLinked,
  linkIn,
  linkRecordOf,
  listProjectData,
  type ProjectData,
  readProjectData,
  stateDirectory,
  targetOfLink,
  withProject,
  writeProjectData,
} from '../../client/project-data.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { unsafeFileSystemOf } from '../../runtime/snapshots/mount-check.js';
import { removeCopiedTree } from '../../server/lifecycle/unfinished-copy.js';
import { isMountPoint, nearestReal } from '../../server/process/machine-directories.js';
import { stderr } from '../../server/process/terminal.js';
import { excludeFromGit } from './exclude-from-git.js';

/** The `statfs` types of overlayfs and tmpfs, which end with their container or at the next boot. */
const TEMPORARY_FILE_SYSTEMS: readonly number[] = [0x794c7630, 0x01021994];
/** The paths of sockets in the data directory have a limit of about 100 bytes. */
const HOME_NAME_CHARS_MAX = 16;

const isTemporary = (directory: string): boolean =>
  TEMPORARY_FILE_SYSTEMS.includes(statfsSync(nearestReal(directory)).type);

/**
 * False if the state directory would lose the cluster, as in a container that has only the project in a volume, or if
 * the store would refuse it, as in a home directory on NFS.
 */
function hasLastingState(project: string): boolean {
  if (unsafeFileSystemOf(nearestReal(stateDirectory())) !== undefined) return false;
  return !isTemporary(stateDirectory()) || isTemporary(project);
}

/** Whether `directory` is a `.troupe` of this user that is in its project, and that a start would move out of it. */
export function isMovable(directory: string): boolean {
  const stats = lstatSync(directory, { throwIfNoEntry: false });
  if (path.basename(directory) !== DATA_DIRECTORY || !stats?.isDirectory() || readProjectData(directory)) return false;
  // A mount point was put there on purpose.
  return stats.uid === process.geteuid?.() && !isMountPoint(directory) && hasLastingState(path.dirname(directory));
}

/** Whether the home is another project's, or already has data although a directory is to be moved into it. */
function isTaken({ data, project, movedFrom }: ProjectData): boolean {
  const holder = readProjectData(data);
  if (holder && (holder.project !== project || holder.identity !== identityOf(project))) return true;
  return movedFrom !== undefined && existsSync(data);
}

/** Where a data directory that was copied into `home` is, between the end of the copy and its deletion. */
export const leftoverOf = ({ project, data }: ProjectData): string =>
  `${linkIn(project)}.copied-to-${path.basename(path.dirname(data))}`;

/** The cluster no longer needs it, so a failure only warns. The next start tries again. */
export async function removeLeftover(home: ProjectData): Promise<void> {
  const leftover = leftoverOf(home);
  try {
    await removeCopiedTree(leftover);
  } catch (error) {
    stderr.line(`Warning: delete ${leftover}, an old copy of the cluster's keys: ${(error as Error).message}`);
  }
}

/** Creates a home without a data directory. Concurrent calls for one project get the same. */
export function createHome(record: HomeRecord): ProjectData {
  const name = path
    .basename(record.project)
    .replaceAll(/[^\w-]/g, '-')
    .slice(0, HOME_NAME_CHARS_MAX);
  for (let attempt = 0; ; attempt++) {
    const suffix = hash('sha256', `${record.project} ${attempt}`).slice(0, 8);
    const home = { ...record, data: path.join(stateDirectory(), `${name}-${suffix}`, DATA_DIRECTORY) };
    if (isTaken(home)) continue;
    try {
      ensureDirectory(path.dirname(home.data), 0o700);
      writeProjectData(home);
      return home;
    } catch (error) {
      throw new Error(
        `failed to create a data directory in ${stateDirectory()}: ${(error as Error).message}. Set XDG_STATE_HOME, or choose a directory with --data`,
      );
    }
  }
}

export function linkProject(home: ProjectData): void {
  try {
    symlinkSync(home.data, linkIn(home.project));
  } catch (error) {
    // The roles of a manual installation start at the same time.
    if (!isLinked(home))
      throw new Error(
        `failed to create ${linkIn(home.project)}: ${(error as Error).message}. Choose a directory with --data`,
      );
  }
  excludeFromGit(home.project, DATA_DIRECTORY);
  linkRecordOf(home.project).save(home.data);
}

/** A project that was deleted and cloned again is a new one, whose user may still expect the old cluster. */
function mentionPredecessor(project: string): void {
  const earlier = listProjectData().find((home) => home.project === project && existsSync(home.data));
  if (!earlier) return;
  stderr.line(
    `This creates a new cluster. An earlier project at this path has its cluster in ${earlier.data}. To use that one, run \`${commandLine('down', ['--purge'])}\` here, and then \`ln -s ${shellWord(earlier.data)} .troupe\`.`,
  );
}

/**
 * Returns the default data directory, which may not exist yet. If it still does not when the process exits, its link
 * and home are removed again. Throws one line if the directory cannot be used.
 */
export async function prepareDefaultDirectory(): Promise<string> {
  const project = process.cwd();
  const found = requireDefaultDirectory();
  const known = readProjectData(found);
  if (known) {
    const hasMoved = known.project !== project || known.identity !== identityOf(project);
    if (hasMoved || known.copyOf !== undefined) writeProjectData({ ...withProject(known, project), copyOf: undefined });
    linkRecordOf(project).save(found); // The repository may be newer than the cluster.
    if (existsSync(found)) await removeLeftover({ ...known, project });
    return found;
  }
  if (existsSync(found)) {
    (await import('./hidden-cluster.js')).assertNoHiddenCluster(project);
    return found;
  }
  if (targetOfLink(found) !== undefined)
    throw new Error(`${found} is a link to another user's directory: run as that user, for example with sudo`);
  if (!hasLastingState(project)) return found;
  mentionPredecessor(project);
  const home = createHome({ project });
  process.once('exit', () => forgetIfDeleted(home.data));
  linkProject(home);
  return home.data;
}
