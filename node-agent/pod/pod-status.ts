/** Computes a pod's status from its observed state, exactly in Kubernetes' shape. Pure. */
import { qosClassOf } from '../../schemas/kinds/pod/pod-qos.js';
import type { Condition, Container, ContainerStatus, Pod, PodStatus } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { formatTime } from '../../schemas/meta/time.js';
import { type ActivePodFault, faultCondition } from '../../schemas/chaos/active-pod-faults.js';
import { FAULT_CONDITION } from '../../schemas/messages/chaos.js';
import { PULLED_CONDITION } from '../../schemas/sites/image-pulls.js';
import { containerStatus } from './container-status.js';
import { conditionsOf } from './pod-conditions.js';
import { type ContainerKind, restartsAfter, findTerminatedStatus } from './pod-facts.js';
import type { PodObservation } from './pod-observation.js';
import { hasStarted, type Phase, phaseOf } from './pod-phase.js';
import { podResourceStatus } from './pod-resource-status.js';
import { isRestartingAll, mayRestartAll } from './restart-rounds.js';
import { resizeInProgress } from './resizing.js';
import { SPARE_CONDITION } from '../../schemas/kinds/pod/spares.js';

/** Why the node rejected or terminated a pod, such as `DeadlineExceeded` or `OutOfcpu`. */
export interface PodVerdict {
  readonly reason: string;
  readonly message: string;
  /** The node needed the pod's resources. A Job's failure policy may ignore such a termination. */
  readonly isDisruption?: boolean;
}

export interface PodStatusContext {
  readonly runtimeName: string;
  readonly hasRecursiveReadOnly?: boolean;
  readonly hostIPs: readonly string[];
  readonly nowMs: number;
  readonly startedAtMs: number;
  /** The pod is terminating, so no container restarts. */
  readonly terminating: boolean;
  /** The pod is terminating and all containers have stopped. */
  readonly stopped: boolean;
  /** The containers have stopped while the runtime is down, so their last observed state is outdated. */
  readonly hasLostContainers?: boolean;
  readonly verdict?: PodVerdict;
  /** Why a resize is pending: `Deferred` or `Infeasible`. */
  readonly pendingResize?: PodVerdict;
  readonly faults?: readonly ActivePodFault[] | undefined;
}

/**
 * `before` is this function's previous result, or else the status stored in the API. A Succeeded or Failed pod keeps
 * its phase.
 */
