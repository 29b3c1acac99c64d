/** Finds what is wrong with one container of a pod. Pure. */
import {
  findCrashLoop,
  isStartFailure,
  lastRunOf,
  STABLE_RUN_MS,
  type Termination,
  waitingOf,
} from '../../../health/container-health.js';
import type { Container, ContainerStatus, Pod } from '../../../schemas/meta/object.js';
import type { LogSource } from '../../../schemas/problems/problem.js';
import { argumentsOf, conditionWith, type Finding, MINUTE, SECOND, sentence, sinceOf, timeOr } from './finding.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

/** A Secret or ConfigMap is often created just after the pod that needs it. */
const CONFIG_GRACE_MS = 10 * SECOND;
const UNREADY_GRACE_MS = 10 * SECOND;
/** In addition to the delays that the container's probes declare. */
const STARTUP_GRACE_MS = 2 * MINUTE;

const EXIT_MEANINGS: Readonly<Record<number, string>> = {
  126: 'command not executable',
  127: 'command not found',
  134: 'aborted',
  137: 'killed',
  139: 'segmentation fault',
  143: 'terminated',
};

export function describeExit({ exitCode, reason }: Termination): string {
  const meaning = reason === 'OOMKilled' ? 'out of memory' : EXIT_MEANINGS[exitCode];
  return `code ${exitCode}${meaning ? ` (${meaning})` : ''}`;
}

/** The log of the container's latest run, or of the one before it. */
export function logOf({ metadata, spec }: Pod, status: ContainerStatus, isPrevious = false): LogSource | undefined {
  const run = { container: status.name, attempt: Math.max(0, status.restartCount - (isPrevious ? 1 : 0)) };
  return spec.nodeName ? { node: spec.nodeName, pod: metadata.name, podUid: metadata.uid, ...run } : undefined;
}

export function findInContainer(pod: Pod, container: Container, status: ContainerStatus): Finding[] {
  const blocked = findWaiting(pod, container, status);
  return blocked ? [blocked] : [findCrash(pod, container, status), findUnready(pod, container, status)].flat();
}

function findWaiting(pod: Pod, { name, image }: Container, status: ContainerStatus): Finding | undefined {
  const { cause: waitsFor, reason = '', message } = waitingOf(status) ?? {};
  const sinceMs = timeOr(pod, pod.status?.startTime);
  if (waitsFor === 'config') {
    const advice = /not found|couldn't find key/.test(message ?? '')
      ? 'Create the missing object or key, or correct the reference. The container then starts by itself.'
      : "Correct the container's settings in the pod template.";
    const cause = `Container ${name} cannot be created: ${sentence(message)}`;
    return { reason: 'ContainerConfigError', sinceMs, graceMs: CONFIG_GRACE_MS, cause, advice };
  }
  if (waitsFor === 'paused')
    return {
      reason: 'NotReady',
      sinceMs: sinceOf(pod, conditionWith(pod, 'Ready', 'False')),
      cause: `Node ${pod.spec.nodeName} has paused the pod: ${sentence(message)}`,
      advice: 'Free the resource on the node, or make room on another one. The pod then runs again by itself.',
    };
  if (waitsFor !== 'image') return undefined;
  return {
    reason: 'ImagePullFailed',
    sinceMs,
    cause: `The image ${image} of container ${name} cannot be pulled.`,
    event: { reasons: ['Failed', 'InspectFailed', 'ErrImageNeverPull'], prefix: pullEventPrefix(reason) },
    advice:
      "Check the image's name and tag, and that the node can reach the registry. A private registry needs imagePullSecrets.",
  };
}

/** Excludes the Events that only repeat the reason. */
const pullEventPrefix = (reason: string): string =>
  /Pull(BackOff)?$/.test(reason) && !reason.includes('Never') ? 'Failed to pull' : '';

