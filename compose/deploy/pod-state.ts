/** Words the health of one pod during a deployment, and decides for how long the deployment waits for it. Pure. */
import { isStartFailure, lastRunOf, type Termination, waitingOf } from '../../health/container-health.js';
import { parseDurationMs } from '../../schemas/go/duration.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { ContainerStatus, Event, Pod } from '../../schemas/meta/object.js';
import type { Service } from '../project.js';
import { RUN_ONCE } from '../../schemas/stacks/pod-settings.js';

export interface State {
  /** `finished` is a service without a restart policy that exited with 0. */
  readonly phase: 'starting' | 'ready' | 'completed' | 'finished' | 'failed';
  readonly detail: string;
  /** The pod whose log explains a failure, and whether that is the log of an earlier run. */
  readonly log?: { readonly pod: Pod; readonly previous: boolean };
  /** The problem lasts until a back-off expires, even if its cause is fixed. */
  readonly isStuck?: boolean;
}

export interface PodContext {
  readonly service: Service;
  /** The timing of the image's health check, if it is known. Without it, only the deployment's timeout ends the wait. */
  inheritedCheck(): Service['healthcheck'];
  /** About this pod, oldest first. */
  readonly events: readonly Event[];
  /** The restarts before this deployment. Undefined for a pod that is newer. */
  readonly earlierRestarts: number | undefined;
  /** Returns the time since the first call with this key. */
  ageMs(key: string): number;
  /** Other pods are stopping, and may free ports or resources. */
  readonly isMakingRoom: boolean;
}

/** A node reports a container without a health check as ready once it has run for half a second. */
const UNPROBED_START_MS = 2_000;
const SETTLE_AFTER_CRASH_MS = 5_000;
/** For problems that usually pass, such as a Secret that has not reached the node. */
const GRACE_MS = 5_000;
const VOLUME_GRACE_MS = 60_000;
/** A container that restarts has failed once it has exited this often, and for this long. */
const EXITS_MAX = 3;
const CRASHING_MS = 10_000;
const CRASHING_DEPENDENT_MS = 30_000;
/** Longer than any back-off before the last permitted exit. */
const BACK_OFF_MS_MAX = 25_000;
const STALLED = ' made no progress for ';
const BLOCKING_EVENTS = ['FailedCreatePodSandBox', 'FailedMount', 'FailedAttachVolume'];

export const starting = (detail: string): State => ({ phase: 'starting', detail });

/** A problem that becomes a failure once it has lasted for `graceMs`. */
export const lasting = (ageMs: number, graceMs: number, detail: string): State => ({
  phase: ageMs >= graceMs ? 'failed' : 'starting',
  detail,
});

export function podState(pod: Pod, context: PodContext): State {
  const { phase, reason, message, containerStatuses: [container] = [] } = pod.status ?? {};
  if (phase === 'Succeeded') return { phase: 'completed', detail: 'completed' };
  if (phase === 'Failed' && reason) return { phase: 'failed', detail: `${reason}: ${message}` };
  const crash = container && crashState(pod, container, context);
  if (crash) return crash;
  return container?.state?.running ? runningState(pod, container, context) : waitingState(pod, container, context);
}

function waitingState(pod: Pod, container: ContainerStatus | undefined, context: PodContext): State {
  const { events, isMakingRoom } = context;
  const after = (graceMs: number, key: string, detail: string) =>
    lasting(context.ageMs(`${pod.metadata.uid} ${key}`), graceMs, detail);
  const scheduled = conditionOf(pod.status?.conditions, 'PodScheduled');
  if (scheduled?.status === 'False') {
    const detail = describeUnschedulable(pod, scheduled.message ?? '');
    if (isMakingRoom) return starting('waiting for other pods to stop');
    return after(/unbound|provision/i.test(detail) ? VOLUME_GRACE_MS : GRACE_MS, 'unschedulable', detail);
  }
  const { cause, reason = '', message = reason } = waitingOf(container) ?? {};
  const { image } = pod.spec.containers[0]!;
  if (isFirstStall(message, events)) return starting(`pulling ${image} again, because the first attempt has stalled`);
  if (cause === 'image') return { phase: 'failed', detail: `cannot pull ${image}: ${message}`, isStuck: true };
  if (cause === 'config' || cause === 'error')
    return { ...after(GRACE_MS, 'error', `cannot start: ${message}`), isStuck: true };
  const last = events.at(-1);
  if (last?.reason === 'Pulling') return starting(`pulling ${image}`);
  if (!last || !BLOCKING_EVENTS.includes(last.reason ?? '')) return starting('starting');
  const graceMs = last.reason === 'FailedCreatePodSandBox' ? GRACE_MS : VOLUME_GRACE_MS / 2;
  return { ...after(graceMs, 'blocked', `cannot start: ${last.message}`), isStuck: true };
}

/** Whether a container waits because its pull has stalled once. The node's next attempt continues the download. */
export function isFirstStall(waitingMessage: string, events: readonly Event[]): boolean {
  const stalls = events.filter(({ reason, message = '' }) => reason === 'Failed' && message.includes(STALLED));
  return waitingMessage.includes(STALLED) && stalls.reduce((sum, { count = 1 }) => sum + count, 0) < 2;
}

