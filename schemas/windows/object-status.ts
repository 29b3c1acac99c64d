/** Summarizes the state of any object in one word, and judges whether it needs attention. Pure. */
import { activePodFaults } from '../chaos/active-pod-faults.js';
import type { PodFaultAction } from '../chaos/pod-faults-api.js';
import type { Condition, KubeObject, Pod } from '../meta/object.js';
import { isObserved, podCountsOf } from '../workloads/rollout-progress.js';
import { isStopped, STOPPED_REPLICAS } from '../stacks/service-actions.js';

/** Most severe first. `neutral` is for objects that have finished, are switched off or have no status. */
export const HEALTHS = ['error', 'warning', 'progressing', 'ok', 'neutral'] as const;
export type Health = (typeof HEALTHS)[number];

export interface ObjectStatus {
  readonly status: string;
  readonly health: Health;
}

const WORDS: Readonly<Record<Health, string>> = {
  error: 'Failed Error Lost NotReady Unhealthy Degraded Denied FailureTarget',
  warning: 'Unknown Warning Released',
  progressing: 'Pending Progressing Terminating Provisioning Creating',
  ok: 'Running Ready Active Bound Available Healthy Approved,Issued',
  neutral: '',
};
const HEALTH_BY_WORD = new Map(HEALTHS.flatMap((health) => WORDS[health].split(' ').map((word) => [word, health])));
const POD_STARTING = /^(Pending|ContainerCreating|PodInitializing|Terminating|SchedulingGated|Init:\d+\/\d+)$/;
const FAULT_STATUSES: Readonly<Record<PodFaultAction, string>> = {
  isolate: 'Isolated',
  'drop-packets': 'LosingPackets',
  latency: 'Delayed',
  freeze: 'Frozen',
};
/** The conditions that summarize a custom resource, by convention. */
const SUMMARY_CONDITIONS = ['Ready', 'Available', 'Programmed', 'Established', 'Accepted'];
/** A custom resource's status can be any text. */
const STATUS_LENGTH_MAX = 63;

const fromWord = (status: string): ObjectStatus => ({ status, health: HEALTH_BY_WORD.get(status) ?? 'neutral' });

function conditionOf(object: KubeObject, type: string): Condition | undefined {
  const conditions: unknown = object['status']?.conditions;
  return Array.isArray(conditions) ? conditions.find((condition) => condition?.type === type) : undefined;
}

/** A status is computed once for each state of the pod, so a fault counts until the pod's node reports its end. */
function runningPodStatus(pod: KubeObject, status: string): ObjectStatus {
  const [fault] = activePodFaults(pod as Pod, 0);
  if (fault) return { status: FAULT_STATUSES[fault.action], health: 'warning' };
  if (conditionOf(pod, 'Ready')?.status === 'True') return { status, health: 'ok' };
  return { status: 'NotReady', health: 'warning' };
}

function podStatus(pod: KubeObject, status: string): ObjectStatus {
  if (status === 'Running' || status === 'NotReady') return runningPodStatus(pod, status);
  if (status === 'Completed' || status === 'Succeeded') return { status, health: 'neutral' };
  if (status === 'Pending' && conditionOf(pod, 'PodScheduled')?.reason === 'Unschedulable')
    return { status: 'Unschedulable', health: 'warning' };
  return { status, health: POD_STARTING.test(status) ? 'progressing' : 'error' };
}

function nodeStatus(_: KubeObject, status: string): ObjectStatus {
  return { status, health: status === 'Ready' ? 'ok' : status.startsWith('Ready,') ? 'warning' : 'error' };
}

function workloadStatus(workload: KubeObject): ObjectStatus {
  const { spec = {}, status = {}, metadata, kind } = workload;
  const { wanted, ready, updated } = podCountsOf(workload);
  if (metadata.deletionTimestamp) return fromWord('Terminating');
  if (metadata.annotations?.[STOPPED_REPLICAS] && wanted === 0 && isStopped(workload))
    return ready > 0 ? { status: 'Stopping', health: 'progressing' } : fromWord('Stopped');
  if (conditionOf(workload, 'Progressing')?.status === 'False') return { status: 'Stalled', health: 'error' };
  if (spec.paused) return { status: 'Paused', health: 'warning' };
  if (!isObserved(workload)) return fromWord('Progressing');
  if (wanted === 0) return { status: kind === 'DaemonSet' ? 'NoNodes' : 'ScaledDown', health: 'neutral' };
  // With OnDelete or a partition, old pods remain on purpose.
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  const rollsOut = !kind.startsWith('Replica') && type !== 'OnDelete' && !rollingUpdate?.partition;
  if (rollsOut && updated < Math.max(wanted, status.replicas ?? 0)) return fromWord('Progressing');
  if (ready >= wanted) return fromWord('Ready');
  return ready === 0 ? { status: 'Unavailable', health: 'error' } : { status: 'Degraded', health: 'warning' };
}

function genericStatus(object: KubeObject, printed: string): ObjectStatus {
  if (object.metadata.deletionTimestamp) return fromWord('Terminating');
  const word: unknown = printed || object['status']?.phase;
  if (typeof word === 'string' && word !== '' && word.length <= STATUS_LENGTH_MAX) return fromWord(word);
  for (const type of SUMMARY_CONDITIONS) {
    const value = conditionOf(object, type)?.status;
    if (value === 'True') return { status: type, health: 'ok' };
    if (value === 'False') return { status: `Not${type}`, health: 'error' };
    if (value !== undefined) return fromWord('Unknown');
  }
  return fromWord('');
}

const eventStatus = (event: KubeObject): ObjectStatus => fromWord(event['type'] === 'Warning' ? 'Warning' : 'Normal');

const BY_TYPE = new Map<string, (object: KubeObject, printed: string) => ObjectStatus>([
  ['pods', podStatus],
  ['nodes', nodeStatus],
  ['events', eventStatus],
  ['replicationcontrollers', workloadStatus],
  ['replicasets.apps', workloadStatus],
  ['deployments.apps', workloadStatus],
  ['statefulsets.apps', workloadStatus],
  ['daemonsets.apps', workloadStatus],
]);

/** `type` is `pods` or `deployments.apps`. `printed` is the object's cell in the Status column, or empty. */
export function objectStatus(type: string, object: KubeObject, printed: string): ObjectStatus {
  return (BY_TYPE.get(type) ?? genericStatus)(object, printed);
}
