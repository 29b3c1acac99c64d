/** Computes a pod's phase by the kubelet's rules. Pure. */
import type { Container, ContainerStatus, Pod } from '../../schemas/meta/object.js';
import { isSidecar, restartsAfter } from './pod-facts.js';

export type Phase = 'Pending' | 'Running' | 'Succeeded' | 'Failed';

type Statuses = ReadonlyMap<string, ContainerStatus>;

/** `isTerminating` means that the pod is terminating, so no container restarts. */
export function phaseOf(pod: Pod, statuses: Statuses, isTerminating: boolean): Phase {
  const counts = countsOf(pod, statuses);
  if (isTerminating) return phaseOfTerminating(pod, statuses, counts);
  const { initializing, starting, waiting, running, terminated, succeeded, restarting } = counts;
  if (counts.hasFailedInit) return 'Failed';
  if (initializing > 0 || waiting > 0 || (starting > 0 && !hasStarted(pod, statuses))) return 'Pending';
  if (running > 0 || restarting > 0) return 'Running';
  return terminated === succeeded ? 'Succeeded' : 'Failed';
}

/** Whether any main container has ever started. */
export const hasStarted = ({ spec }: Pod, statuses: Statuses): boolean =>
  spec.containers.some(({ name }) => {
    const { state, lastState } = statuses.get(name) ?? {};
    return state?.running || state?.terminated || lastState?.terminated;
  });

interface Counts {
  /** Init containers that have not terminated. */
  initializing: number;
  /** Sidecars that have not started. */
  starting: number;
  waiting: number;
  running: number;
  /** Main containers that have terminated. */
  terminated: number;
  succeeded: number;
  restarting: number;
  /** An init container has failed and will not restart. */
  hasFailedInit: boolean;
}

/** Returns a container's latest termination, which is in `lastState` while it waits to restart. */
const lastTerminationOf = ({ state, lastState }: Partial<ContainerStatus>) =>
  state?.terminated ?? (state?.running ? undefined : lastState?.terminated);

function countsOf(pod: Pod, statuses: Statuses): Counts {
  const counts = { initializing: 0, starting: 0, waiting: 0, running: 0, terminated: 0, succeeded: 0, restarting: 0 };
  let hasFailedInit = false;
  for (const container of pod.spec.initContainers ?? []) {
    const status = statuses.get(container.name) ?? {};
    const end = lastTerminationOf(status);
    if (isSidecar(container)) countSidecar(counts, status);
    else if (!end) counts.initializing++;
    else if (end.exitCode !== 0 && !restartsAfter(pod, container, 'init', end.exitCode)) hasFailedInit = true;
  }
  for (const container of pod.spec.containers) countMain(counts, pod, container, statuses.get(container.name) ?? {});
  return { ...counts, hasFailedInit };
}

function countSidecar(
  counts: Pick<Counts, 'running' | 'starting' | 'waiting'>,
  status: Partial<ContainerStatus>,
): void {
  const isRunning = status.state?.running !== undefined;
  if (isRunning) counts.running++;
  else if (!lastTerminationOf(status)) counts.waiting++;
  if (isRunning ? !status.started : !lastTerminationOf(status)) counts.starting++;
}

function countMain(
  counts: Omit<Counts, 'hasFailedInit'>,
  pod: Pod,
  container: Container,
  status: Partial<ContainerStatus>,
): void {
  const end = lastTerminationOf(status);
  if (status.state?.running) counts.running++;
  else if (!end) counts.waiting++;
  else {
    counts.terminated++;
    if (status.state?.terminated?.exitCode === 0) counts.succeeded++;
    if (restartsAfter(pod, container, 'main', end.exitCode)) counts.restarting++;
  }
}

/** The phase of a terminating pod. A container that never ran counts as failed. */
function phaseOfTerminating({ spec }: Pod, statuses: Statuses, { running }: Counts): Phase {
  const terminations = spec.containers
    .map(({ name }): Partial<ContainerStatus> => statuses.get(name) ?? {})
    .filter(({ state }) => !state?.running);
  const isAnyMissing = terminations.some((status) => !lastTerminationOf(status));
  if (running > 0 || [...statuses.values()].some(({ state }) => state?.running))
    return isAnyMissing ? 'Pending' : 'Running';
  return isAnyMissing || terminations.some((status) => lastTerminationOf(status)!.exitCode !== 0)
    ? 'Failed'
    : 'Succeeded';
}
