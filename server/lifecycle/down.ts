/** `troupe down`: stops the cluster in a data directory and removes its containers and network from this machine. */
import { existsSync, lstatSync, readdirSync, realpathSync, rmdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { forgetIfDeleted, resolveDataDirectory } from '../../client/project-data.js';
import { mountsBelow } from '../../node-agent/volumes/mounts.js';
import type { RootWork } from '../../node-agent/root-work/root-tasks.js';
import { commandLine, dataFlag, displayPath } from '../process/command-line.js';
import {
  claimsWithVolumes,
  clusterFiles,
  deletionOrder,
  isDataDirectory,
  isShared,
  isClusterFile,
  assertWritable,
} from '../node/data-directory.js';
import { readContainerRecord } from '../node/container/container-record.js';
import { readPersistedMachine } from '../node/persisted-machine.js';
import { distributedPath, readLayout } from '../distributed/layout.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { removeGitIgnore } from '../node/git-ignore.js';
import { NodeCleanup } from './node-cleanup.js';
import { emptyDirectory, isMountPoint, LOST_AND_FOUND } from '../process/machine-directories.js';
import { Progress } from '../process/progress.js';
import { confirm, isInteractive } from '../process/prompt.js';
import { type RunFile, removeRunFile, runningCluster } from '../process/run-file.js';
import { assertReachable } from '../process/assert-readable.js';

export interface DownOptions {
  readonly data: string;
  readonly purge: boolean;
  /** Stop only the Troupe process. */
  readonly keepPods?: boolean;
  /** Purge without asking, even if the cluster is running or its container runtime is unreachable. */
  readonly yes: boolean;
  readonly dryRun?: boolean;
  /** Asks the running cluster for the claims in its nodes' Docker volumes. */
  readonly readEngineClaims?: (dataDirectory: string) => Promise<readonly string[]>;
}

const stopDeadlineMs = 30_000;
const stopPollMs = 100;

/** Idempotent, and safe to repeat after an interruption. Throws a one-line Error if something cannot be removed. */
export async function down(options: DownOptions): Promise<void> {
  const progress = new Progress();
  progress.print(await takeDown(options, progress));
}

/** Like `down`, for use by other commands: returns the summary instead of printing it. */
export async function takeDown(
  { data, purge, keepPods, yes, dryRun, readEngineClaims }: DownOptions,
  progress: Progress,
): Promise<string> {
  const dataDirectory = resolveDataDirectory(data);
  const shown = displayPath(dataDirectory);
  assertReachable(dataDirectory);
  if (existsSync(dataDirectory)) assertWritable(dataDirectory);
  if (!existsSync(dataDirectory) || !readdirSync(dataDirectory).some(isClusterFile))
    return `No cluster found in ${shown}.`;
  if (!isDataDirectory(dataDirectory)) throw new Error(`${shown} is not a Troupe data directory; nothing was changed`);
  if (purge && isWithin(process.cwd(), dataDirectory))
    throw new Error(`cannot delete ${shown} while it contains the working directory; nothing was changed`);
  const running = runningCluster(dataDirectory);
  if (!running && readLayout(dataDirectory)) await assertNotStarting(dataDirectory);
  const claims = purge ? claimsWithVolumes(dataDirectory) : [];
  if (claims.length > 0)
    progress.print(`The data directory holds the volumes of these PersistentVolumeClaims: ${claims.join(', ')}.`);
  if (purge && isShared(dataDirectory))
    progress.print(
      `These entries of ${shown} are deleted, with all that is in them: ${readdirSync(dataDirectory).filter(isClusterFile).join(', ')}.`,
    );
  const container = findNodeEngine(dataDirectory);
  if (purge && container)
    progress.print(describeEngineClaims(running && (await readEngineClaims?.(dataDirectory).catch(() => undefined))));
  if (dryRun)
    return `This would ${purge ? 'delete' : 'stop'} the cluster in ${shown}. Nothing was changed (--dry-run).`;
  const mayHaveClaims = claims.length > 0 || (purge && container !== undefined);
  if (running && purge && !yes && !(await confirmPurge(running, dataDirectory))) return 'Nothing was changed.';
  if (!running && mayHaveClaims && !yes && isInteractive() && !(await confirm('Delete them too?', false)))
    return 'Nothing was changed.';
  if (running) await progress.step(`Stopping Troupe (process ${running.pid})`, () => stop(running, dataDirectory));
  removeRunFile(dataDirectory);
  if (keepPods)
    return `Pods keep running. \`${commandLine('up', dataFlag(dataDirectory))}\` manages them again, with the same or different flags.`;
  const cleanup = container
    ? new (await import('./container-node-cleanup.js')).ContainerNodeCleanup(container.docker, dataDirectory, progress)
    : new NodeCleanup(dataDirectory, progress);
  await cleanup.remove(purge && !yes, purge); // A purge deletes the volumes, so pods need no graceful stop.
  await (await import('../../node-agent/dns/stale-address.js')).removeStaleDnsAddress(dataDirectory);
  try {
    await cleanup.asRoot({ kind: 'unmount', path: path.join(dataDirectory, 'pods') });
    await cleanUpKubeletDirectory(dataDirectory, purge);
    if (purge)
      await (await import('./kubeconfig-removal.js')).removeAndReport(
        path.join(dataDirectory, 'admin.kubeconfig'),
        progress,
      );
    return purge ? await deleteState(dataDirectory, cleanup.asRoot) : describeKeptData(dataDirectory);
  } finally {
    cleanup.close();
  }
}

/** `claims` is undefined if the cluster could not be asked. */
function describeEngineClaims(claims: readonly string[] | undefined): string {
  if (!claims) return "Each node's Docker volume holds its persistent volumes, if it has any.";
  if (claims.length === 0) return "The nodes' Docker volumes hold no PersistentVolumeClaim.";
  return `The nodes' Docker volumes hold these PersistentVolumeClaims: ${claims.join(', ')}.`;
}

/** The supervisor of a distributed cluster writes its run file only when that is ready. */
async function assertNotStarting(dataDirectory: string): Promise<void> {
  const { DirectoryInUseError, lockDirectory } = await import('../../runtime/snapshots/directory-lock.js');
  try {
    (await lockDirectory(distributedPath(dataDirectory))).release();
  } catch (error) {
    if (error instanceof DirectoryInUseError)
      throw new Error(
        `the cluster in ${displayPath(dataDirectory)} is starting: wait for that, or interrupt it; nothing was changed`,
      );
  }
}

/** Undefined unless the cluster's nodes run, or have run, in containers. */
export function findNodeEngine(dataDirectory: string): { readonly docker: DockerAddress } | undefined {
  if (!readLayout(dataDirectory)) return readContainerRecord(dataDirectory);
  const docker = readPersistedMachine(dataDirectory)?.docker;
  return docker && { docker };
}

/** Only a cluster run by root has files in the kubelet directory. */
async function cleanUpKubeletDirectory(dataDirectory: string, purge: boolean | undefined): Promise<void> {
  if (process.geteuid?.() !== 0) return;
  const { removePodDirectories } = await import('../../node-agent/volumes/csi/kubelet-pod-directories.js');
  const { kubeletDirectory, releaseKubeletDirectory } = await import(
    '../../node-agent/volumes/csi/kubelet-directory.js'
  );
  await removePodDirectories(kubeletDirectory, dataDirectory);
  if (purge) await releaseKubeletDirectory(kubeletDirectory, dataDirectory);
}

/** Asks for confirmation. Throws in a non-interactive session. */
async function confirmPurge({ pid, url }: RunFile, dataDirectory: string): Promise<boolean> {
  const cluster = `cluster in ${displayPath(dataDirectory)} is running (process ${pid}, ${url})`;
  if (isInteractive()) return confirm(`The ${cluster}. Stop it and delete its data?`, false);
  const stopping = commandLine('down', dataFlag(dataDirectory));
  throw new Error(`the ${cluster}: stop it first (${stopping}), or add --yes; nothing was changed`);
}

function describeKeptData(dataDirectory: string): string {
  const ofCluster = dataFlag(dataDirectory);
  const [again, purge] = [commandLine('up', ofCluster), commandLine('down', [...ofCluster, '--purge'])];
  return `The data is kept in ${displayPath(dataDirectory)}: \`${again}\` starts the cluster again, \`${purge}\` deletes it.`;
}

/** Returns a summary for the user. */
async function deleteState(dataDirectory: string, asRoot: RootWork): Promise<string> {
  const names = readdirSync(dataDirectory);
  const own = deletionOrder(names).map((name) => path.join(dataDirectory, name));
  // The store holds the cluster's keys, so it is emptied even if it is a mount point or a link to another disk.
  const store = path.join(dataDirectory, 'store');
  const isStoreElsewhere =
    existsSync(store) && (lstatSync(store).isSymbolicLink() || isMountPoint(realpathSync(store)));
  if (isStoreElsewhere) own.splice(own.indexOf(store), 1);
  await assertNoMounts(own);
  const left = isStoreElsewhere ? emptyDirectory(store) : [];
  if (left.length > 0) throw new Error(left.join('; '));
  // Otherwise the next command would link the project to such a copy.
  await (await import('./unfinished-copy.js')).removeUnfinishedCopies(dataDirectory);
  for (const file of own) await asRoot({ kind: 'remove', path: file });
  removeGitIgnore(dataDirectory, clusterFiles);
  const others = readdirSync(dataDirectory).filter((name) => !isClusterFile(name) && name !== LOST_AND_FOUND);
  if (others.length > 0)
    return `Deleted the cluster. Kept unrelated files in ${displayPath(dataDirectory)}: ${others.join(', ')}.`;
  const shown = displayPath(dataDirectory);
  if (!tryRemoveDirectory(dataDirectory)) return `Deleted the cluster in ${shown}.`;
  forgetIfDeleted(dataDirectory);
  return `Deleted ${shown}.`;
}

/** Returns false if the directory cannot be removed, because it is a mount point or its parent is not writable. */
function tryRemoveDirectory(directory: string): boolean {
  try {
    rmdirSync(directory);
    return true;
  } catch {
    return false;
  }
}

/** A recursive delete would descend into mounts, whose data is not the cluster's. */
async function assertNoMounts(paths: readonly string[]): Promise<void> {
  const inside = (await Promise.all(paths.map((directory) => mountsBelow(directory)))).flat();
  if (inside.length > 0) throw new Error(`${inside.join(', ')} is still mounted, so nothing was deleted`);
}

function isWithin(directory: string, outer: string): boolean {
  return directory === outer || directory.startsWith(outer.endsWith('/') ? outer : `${outer}/`);
}

/** Sends SIGTERM, then SIGKILL after the deadline. Acknowledged writes are on disk either way. */
async function stop({ pid }: RunFile, dataDirectory: string): Promise<void> {
  process.kill(pid, 'SIGTERM');
  for (let waitedMs = 0; runningCluster(dataDirectory); waitedMs += stopPollMs) {
    if (waitedMs === stopDeadlineMs) process.kill(pid, 'SIGKILL');
    if (waitedMs > stopDeadlineMs * 2) throw new Error(`process ${pid} did not exit, even after SIGKILL`);
    await pause(stopPollMs);
  }
}
