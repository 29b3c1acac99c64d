/** The columns of `kubectl get pods`, computed exactly as Kubernetes' printer does. */
import type { IContainerState, IContainerStateTerminated, IContainerStatus } from '../../api/core-v1.js';
import { ageOf, durationSince } from '../../meta/human-duration.js';
import { isTerminalPhase } from '../../meta/pod-phase.js';
import { parseTime } from '../../meta/time.js';
import { AGE_COLUMN, column, NAME_COLUMN, wideColumn } from '../define-kind.js';
import type { Input, PodInput } from '../input.js';
import type { Cell, Column } from '../kind.js';

export const podColumns: readonly Column[] = [
  NAME_COLUMN,
  column('Ready', 'Ready containers out of all containers, including sidecars.'),
  column('Status', 'The aggregate status of the containers in this pod.'),
  column('Restarts', 'Number of container restarts, and the time since the last one.'),
  AGE_COLUMN,
  wideColumn('IP', 'Address of this pod; empty until it has one.'),
  wideColumn('Node', 'Node that this pod is bound to.'),
  wideColumn('Nominated Node', 'Node on which this pod will run once the pods that it preempts have terminated.'),
  wideColumn('Readiness Gates', 'Satisfied readiness gates out of all readiness gates.'),
];

/** Accumulated while iterating over the container statuses. */
interface Tally {
  reason: string;
  ready: number;
  restarts: number;
  /** The time of the last restart in milliseconds; 0 if there was none. */
  restartedAt: number;
}

function noteRestart(tally: Tally, status: Input<IContainerStatus>): void {
  tally.restarts += status.restartCount ?? 0;
  const finishedAt = status.lastState?.terminated?.finishedAt;
  if (finishedAt) tally.restartedAt = Math.max(tally.restartedAt, parseTime(finishedAt) || 0);
}

function terminationReason({ reason, signal, exitCode = 0 }: Input<IContainerStateTerminated>): string {
  return reason || (signal ? `Signal:${signal}` : `ExitCode:${exitCode}`);
}

/** Returns the status text for an init container that has not completed. */
function initReason(state: Input<IContainerState> | undefined, index: number, total: number): string {
  if (state?.terminated) return `Init:${terminationReason(state.terminated)}`;
  const waiting = state?.waiting?.reason;
  if (waiting && waiting !== 'PodInitializing') return `Init:${waiting}`;
  return `Init:${index}/${total}`;
}

/** Walks the init containers. Returns whether the pod is still initializing, and the sidecars' restarts. */
function tallyInit(tally: Tally, pod: PodInput): { initializing: boolean; sidecars: Tally } {
  const specs = pod.spec.initContainers ?? [];
  const statuses = pod.status?.initContainerStatuses ?? [];
  const sidecars: Tally = { reason: '', ready: 0, restarts: 0, restartedAt: 0 };
  for (let i = 0; i < statuses.length; i++) {
    const status = statuses[i]!;
    const isSidecar = specs.some(({ name, restartPolicy }) => name === status.name && restartPolicy === 'Always');
    noteRestart(tally, status);
    if (isSidecar) noteRestart(sidecars, status);
    if (status.state?.terminated?.exitCode === 0) continue;
    if (isSidecar && status.started) {
      if (status.ready) tally.ready++;
      continue;
    }
    tally.reason = initReason(status.state, i, specs.length);
    return { initializing: true, sidecars };
  }
  return { initializing: false, sidecars };
}

const hasCondition = (pod: PodInput, wanted: string) =>
  (pod.status?.conditions ?? []).some(({ type, status }) => type === wanted && status === 'True');

function tallyMain(tally: Tally, pod: PodInput): void {
  const statuses = pod.status?.containerStatuses ?? [];
  let running = false;
  for (const status of statuses.toReversed()) {
    const { state } = status;
    noteRestart(tally, status);
    if (state?.waiting?.reason) tally.reason = state.waiting.reason;
    else if (state?.terminated) tally.reason = terminationReason(state.terminated);
    else if (status.ready && state?.running) {
      running = true;
      tally.ready++;
    }
  }
  if (tally.reason === 'Completed' && running) tally.reason = hasCondition(pod, 'Ready') ? 'Running' : 'NotReady';
}

function initialReason({ status = {} }: PodInput): string {
  const gated = status.conditions?.some(({ type, reason }) => type === 'PodScheduled' && reason === 'SchedulingGated');
  return gated ? 'SchedulingGated' : status.reason || status.phase || '';
}

function finalReason(pod: PodInput, reason: string): string {
  if (!pod.metadata.deletionTimestamp) return reason;
  if (pod.status?.reason === 'NodeLost') return 'Unknown';
  return isTerminalPhase(pod.status?.phase) ? reason : 'Terminating';
}

function tallyOf(pod: PodInput): Tally {
  const tally: Tally = { reason: initialReason(pod), ready: 0, restarts: 0, restartedAt: 0 };
  const { initializing, sidecars } = tallyInit(tally, pod);
  if (initializing && !hasCondition(pod, 'Initialized')) return tally;
  tally.restarts = sidecars.restarts;
  tally.restartedAt = sidecars.restartedAt;
  tallyMain(tally, pod);
  return tally;
}

function gatesText(pod: PodInput): string {
  const gates = pod.spec.readinessGates ?? [];
  if (gates.length === 0) return '<none>';
  const met = gates.filter(({ conditionType = '' }) => hasCondition(pod, conditionType));
  return `${met.length}/${gates.length}`;
}

export function podCells(pod: PodInput, nowMs: number): Cell[] {
  const { spec, status = {}, metadata } = pod;
  const tally = tallyOf(pod);
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always').length;
  const { restarts, restartedAt } = tally;
  const since = restarts > 0 && restartedAt > 0 ? ` (${durationSince(restartedAt, nowMs)} ago)` : '';
  return [
    metadata.name,
    `${tally.ready}/${(spec.containers?.length ?? 0) + sidecars}`,
    finalReason(pod, tally.reason),
    `${restarts}${since}`,
    ageOf(metadata.creationTimestamp, nowMs),
    status.podIPs?.[0]?.ip || status.podIP || '<none>',
    spec.nodeName || '<none>',
    status.nominatedNodeName || '<none>',
    gatesText(pod),
  ];
}
