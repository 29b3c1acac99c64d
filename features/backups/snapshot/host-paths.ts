/** Finds host paths on the node. The copier resolves each again, because a container can change it at any time. */
import { lstat, opendir, realpath } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { podCgroupParent } from '../../../node-agent/cgroups/cgroup-parent.js';
import { qosOf } from '../../../node-agent/pod/oom-score.js';
import type { PodWorker } from '../../../node-agent/pod/pod-worker.js';
import { findProcessesOfPod, hasReplacedMount, isCreatedAfter } from '../../../node-agent/volumes/replaced-mounts.js';
import { isInForce, readHolds } from '../../../node-agent/volumes/held-host-paths.js';
import { isWithin, normalizePath, overlaps } from '../../../schemas/backups/host-paths.js';
import type { HostPathState, SnapshotRequest } from '../../../schemas/messages/backup-jobs.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { JobContext, JobHandler } from '../node/job-context.js';
import type { LocalVolume } from './pause-pods.js';

type Volume = SnapshotRequest['volumes'][number];

interface WritableMount {
  readonly container: string;
  readonly mountPath: string;
}

const REPLACED =
  'it was replaced while a pod had mounted it, and the pod still writes to the old one: move that back, or copy its data and restart the pod';

/** Troupe's data and a directory target, which no snapshot may contain. */
function excludedBy({ dataDirectory, hostRoot = '' }: JobContext, target: string): string[] {
  // On the machines of a fleet, the agent has a subdirectory of the data directory.
  const data = basename(dataDirectory) === 'node' ? dirname(dataDirectory) : dataDirectory;
  return [data, ...(target.startsWith('/') ? [hostRoot + target] : [])];
}

async function inspect(path: string, target: string, context: JobContext): Promise<HostPathState> {
  const refuse = (message: string): HostPathState => ({ kind: 'refused', message });
  const { hostRoot = '' } = context;
  const parts = path.split('/').slice(1);
  if (path === '/' || path !== normalizePath(path) || parts.includes('..') || path.includes('\n'))
    return refuse('such a path cannot be backed up');
  for (const directory of excludedBy(context, target))
    if ([directory, await realpath(directory).catch(() => directory)].some((one) => isWithin(one, hostRoot + path)))
      return refuse("it is part of Troupe's data directory or of the backup target");
  for (let depth = 1; depth <= parts.length; depth++) {
    const [above, isLast] = [`/${parts.slice(0, depth).join('/')}`, depth === parts.length];
    const found = await lstat(hostRoot + above).catch(({ code = '' }: NodeJS.ErrnoException) => code);
    // The copier is root, and may see what the agent cannot.
    if (typeof found === 'string') return { kind: found === 'EACCES' ? 'present' : 'missing' };
    // Only the machine's administrator can make a link such as /home.
    if (found.isSymbolicLink() && (depth > 1 || isLast))
      return refuse(`${above} is a symbolic link, which backups do not follow: mount the real path`);
    if (isLast && !found.isDirectory() && !found.isFile()) return { kind: 'special' };
  }
  if (await isReplacedUnderPod(path, context)) return refuse(REPLACED);
  return { kind: 'present', isEmpty: await isEmptyDirectory(hostRoot + path) };
}

/** A hold stops only its namespace's pods, and any workload gets one for a missing path. So it stops no other's backup. */
const isBeingRestored = (namespace: string, path: string, { dataDirectory }: JobContext): boolean =>
  readHolds(dataDirectory).some(
    (hold) => hold.namespace === namespace && !hold.isReadOnly && overlaps(hold.path, path) && isInForce(hold),
  );

async function isEmptyDirectory(path: string): Promise<boolean> {
  try {
    await using directory = await opendir(path);
    return (await directory.read()) === null;
  } catch {
    return false; // It is a file, or only the copier may read it.
  }
}

async function isReplacedUnderPod(path: string, { agent, hostRoot = '' }: JobContext): Promise<boolean> {
  for (const worker of agent.pods()) {
    const mounts = writableMountsOf(worker.pod, path);
    if (mounts.length === 0) continue;
    const cgroup = podCgroupParent(agent.machine.cgroupDriver, qosOf(worker.pod), worker.uid);
    const processes = cgroup ? await findProcessesOfPod(cgroup) : [];
    const mountPaths = mounts.map(({ mountPath }) => mountPath);
    const isReplaced = await hasReplacedMount(hostRoot + path, mountPaths, processes);
    if (isReplaced ?? (await isCreatedAfter(hostRoot + path, firstStartMsOf(worker, mounts)))) return true;
  }
  return false;
}

/** Infinite if none of the mounts' containers runs. */
function firstStartMsOf(worker: PodWorker, mounts: readonly WritableMount[]): number {
  const states = mounts.map(({ container }) => worker.container(container)?.current);
  return Math.min(...states.flatMap((one) => (one?.state === 'running' ? (one.startedAtMs ?? []) : [])));
}

/** Returns where the pod's containers mount the whole host path. */
function writableMountsOf({ spec: { containers, volumes = [] } }: Pod, path: string): WritableMount[] {
  const names = volumes.flatMap(({ name, hostPath }) =>
    hostPath && normalizePath(hostPath.path) === path ? name : [],
  );
  return containers.flatMap(({ name: container, volumeMounts = [] }) =>
    volumeMounts
      .filter(
        ({ name, readOnly, subPath, subPathExpr }) => names.includes(name) && !readOnly && !subPath && !subPathExpr,
      )
      .map(({ mountPath }) => ({ container, mountPath: normalizePath(mountPath) })),
  );
}

export const inspectHostPaths: JobHandler<'inspectHostPaths'> = async ({ paths, target }, context) => {
  context.disk();
  return Promise.all(paths.map((path) => inspect(path, target, context)));
};

/** Only the copier may read the result's `path`. Throws one line. */
export async function locateHostPath(
  volume: Volume,
  hostPath: string,
  context: JobContext,
): Promise<Volume & LocalVolume> {
  const { target } = volume.access;
  const state = await inspect(hostPath, target, context);
  if (state.kind !== 'present')
    throw new Error(`failed to read ${hostPath}: ${state.kind === 'refused' ? state.message : `it is ${state.kind}`}`);
  if (isBeingRestored(volume.namespace, hostPath, context))
    throw new Error(`failed to read ${hostPath}: its restore has not finished`);
  const copierArgument = [volume.volume, context.hostRoot ?? '', hostPath, ...excludedBy(context, target)].join('\n');
  return { ...volume, path: (context.hostRoot ?? '') + hostPath, copyName: volume.volume, copierArgument };
}
