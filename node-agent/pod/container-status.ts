/** Builds one container's entry in a pod's status. Pure. */
import type { Container, ContainerStatus, Pod } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { type ContainerKind, isSidecar, restartsAfter } from './pod-facts.js';
import { willRestart, currentOf, LOST, type ObservedContainer, type PodObservation } from './pod-observation.js';
import { resizingOf } from './resizing.js';
import { isOfEarlierRound, roundOf } from './restart-rounds.js';
import { runtimeLabels } from './runtime-labels.js';
import { truncate } from '../../schemas/text/truncate.js';
import { agentLimits } from '../agent-limits.js';

const RESTARTING_ALL = {
  reason: 'RestartingAllContainers',
  message: 'The container is removed because RestartAllContainers in place',
};

type State = NonNullable<ContainerStatus['state']>;

/** `podTerminated` means that the pod has terminated, so no container is reported as waiting. */
export interface StatusContext {
  readonly runtimeName: string;
  readonly hasRecursiveReadOnly: boolean;
  readonly podTerminated: boolean;
}

export function containerStatus(
  pod: Pod,
  container: Container,
  kind: ContainerKind,
  seen: PodObservation,
  context: StatusContext,
): ContainerStatus {
  const observed = seen.containers.get(container.name);
  const live = seen.sandbox ? currentOf(pod, seen, container.name) : observed?.current;
  const restarts = isOfEarlierRound(observed, roundOf(pod, seen));
  const waiting = seen.waiting.get(container.name) ?? (restarts ? RESTARTING_ALL : undefined);
  const state: State =
    !restarts && staysTerminated(pod, container, kind, seen, observed)
      ? { terminated: terminatedOf(observed.current, observed.terminationMessage, context) }
      : isRestartingAfterKill(pod, container, kind, seen, live) && !context.podTerminated
        ? { waiting: waiting ?? { reason: 'ContainerCreating' } }
        : stateOf(pod, observed, live, waiting, context);
  const running = state.running !== undefined;
  const started = running && !observed?.starting && seen.probes.started(container.name);
  const current = observed?.current;
  const formerImage = seen.awaitingImage?.includes(container.name) ? current?.labels[runtimeLabels.image] : undefined;
  const status: ContainerStatus = {
    name: container.name,
    state,
    lastState: lastStateOf(observed, state, context),
    ready: isReady(container, kind, state, started, seen),
    restartCount: current?.attempt ?? 0,
    image: formerImage ?? container.image ?? current?.image ?? '',
    imageID: current ? (current.labels[runtimeLabels.imageId] ?? current.imageId) : '',
    ...(current ? { containerID: idText(current, context) } : {}),
  };
  if (current?.user)
    status.user = { linux: { ...current.user, supplementalGroups: [...current.user.supplementalGroups] } };
  if (kind !== 'ephemeral') status.started = started;
  if (current && kind !== 'ephemeral') addResources(status, pod, container, observed);
  const mounts = mountsOf(container, context);
  if (mounts.length > 0) status.volumeMounts = mounts as ContainerStatus['volumeMounts'];
  return status;
}

const idText = (state: ContainerState, { runtimeName }: StatusContext): string => `${runtimeName}://${state.id}`;

function isReady(
  container: Container,
  kind: ContainerKind,
  state: State,
  started: boolean,
  seen: PodObservation,
): boolean {
  if (kind === 'ephemeral') return false;
  if (kind === 'init' && !isSidecar(container)) return state.terminated?.exitCode === 0;
  if (seen.unsettled?.has(container.name)) return false;
  return state.running !== undefined && started && !seen.isPaused && seen.probes.ready(container.name);
}

/**
 * Whether the container has exited and will not restart. It then stays terminated even if its sandbox has been lost
 * since. Init containers are excluded, because they run again in a new sandbox.
 */
const staysTerminated = (
  pod: Pod,
  container: Container,
  kind: ContainerKind,
  seen: PodObservation,
  observed: ObservedContainer | undefined,
): observed is ObservedContainer =>
  kind !== 'init' && observed?.current.state === 'exited' && !willRestart(pod, seen, container, kind, observed.current);