export function podStatus(
  pod: Pod,
  seen: PodObservation,
  before: PodStatus | undefined,
  context: PodStatusContext,
): PodStatus {
  const { runtimeName, hasRecursiveReadOnly = false } = context;
  const inner = { runtimeName, hasRecursiveReadOnly, podTerminated: context.stopped };
  const all = new Map<string, ContainerStatus>();
  const of = (containers: readonly Container[] | undefined, kind: ContainerKind): ContainerStatus[] =>
    (containers ?? []).map((container) => {
      const observed = containerStatus(pod, container, kind, seen, inner);
      const status = context.hasLostContainers && observed.state?.running ? { ...observed, ready: false } : observed;
      all.set(container.name, status);
      return status;
    });
  const main = of(pod.spec.containers, 'main');
  const init = of(pod.spec.initContainers, 'init').map((status, i) => {
    const kept = withReportedTermination(pod, pod.spec.initContainers![i]!, status, before);
    all.set(status.name, kept);
    return kept;
  });
  const ephemeral = of(pod.spec.ephemeralContainers as Container[] | undefined, 'ephemeral').map(
    (status) => (status.state?.terminated ? undefined : findTerminatedStatus(before, status.name)) ?? status,
  );

  const phase = finalPhase(pod, all, before, context);
  const time = formatTime(context.nowMs);
  const earlier = (before?.conditions ?? pod.status?.conditions ?? []) as Condition[];
  // The sandbox is created concurrently with the volumes and is not reported until they are ready.
  const sandbox = seen.volumesReady || seen.containers.size > 0 ? seen.sandbox : undefined;
  const sandboxReady = sandbox?.running === true && !context.stopped;
  const { verdict } = context;
  const transient = {
    PodResizePending: context.pendingResize,
    PodResizeInProgress: resizeInProgress(pod, seen),
    DisruptionTarget: verdict?.isDisruption && { reason: 'TerminationByKubelet', message: verdict.message },
    [PULLED_CONDITION]: seen.imagePull,
    [SPARE_CONDITION]: seen.spare,
    [FAULT_CONDITION]: context.faults && faultCondition(context.faults),
  };
  const observed = {
    sandboxReady,
    transient,
    restartingAll: mayRestartAll(pod) ? isRestartingAll(pod, seen) : undefined,
  };
  const ips = pod.spec.hostNetwork ? context.hostIPs : (sandbox?.ips ?? []);
  const known = ips.length > 0 ? ips : (before?.podIPs ?? []).map(({ ip }) => ip);
  const generation = pod.metadata.generation;
  return {
    ...(generation ? { observedGeneration: generation } : {}),
    phase,
    conditions: conditionsOf(pod, phase, all, observed, earlier, time) as PodStatus['conditions'],
    ...(verdict && isTerminalPhase(phase) ? { message: verdict.message, reason: verdict.reason } : {}),
    ...(context.hostIPs[0] ? { hostIP: context.hostIPs[0], hostIPs: context.hostIPs.map((ip) => ({ ip })) } : {}),
    ...(known[0] ? { podIP: known[0], podIPs: known.map((ip) => ({ ip })) } : {}),
    startTime: formatTime(context.startedAtMs),
    ...(init.length > 0 ? { initContainerStatuses: init } : {}),
    containerStatuses: main.toSorted(byName),
    ...(ephemeral.length > 0 ? { ephemeralContainerStatuses: ephemeral.toSorted(byName) } : {}),
    qosClass: pod.status?.qosClass ?? qosClassOf(pod),
    ...podResourceStatus(pod, transient.PodResizeInProgress && before?.resources),
  };
}

/** Init container statuses are in spec order; all others are sorted by name. */
const byName = (a: ContainerStatus, b: ContainerStatus): number => (a.name < b.name ? -1 : 1);

/**
 * A completed init container runs again in a new sandbox, but the API rejects a transition out of its terminated state.
 * The reported termination therefore stays until the container terminates again.
 */
function withReportedTermination(
  pod: Pod,
  container: Container,
  status: ContainerStatus,
  before: PodStatus | undefined,
): ContainerStatus {
  const reported = (before?.initContainerStatuses as ContainerStatus[] | undefined)?.find(
    ({ name }) => name === status.name,
  );
  const end = reported?.state?.terminated;
  if (!end || status.state?.terminated || pod.spec.restartPolicy === 'Always' || mayRestartAll(pod)) return status;
  if (restartsAfter(pod, container, 'init', end.exitCode)) return status;
  return { ...status, state: reported.state!, ready: reported.ready };
}

function finalPhase(
  pod: Pod,
  all: ReadonlyMap<string, ContainerStatus>,
  before: PodStatus | undefined,
  context: PodStatusContext,
): Phase {
  if (isTerminalPhase(before?.phase)) return before!.phase as Phase;
  if (context.verdict && context.stopped) return 'Failed';
  const phase = phaseOf(pod, all, context.terminating);
  // Report a terminal phase only once everything has stopped, because controllers take it to mean that nothing runs any
  // more.
  if (isTerminalPhase(phase) && !context.stopped) return hasStarted(pod, all) ? 'Running' : 'Pending';
  return phase;
}

/** Returns the status of a pod that the node has rejected. */
export function rejectedStatus(pod: Pod, verdict: PodVerdict, nowMs: number): PodStatus {
  const generation = pod.metadata.generation;
  return {
    ...(generation ? { observedGeneration: generation } : {}),
    phase: 'Failed',
    message: `Pod was rejected: ${verdict.message}`,
    reason: verdict.reason,
    startTime: formatTime(nowMs),
    qosClass: pod.status?.qosClass ?? qosClassOf(pod),
  };
}