function findCrash(pod: Pod, container: Container, status: ContainerStatus): Finding[] {
  const { state, restartCount } = status;
  const last = lastRunOf(status);
  const loop = findCrashLoop(pod, status);
  if (!last) return [];
  const endedMs = timeOr(pod, last.finishedAt);
  const log = logOf(pod, status, state?.running !== undefined);
  const command = `kubectl logs ${argumentsOf(pod)} -c ${shellWord(container.name)}${state?.terminated ? '' : ' --previous'}`;
  const restarts =
    restartCount > 0 ? ` It has restarted ${restartCount === 1 ? 'once' : `${restartCount} times`}.` : '';
  const sinceMs = loop?.isBackingOff ? sinceOf(pod, conditionWith(pod, 'Ready', 'False')) : endedMs;
  // The status has only the last run, and the pod may become ready in each.
  const beganWith = { reasons: ['BackOff'], prefix: `Back-off restarting failed container ${container.name} ` };
  if (last.reason === 'OOMKilled') {
    const untilMs = state?.running ? endedMs + STABLE_RUN_MS : undefined;
    const { cause, advice } = describeOutOfMemory(pod, container);
    const history = `troupe top ${argumentsOf(pod)} --since 1h --containers`;
    return [
      { reason: 'OOMKilled', sinceMs, beganWith, untilMs, cause: cause + restarts, advice, command: history, log },
    ];
  }
  if (!loop) return [];
  const untilMs = loop.recoversAtMs;
  const { cause, advice } = describeCrash(container, last);
  const event = { reasons: ['Unhealthy'], prefix: container.livenessProbe ? 'Liveness' : 'Startup' };
  const probed = (container.livenessProbe ?? container.startupProbe) && { event };
  return [
    { reason: 'CrashLoop', sinceMs, beganWith, untilMs, cause: cause + restarts, advice, command, log, ...probed },
  ];
}

function describeOutOfMemory(pod: Pod, { name, resources }: Container): Pick<Finding, 'cause' | 'advice'> {
  const limit = resources?.limits?.['memory'] ?? pod.spec.resources?.limits?.['memory'];
  if (limit === undefined)
    return {
      cause: `Container ${name} was killed because its node ran out of memory.`,
      advice: 'Set resources.requests.memory to what the container needs, so that it gets a node with enough.',
    };
  return {
    cause: `Container ${name} was killed because it exceeded its memory limit of ${limit}.`,
    advice: 'Raise resources.limits.memory, or make the program use less.',
  };
}

function describeCrash({ name, livenessProbe }: Container, last: Termination): Pick<Finding, 'cause' | 'advice'> {
  // Only the runtime's message is shown. A termination message may be the end of the log, which needs a permission.
  if (isStartFailure(last))
    return {
      cause: `Container ${name} cannot start: ${sentence(last.message)}`,
      advice: "Check the container's command, and that the image contains it.",
    };
  const cause = `Container ${name} exits with ${describeExit(last)} again and again.`;
  if (livenessProbe && [0, 137, 143].includes(last.exitCode))
    return {
      cause,
      advice:
        'A failing liveness probe restarts it. Check the probe, or add a startupProbe if the program starts slowly.',
    };
  if (last.exitCode === 0)
    return { cause, advice: 'Keep the program in the foreground. If it is meant to finish, run it as a Job.' };
  return { cause, advice: 'Read its log for the error, then correct its configuration or image.' };
}

function findUnready(pod: Pod, container: Container, status: ContainerStatus): Finding[] {
  const { name, readinessProbe, startupProbe } = container;
  const running = status.state?.running;
  if (!running || status.ready || !(readinessProbe ?? startupProbe)) return [];
  const startedMs = timeOr(pod, running.startedAt);
  const changedMs = sinceOf(pod, conditionWith(pod, 'ContainersReady', 'False'));
  const wasReady = changedMs > startedMs + SECOND;
  const { initialDelaySeconds = 0, failureThreshold = 0, periodSeconds = 0 } = startupProbe ?? {};
  // A probe that never gives up, like that of a stack's domain, declares no startup time.
  const attempts = failureThreshold === 2 ** 31 - 1 ? 0 : failureThreshold;
  const declaredSeconds = initialDelaySeconds + attempts * periodSeconds + (readinessProbe?.initialDelaySeconds ?? 0);
  return [
    {
      reason: 'NotReady',
      sinceMs: wasReady ? changedMs : startedMs,
      graceMs: wasReady ? UNREADY_GRACE_MS : STARTUP_GRACE_MS + declaredSeconds * SECOND,
      cause: `Container ${name} ${wasReady ? 'is no longer' : 'runs but has not become'} ready, so Services send it no traffic.`,
      event: { reasons: ['Unhealthy'] },
      advice: "Check the probe's port and path, and what the program is waiting for.",
      log: logOf(pod, status),
    },
  ];
}
