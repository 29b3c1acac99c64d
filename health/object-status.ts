/** The word and the tone with which tables show the state of any object. Pure. */
import { activePodFaults } from '../schemas/chaos/active-pod-faults.js';
import type { PodFaultAction } from '../schemas/chaos/pod-faults-api.js';
import type { Condition, KubeObject, Pod } from '../schemas/meta/object.js';
import { type Health, HEALTHS, type ObjectStatus } from '../schemas/windows/row-health.js';
import { assess } from './assess.js';
import { type Assessment, type Verdict, verdictOf } from './assessment.js';
import { assessPod } from './pod-health.js';

const WORDS: Readonly<Record<Health, string>> = {
  error: 'Failed Error Lost NotReady Unhealthy Degraded Denied FailureTarget',
  warning: 'Unknown Warning Released',
  progressing: 'Pending Progressing Terminating Provisioning Creating',
  ok: 'Running Ready Active Bound Available Healthy Approved,Issued',
  neutral: '',
};
const HEALTH_BY_WORD = new Map(HEALTHS.flatMap((health) => WORDS[health].split(' ').map((word) => [word, health])));
const HEALTH_BY_VERDICT: Readonly<Record<Verdict, Health>> = {
  failing: 'error',
  unknown: 'warning',
  degraded: 'warning',
  held: 'warning',
  progressing: 'progressing',
  healthy: 'ok',
  off: 'neutral',
};
/** The reasons of workloads and Jobs that are not shown as they are. */
const WORDS_BY_REASON = new Map([
  ['DeadlineExceeded', 'Stalled'],
  ['MemberUnreachable', 'Unknown'],
  ['PartlyStarted', 'Degraded'],
  ['Completed', 'Complete'],
]);
const ROLLOUT_STEPS: readonly string[] = ['Updating', 'OldPodsRemain', 'AwaitingAvailability'];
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
function podStatus(pod: KubeObject, printed: string): ObjectStatus {
  const assessment = assessPod(pod as Pod);
  const { reason } = assessment;
  const [fault] = reason === 'Ready' || reason === 'NotReady' ? activePodFaults(pod as Pod, 0) : [];
  if (fault) return { status: FAULT_STATUSES[fault.action], health: 'warning' };
  // Both are normal for a while, and the list of problems knows for how long.
  if (reason === 'NotReady' || reason === 'Unschedulable') return { status: reason, health: 'warning' };
  return { status: printed, health: HEALTH_BY_VERDICT[verdictOf(assessment)] };
}

function nodeStatus(_: KubeObject, status: string): ObjectStatus {
  return { status, health: status === 'Ready' ? 'ok' : status.startsWith('Ready,') ? 'warning' : 'error' };
}

/** For the assessment of a workload or a Job, or the combination of several. */
export function statusOfAssessment(assessment: Assessment): ObjectStatus {
  const { reason } = assessment;
  // Every change of a workload is unobserved for a moment.
  if (reason === 'NotObserved') return fromWord('Progressing');
  if (reason === 'Terminating') return fromWord(reason);
  if (reason === 'PartlyStopped') return { status: reason, health: 'neutral' };
  const verdict = verdictOf(assessment);
  const status = ROLLOUT_STEPS.includes(reason) ? wordDuringRollout(verdict) : WORDS_BY_REASON.get(reason);
  return { status: status ?? reason, health: HEALTH_BY_VERDICT[verdict] };
}

function wordDuringRollout(verdict: Verdict): string {
  if (verdict === 'failing') return 'Unavailable';
  return verdict === 'degraded' ? 'Degraded' : 'Progressing';
}

/** For the kinds of `assess`. A paused Deployment that is healthy would ignore its next change, so it needs attention. */
export function workloadStatus(workload: KubeObject): ObjectStatus {
  const status = statusOfAssessment(assess(workload));
  return workload['spec']?.paused && status.health !== 'error' ? { status: 'Paused', health: 'warning' } : status;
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