/** The scheduler does not name the port that is taken, and appends what it has tried in vain. */
function describeUnschedulable({ spec }: Pod, message: string): string {
  const reason = message.replace(/\.? (no new claims to deallocate|preemption:).*/s, '');
  const ports = (spec.containers[0]!.ports ?? []).flatMap(({ hostPort }) => hostPort ?? []);
  const hint = reason.includes('free ports') ? ` (another pod publishes port ${ports.slice(0, 5).join(' or ')})` : '';
  return `cannot be scheduled: ${reason}${hint}`;
}

/** Returns undefined if the container has not exited during this deployment, or has recovered. */
function crashState(pod: Pod, container: ContainerStatus, context: PodContext): State | undefined {
  const { service, earlierRestarts } = context;
  const { state = {}, restartCount } = container;
  const last = lastRunOf(container);
  const exits = restartCount - (earlierRestarts ?? 0) + (state.running ? 0 : 1);
  if (!last || exits <= 0) return undefined;
  const detail = describeExit(last);
  const log = { pod, previous: state.terminated === undefined };
  const restarts =
    (service.restart ?? service.deploy?.restart_policy) !== undefined && pod.spec.restartPolicy !== 'Never';
  const isFinal = !restarts && earlierRestarts === undefined;
  const isServer =
    service.ports !== undefined ||
    service.healthcheck?.test !== undefined ||
    pod.metadata.annotations?.[RUN_ONCE] === 'false';
  if (last.exitCode === 0 && pod.spec.restartPolicy !== 'Always') return starting('running to completion');
  if (last.exitCode === 0 && !isServer && (isFinal || (!restarts && !state.running)))
    return { phase: 'finished', detail, isStuck: true };
  if (isFinal || pod.status?.phase === 'Failed' || isStartFailure(last))
    return { phase: 'failed', detail, log, isStuck: true };
  // Without a health check on its dependency, a service often exits until that accepts connections.
  const mayWait = Object.values(service.depends_on ?? {}).some(({ condition }) => condition === 'service_started');
  const ageMs = context.ageMs(`${pod.metadata.uid} ${restartCount} ${state.running ? 'running' : 'down'}`);
  const hasLasted = context.ageMs(`${pod.metadata.uid} crashing`) >= (mayWait ? CRASHING_DEPENDENT_MS : CRASHING_MS);
  if (!state.running && ((hasLasted && exits >= EXITS_MAX + Number(mayWait)) || ageMs > BACK_OFF_MS_MAX))
    return { phase: 'failed', detail: `${detail} and keeps restarting`, log, isStuck: true };
  if (state.running && ageMs >= SETTLE_AFTER_CRASH_MS) return undefined;
  return { phase: 'starting', detail: `${detail}; restarting`, log, isStuck: !state.running };
}

export function describeExit(run: Termination): string {
  const { exitCode, reason, message } = run;
  if (isStartFailure(run)) return `cannot start: ${message}`;
  return reason === 'OOMKilled' ? 'ran out of memory' : `exited with code ${exitCode}`;
}

function runningState(pod: Pod, { ready, restartCount }: ContainerStatus, context: PodContext): State {
  const { service, events } = context;
  const ageMs = context.ageMs(`${pod.metadata.uid} ${restartCount} running`);
  const isProbed = pod.spec.containers[0]!.readinessProbe !== undefined;
  if (ready) return { phase: 'ready', detail: isProbed ? 'healthy' : 'running' };
  if (!isProbed && ageMs < UNPROBED_START_MS) return starting('starting');
  const log = { pod, previous: false };
  const failure = events.findLast(({ reason }) => reason === 'Unhealthy')?.message;
  if (failure === undefined) return { ...starting('waiting for its health check'), log };
  const output = failure.replace(/^\w+ probe (failed|errored):?\s*/, '').trim();
  const suffix = output === '' ? '' : `: ${output.replaceAll(/(?<!\s)\s*\n\s*/g, ' ')}`;
  const inherited = isProbed ? {} : context.inheritedCheck();
  if (inherited && ageMs > unhealthyAfterMs({ ...inherited, ...service.healthcheck }, /timed out/.test(failure)))
    return { phase: 'failed', detail: `is unhealthy${suffix}`, log };
  const awaited = failure.startsWith('Startup') ? 'the port of its domain' : 'its health check';
  return { ...starting(`waiting for ${awaited}${suffix}`), log };
}

/** When Docker would report a container as unhealthy whose checks have all failed, plus time for the last result. */
function unhealthyAfterMs(healthcheck: NonNullable<Service['healthcheck']>, timesOut: boolean): number {
  const msOf = (duration: string | undefined, byDefault: number) => parseDurationMs(duration ?? '') || byDefault;
  const { start_period, interval, timeout, retries } = healthcheck;
  const checkMs = Math.max(1_000, msOf(interval, 30_000)) + (timesOut ? msOf(timeout, 30_000) : 0);
  return msOf(start_period, 0) + (retries || 3) * checkMs + 2_000;
}
