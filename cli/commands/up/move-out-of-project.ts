/** Moves a `.troupe` that is a directory into the state directory, and leaves a link. It stops no pod. */
import { hash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, renameSync } from 'node:fs';
import path from 'node:path';
import {
  forgetIfDeleted,
  identityOf,
  linkIn,
  type ProjectData,
  resolveDataDirectory,
  stateDirectory,
  writeProjectData,
} from '../../../client/project-data.js';
import { ensureDirectory } from '../../../runtime/process/make-directory.js';
import { flushDirectorySync } from '../../../runtime/process/sync-directory.js';
import { DirectoryInUseError, type DirectoryLock, lockDirectory } from '../../../runtime/snapshots/directory-lock.js';
import { mountsBelow } from '../../../node-agent/volumes/mounts.js';
import { takeDown } from '../../../server/lifecycle/down.js';
import { mayHaveContainers } from '../../../server/lifecycle/may-have-containers.js';
import { removeUnfinishedCopies } from '../../../server/lifecycle/unfinished-copy.js';
import { isClusterFile, isDataDirectory } from '../../../server/node/data-directory.js';
import { commandLine } from '../../../server/process/command-line.js';
import { MANIFESTS_DIRECTORY } from '../../../server/process/machine-directories.js';
import { Progress } from '../../../server/process/progress.js';
import { visibleCluster } from '../../../server/process/run-file.js';
import { noteUndoneWork } from '../../../server/process/undone-work.js';
import { createHome, isMovable, leftoverOf, linkProject, removeLeftover } from '../../cluster/default-directory.js';
import { copyVerified } from './copy-verified.js';

/** Returns the data directory, which stays in the project if it cannot move now. It can be repeated after a kill. */
export async function moveOutOfProject(project: string): Promise<string> {
  const directory = linkIn(project);
  // A running cluster is not started by this command.
  if (!isMovable(directory) || visibleCluster(directory)) return resolveDataDirectory(directory);
  const lock = await lockMove(project);
  try {
    // Another start may have moved it meanwhile.
    if (lstatSync(directory).isDirectory()) await moveOrWarn(directory, new Progress());
  } finally {
    lock?.release();
  }
  return resolveDataDirectory(directory);
}

/** Undefined if the state directory is not writable, which the move then reports. */
async function lockMove(project: string): Promise<DirectoryLock | undefined> {
  const directory = path.join(stateDirectory(), '.moves', hash('sha256', project));
  try {
    ensureDirectory(directory, 0o700);
    return await lockDirectory(directory);
  } catch (error) {
    if (!(error instanceof DirectoryInUseError)) return undefined;
    throw new Error('another start is moving .troupe out of the project: try again when it has finished');
  }
}

const STILL_IN_PROJECT =
  '.troupe is still in the project, where `git clean -x` deletes it and `docker build` copies it';

/** The cluster starts in any case. A move that has to wait is no failure, because an upgrade leaves pods running. */
async function moveOrWarn(directory: string, progress: Progress): Promise<void> {
  try {
    await removeUnfinishedCopies(directory);
    const user = await clearMachine(directory, progress);
    if (user !== undefined) return progress.print(`Warning: ${STILL_IN_PROJECT}: ${user}, then start again.`);
    const data = await withStoreLocked(directory, () => move(directory, progress));
    progress.print(`Moved the cluster's keys and volumes out of the project, to ${data}. .troupe is now a link.`);
  } catch (error) {
    progress.print(
      `Warning: ${STILL_IN_PROJECT}. The move failed: ${(error as Error).message}. Correct that, run \`${commandLine('down')}\` and start again, or pass --data .troupe to leave it there.`,
    );
    noteUndoneWork();
  }
}

/** Stops the cluster's helper processes, which know the old path. Returns what else may use the directory, and the fix. */
async function clearMachine(directory: string, progress: Progress): Promise<string | undefined> {
  const foreign = readdirSync(directory, { withFileTypes: true }).find(
    (entry) => entry.isDirectory() && !isClusterFile(entry.name) && entry.name !== MANIFESTS_DIRECTORY,
  );
  if (foreign) return `another process may use .troupe/${foreign.name}. Move that away`;
  if (await mayHaveContainers(directory)) return `pods may be using it. Run \`${commandLine('down')}\``;
  if (isDataDirectory(directory)) await takeDown({ data: directory, purge: false, yes: false }, progress);
  const [mount] = await mountsBelow(directory);
  return mount === undefined ? undefined : `${mount} is a mount point. Unmount it`;
}

async function withStoreLocked<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const store = path.join(directory, 'store');
  const lock = existsSync(store) ? await lockDirectory(store) : undefined;
  try {
    return await work();
  } finally {
    lock?.release();
  }
}

/** The home's record comes first, so that a command restores the link after a kill. */
async function move(directory: string, progress: Progress): Promise<string> {
  const project = path.dirname(directory);
  const home = createHome({ project, movedFrom: directory });
  try {
    renameSync(directory, home.data);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') {
      forgetIfDeleted(home.data);
      throw error;
    }
    await moveByCopy(directory, home, progress);
  }
  flushDirectorySync(path.dirname(home.data));
  linkProject(home);
  flushDirectorySync(project);
  await removeLeftover(home);
  return home.data;
}

/** The renaming of the original decides: after a kill before it, the next start deletes the copy. */
async function moveByCopy(directory: string, home: ProjectData, progress: Progress): Promise<void> {
  try {
    writeProjectData({ ...home, copyOf: identityOf(directory) });
    await progress.step(`Copying .troupe to ${home.data}`, () => copyVerified(directory, home.data));
    renameSync(directory, leftoverOf(home));
  } catch (error) {
    await removeUnfinishedCopies(directory);
    throw error;
  }
  flushDirectorySync(home.project);
  writeProjectData(home);
}