/**
 * Whether the container restarts only because the agent killed it, although its restart policy would not restart it. It
 * must be reported as waiting: the API rejects a transition out of such a terminated state.
 */
const isRestartingAfterKill = (
  pod: Pod,
  container: Container,
  kind: ContainerKind,
  seen: PodObservation,
  live?: ContainerState,
) =>
  live?.state === 'exited' &&
  !restartsAfter(pod, container, kind, live.exitCode ?? 1) &&
  willRestart(pod, seen, container, kind, live);

const shortError = (text: string): string => truncate(text, agentLimits.statusErrorCharactersMax);

function stateOf(
  pod: Pod,
  observed: ObservedContainer | undefined,
  live: ContainerState | undefined,
  waiting: { reason: string; message?: string } | undefined,
  context: StatusContext,
): State {
  if (live?.state === 'running') return { running: { startedAt: formatTime(live.startedAtMs ?? live.createdAtMs) } };
  if (waiting && !context.podTerminated)
    return { waiting: waiting.message ? { ...waiting, message: shortError(waiting.message) } : waiting };
  if (live?.state === 'exited') return { terminated: terminatedOf(live, observed?.terminationMessage, context) };
  if (context.podTerminated && observed)
    return { terminated: terminatedOf(observed.current, observed.terminationMessage, context) };
  return { waiting: { reason: (pod.spec.initContainers?.length ?? 0) > 0 ? 'PodInitializing' : 'ContainerCreating' } };
}

/** Returns the previous termination, or the current one while the container is waiting to restart. */
function lastStateOf(observed: ObservedContainer | undefined, state: State, context: StatusContext): State {
  if (!observed) return {};
  if (state.waiting && observed.current.state === 'exited') {
    return { terminated: terminatedOf(observed.current, observed.terminationMessage, context) };
  }
  if (!observed.previous || observed.previous.state !== 'exited') return {};
  return { terminated: terminatedOf(observed.previous, observed.previousTerminationMessage, context) };
}

function terminatedOf(
  state: ContainerState,
  message: string | undefined,
  context: StatusContext,
): NonNullable<State['terminated']> {
  const exitCode = state.exitCode ?? 137;
  const text = [shortError(state.error ?? ''), message].filter(Boolean).join(': ');
  return {
    exitCode,
    reason: reasonOf(state, exitCode),
    ...(text ? { message: text } : {}),
    startedAt: formatTime(state.startedAtMs ?? 0), // The kubelet reports the epoch for a container that never started.
    finishedAt: formatTime(state.finishedAtMs ?? 0),
    containerID: idText(state, context),
  };
}

export function reasonOf(state: ContainerState, exitCode: number): string {
  if (state.error === LOST) return 'ContainerStatusUnknown';
  // Docker also sets OOMKilled if only a child process was killed.
  if (state.oomKilled && exitCode === 137) return 'OOMKilled';
  if (state.startedAtMs === undefined && state.error) return exitCode === 128 ? 'StartError' : 'ContainerCannotRun';
  return exitCode === 0 ? 'Completed' : 'Error';
}

/**
 * `allocatedResources` is what the node has granted and `resources` is what is applied. They differ only during a
 * resize.
 */
function addResources(
  status: ContainerStatus,
  pod: Pod,
  container: Container,
  observed: ObservedContainer | undefined,
): void {
  const allocated = container.resources?.requests;
  if (allocated) status.allocatedResources = allocated;
  const resources = resizingOf(pod, container, observed)?.has ?? container.resources;
  status.resources = {
    ...(resources?.limits ? { limits: resources.limits } : {}),
    ...(resources?.requests ? { requests: resources.requests } : {}),
  };
}

function mountsOf(container: Container, { hasRecursiveReadOnly }: StatusContext): object[] {
  const recursionOf = (wanted = 'Disabled') => (hasRecursiveReadOnly && wanted !== 'Disabled' ? 'Enabled' : 'Disabled');
  return (container.volumeMounts ?? []).map((mount) => ({
    name: mount.name,
    mountPath: mount.mountPath,
    ...(mount.readOnly ? { readOnly: true, recursiveReadOnly: recursionOf(mount.recursiveReadOnly) } : {}),
  }));
}
