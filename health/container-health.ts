/** Interprets the status of one container: why it waits, how its last run ended, and whether it keeps crashing. Pure. */
import { PAUSED } from '../schemas/kinds/pod/paused-containers.js';
import { conditionOf } from '../schemas/meta/conditions.js';
import type { ContainerStatus, Pod } from '../schemas/meta/object.js';
import { parseTime } from '../schemas/meta/time.js';
import { COMPLETED, HEALTHY_RUN_MS, runsOnce } from '../schemas/stacks/pod-settings.js';
import { stackOf } from '../schemas/stacks/stack-labels.js';

export type Termination = NonNullable<NonNullable<ContainerStatus['state']>['terminated']>;

export type WaitingCause =
  | 'image'
  /** Its settings, or a Secret or ConfigMap that they name. */
  | 'config'
  /** Any other error of the runtime or a hook. */
  | 'error'
  | 'crash'
  /** Its node has stopped it for lack of a resource. */
  | 'paused'
  /** It is a stack's service that has run once. */
  | 'completed'
  | 'starting';

export interface Waiting {
  readonly cause: WaitingCause;
  /** As the node spells it, for display. */
  readonly reason: string;
  readonly message: string | undefined;
  /** The node tries the pull again, and has not yet begun to back off. */
  readonly isFirstPullFailure: boolean;
}

export interface CrashLoop {
  readonly lastRun: Termination;
  readonly isBackingOff: boolean;
  /** Set while the container runs: when it has clearly outlasted its previous run, and so has recovered. */
  readonly recoversAtMs: number | undefined;
}

const CAUSES_BY_REASON = new Map<string, WaitingCause>([
  ['ErrImagePull', 'image'],
  ['ImagePullBackOff', 'image'],
  ['ErrImageNeverPull', 'image'],
  ['InvalidImageName', 'image'],
  ['ImageInspectError', 'image'],
  ['CreateContainerConfigError', 'config'],
  ['CreateContainerError', 'config'],
  ['CrashLoopBackOff', 'crash'],
  [PAUSED, 'paused'],
  [COMPLETED, 'completed'],
]);

/** The agent resets a container's back-off after a run of this length. */
export const STABLE_RUN_MS = 10 * 60_000;
const RECOVERY_MS_MIN = 30_000;
const RESTARTS_OF_A_LOOP = 2;
/** Runtimes report 255 for a container that was running when they stopped. */
const KILLED_CODES: readonly number[] = [137, 143, 255];

/** Returns undefined unless the container waits. */
export function waitingOf(status: Pick<ContainerStatus, 'state'> | undefined): Waiting | undefined {
  if (!status?.state?.waiting) return undefined;
  const { reason = '', message } = status.state.waiting;
  const cause = CAUSES_BY_REASON.get(reason) ?? (reason.endsWith('Error') ? 'error' : 'starting');
  return { cause, reason, message, isFirstPullFailure: reason === 'ErrImagePull' };
}

/** Whether the only container of a stack's pod has run once. */
export const hasCompleted = (status: Pod['status']): boolean =>
  waitingOf(status?.containerStatuses?.[0])?.cause === 'completed';

/** The latest run that has ended. */
export const lastRunOf = (status: ContainerStatus | undefined): Termination | undefined =>
  status?.state?.terminated ?? status?.lastState?.terminated;

/** Whether the runtime could not start the process, which it reports like an exit. */
export const isStartFailure = ({ reason }: Termination): boolean =>
  reason === 'StartError' || reason === 'ContainerCannotRun';

/** Whether the container's process has begun to run, whatever became of it. */
export function hasStarted(status: ContainerStatus | undefined): boolean {
  const lastRun = lastRunOf(status);
  return status?.state?.running !== undefined || (lastRun !== undefined && !isStartFailure(lastRun));
}

export function findCrashLoop(pod: Pod, status: ContainerStatus): CrashLoop | undefined {
  const lastRun = lastRunOf(status);
  if (!lastRun) return undefined;
  const isBackingOff = waitingOf(status)?.cause === 'crash';
  const ranMs = timeIn(pod, lastRun.finishedAt) - timeIn(pod, lastRun.startedAt);
  if (!isBackingOff && !keepsExiting(pod, status, lastRun, ranMs)) return undefined;
  const running = status.state?.running;
  const recoversAtMs = running && timeIn(pod, running.startedAt) + Math.max(RECOVERY_MS_MIN, 2 * ranMs);
  return { lastRun, isBackingOff, recoversAtMs };
}

const timeIn = (pod: Pod, time: string | null | undefined): number => parseTime(time || pod.metadata.creationTimestamp);

function keepsExiting(pod: Pod, status: ContainerStatus, lastRun: Termination, ranMs: number): boolean {
  if (status.restartCount < RESTARTS_OF_A_LOOP || ranMs > STABLE_RUN_MS) return false;
  if (lastRun.exitCode === 0) return !isIntendedExit(pod, status, ranMs);
  return !endedWithSandbox(pod, lastRun);
}

/** For a run that has ended with code 0. */
function isIntendedExit(pod: Pod, { state, ready }: ContainerStatus, ranMs: number): boolean {
  // Compose files have workers that exit in order to be restarted, and services that run once.
  if (stackOf(pod) !== undefined && (ranMs >= HEALTHY_RUN_MS || runsOnce(pod))) return true;
  const isFinished = state?.terminated !== undefined && pod.spec.restartPolicy !== 'Always';
  const isFinishedInitContainer = ready && !state?.running;
  return isFinished || isFinishedInitContainer;
}

/** Whether the run was killed, and the pod got a new sandbox since it began, as after an outage of its node. */
function endedWithSandbox(pod: Pod, { exitCode, startedAt }: Termination): boolean {
  const sandbox = conditionOf(pod.status?.conditions, 'PodReadyToStartContainers');
  if (!KILLED_CODES.includes(exitCode) || sandbox?.status !== 'True') return false;
  return timeIn(pod, sandbox.lastTransitionTime) > timeIn(pod, startedAt);
}
