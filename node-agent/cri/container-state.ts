/** Converts CRI's status of a container. Pure. */
import type { ContainerState } from '../containers/container-runtime.js';
import { labels, podOf } from '../containers/identity.js';
import { joinLabels } from './long-labels.js';
import { containerState, type ContainerStatus, msOf } from './messages.js';

/** The labels for what CRI's status lacks. */
export const criLabels = {
  imageId: 'io.troupe.cri.image-id',
  cgroupParent: 'io.troupe.cri.cgroup-parent',
  /** Which of stdin and a terminal the container has. */
  streams: 'io.troupe.cri.streams',
  /** The number of the signal with which the agent itself stops the container. */
  stopSignal: 'io.troupe.cri.stop-signal',
} as const;

const SIGNALLED = 128;
export const SIGKILL_EXIT = 137;

/** A container whose state the runtime does not know may still be running. */
export const stateNameOf = (state: number = containerState.created): ContainerState['state'] =>
  state === containerState.created ? 'created' : state === containerState.exited ? 'exited' : 'running';

function exitOf({
  exitCode = 0,
  reason,
  message,
  startedAtNs,
  finishedAtNs,
}: ContainerStatus): Partial<ContainerState> {
  return {
    exitCode,
    ...(exitCode > SIGNALLED && exitCode < SIGNALLED + 65 ? { signal: exitCode - SIGNALLED } : {}),
    // The reason is also set if only a child was killed and the container later exited by itself.
    oomKilled: reason === 'OOMKilled' && exitCode === SIGKILL_EXIT,
    // A short-lived container can appear to finish before it started.
    finishedAtMs: Math.max(msOf(finishedAtNs) ?? 0, msOf(startedAtNs) ?? 0) || undefined,
    ...(message && { error: message }),
  };
}

export function containerStateOf(status: ContainerStatus): ContainerState {
  const [id, known] = [status.id ?? '', joinLabels(status)];
  const state = stateNameOf(status.state);
  const { uid = 0, gid = 0, groups = [] } = status.user?.linux ?? {};
  return {
    id,
    pod: podOf(known),
    name: known[labels.containerName] ?? '',
    kind: (known[labels.containerKind] ?? 'main') as ContainerState['kind'],
    attempt: Number(known[labels.attempt] ?? 0),
    state,
    ...(state === 'exited' && exitOf(status)),
    createdAtMs: msOf(status.createdAtNs) ?? 0,
    startedAtMs: msOf(status.startedAtNs),
    image: status.image?.image ?? '',
    imageId: known[criLabels.imageId] ?? '',
    ...(status.user?.linux && { user: { uid, gid, supplementalGroups: groups } }),
    labels: known,
  };
}

/** Whether the runtime abandoned the start, before the process could run, because the agent was killed. */
export const wasStartAbandoned = ({ state, startedAtMs, error = '' }: ContainerState): boolean =>
  state === 'exited' &&
  startedAtMs === undefined &&
  /context canceled/.test(error) &&
  !/failed to start containerd task/.test(error);
