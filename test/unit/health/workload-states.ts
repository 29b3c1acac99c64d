/** States of workloads, and what each means. Every reader must agree with them. */
import type { Rollout, Serving } from '../../../health/assessment.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { ProblemReason } from '../../../schemas/problems/problem.js';

export interface WorkloadState {
  readonly title: string;
  readonly object: KubeObject;
  readonly serving: Serving;
  readonly rollout: Rollout;
  /** In the dashboard's tables. */
  readonly word: string;
  /** The problem of the workload itself. Its pods may have others. */
  readonly problem?: ProblemReason | undefined;
}

const TIME = '2027-01-01T00:00:00Z';

function anObject(kind: string, spec: object, status: object | undefined, metadata: object = {}): KubeObject {
  const identity = { name: 'web', namespace: 'shop', uid: 'u', generation: 2, creationTimestamp: TIME };
  const template = { metadata: {}, spec: { containers: [{ name: 'web', image: 'web' }] } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { ...identity, ...metadata },
    spec: { template, ...spec },
    status,
  } as never;
}

const condition = (type: string, status: string, reason = type) => ({
  conditions: [{ type, status, reason, message: 'a cause', lastTransitionTime: TIME }],
});

/** `existing/updated/ready/available`. */
function counts(text: string) {
  const [replicas, updatedReplicas, readyReplicas, availableReplicas] = text.split('/').map(Number);
  return { observedGeneration: 2, replicas, updatedReplicas, readyReplicas, availableReplicas };
}

const deployment = (text: string, status: object = {}, spec: object = {}, metadata: object = {}) =>
  anObject(
    'Deployment',
    { replicas: 3, progressDeadlineSeconds: 600, ...spec },
    { ...counts(text), ...status },
    metadata,
  );

const statefulSet = (text: string, updateStrategy: object = {}, status: object = {}) =>
  anObject('StatefulSet', { replicas: 3, updateStrategy }, { ...counts(text), ...status });

function daemonSet(text: string, status: object = {}): KubeObject {
  const [existing, updated, ready, available] = text.split('/').map(Number);
  const reported = {
    observedGeneration: 2,
    desiredNumberScheduled: 3,
    currentNumberScheduled: existing,
    updatedNumberScheduled: updated,
    numberReady: ready,
    numberAvailable: available,
  };
  return anObject('DaemonSet', {}, { ...reported, ...status });
}

const job = (status: object, spec: object = {}) => anObject('Job', spec, status);

const PAST_DEADLINE = condition('Progressing', 'False', 'ProgressDeadlineExceeded');
const REJECTED = condition('ReplicaFailure', 'True', 'FailedCreate');
const UNOBSERVED = { observedGeneration: 1 };
const RAN_ONCE = { 'stack.troupe.dev/stopped-replicas': '3' };
const STOPPED = { ...RAN_ONCE, 'stack.troupe.dev/stopped-by-user': 'true' };
const NONE_WANTED = { replicas: 0 };
const propagated = (reason: string) => condition('Propagated', 'False', reason);
const partition = (at: number) => ({ rollingUpdate: { partition: at } });

type Row = readonly [string, KubeObject, Serving, Rollout, string, ProblemReason?];

// biome-ignore format: one state per line
const rows: readonly Row[] = [
  ['a Deployment that is rolled out', deployment('3/3/3/3'), 'all', 'done', 'Ready'],
  ['a Deployment without a status', anObject('Deployment', { replicas: 3 }, undefined), 'unknown', 'unknown', 'Progressing'],
  ['a Deployment whose change is not observed', deployment('3/3/3/3', UNOBSERVED), 'unknown', 'unknown', 'Progressing'],
  ['a Deployment in a rolling update', deployment('4/1/3/3'), 'all', 'progressing', 'Progressing'],
  ['a Deployment that lacks a pod in its rolling update', deployment('3/2/2/2'), 'some', 'progressing', 'Progressing'],
  ['a Deployment with an old pod left', deployment('4/3/4/4'), 'all', 'progressing', 'Progressing'],
  ['a Deployment that is scaling down', deployment('5/5/5/5'), 'all', 'progressing', 'Progressing'],
  ['a Deployment within minReadySeconds', deployment('3/3/3/0'), 'all', 'progressing', 'Progressing'],
  ['a Deployment with a pod that is not ready', deployment('3/3/2/2'), 'some', 'progressing', 'Degraded'],
  ['a Deployment without a ready pod', deployment('3/3/0/0'), 'none', 'progressing', 'Unavailable'],
  ['a Deployment between the pods of a Recreate', deployment('0/0/0/0'), 'none', 'progressing', 'Unavailable'],
  ['a Deployment past its deadline whose old pods serve', deployment('4/1/3/3', PAST_DEADLINE), 'all', 'failed', 'Stalled', 'RolloutStuck'],
  ['a Deployment past its deadline with a fix that is not observed', deployment('4/1/3/3', { ...PAST_DEADLINE, ...UNOBSERVED }), 'unknown', 'unknown', 'Progressing'],
  ['a Deployment past its deadline that never ran', deployment('3/3/0/0', PAST_DEADLINE), 'none', 'failed', 'Stalled', 'RolloutStuck'],
  ['a Deployment past its deadline that was paused', deployment('4/1/3/3', PAST_DEADLINE, { paused: true }), 'all', 'failed', 'Stalled', 'RolloutStuck'],
  ['a Deployment that is paused halfway', deployment('4/1/4/4', {}, { paused: true }), 'all', 'held', 'Paused'],
  ['a paused Deployment without a ready pod', deployment('3/3/0/0', {}, { paused: true }), 'none', 'progressing', 'Unavailable'],
  ['a Deployment whose pods are all rejected', deployment('0/0/0/0', REJECTED), 'none', 'held', 'CreateFailed', 'CreateFailed'],
  ['a Deployment whose new pods are rejected', deployment('3/0/3/3', REJECTED), 'all', 'held', 'CreateFailed', 'CreateFailed'],
  ['a Deployment that is scaled to zero', deployment('0/0/0/0', {}, NONE_WANTED), 'off', 'done', 'ScaledDown'],
  ['a stopped service', deployment('0/0/0/0', {}, NONE_WANTED, { annotations: STOPPED }), 'off', 'done', 'Stopped'],
  ['a service that is stopping', deployment('2/2/2/2', {}, NONE_WANTED, { annotations: STOPPED }), 'off', 'progressing', 'Stopping'],
  ['a service that has run once', deployment('0/0/0/0', {}, NONE_WANTED, { annotations: RAN_ONCE }), 'off', 'done', 'Complete'],
  ['a Deployment that is being deleted', deployment('3/3/3/3', {}, {}, { deletionTimestamp: TIME }), 'all', 'progressing', 'Terminating'],
  ['a Deployment that no Placement selects', deployment('0/0/0/0', { ...propagated('NoPlacement'), ...UNOBSERVED }), 'unknown', 'failed', 'NotPropagated', 'PlacementFailing'],
  ['a Deployment that a member rejects', deployment('3/3/3/3', propagated('ApplyFailed')), 'all', 'failed', 'NotPropagated', 'PlacementFailing'],
  ['a Deployment whose staged rollout has halted', deployment('3/1/3/3', propagated('RolloutHalted')), 'all', 'failed', 'NotPropagated', 'RolloutHalted'],
  ['a Deployment with a copy in a silent member', deployment('3/3/3/3', condition('ReplicasAvailable', 'Unknown')), 'unknown', 'done', 'Unknown'],
  ['a Deployment that is down in its members', deployment('3/3/0/0', condition('ReplicasAvailable', 'False', 'NoneAvailable')), 'none', 'progressing', 'Unavailable', 'WorkloadDown'],
  ['a Deployment with a copy in an offline site', deployment('3/3/3/3', propagated('ClustersUnreachable')), 'all', 'done', 'Ready'],
  ['a StatefulSet that is rolled out', statefulSet('3/3/3/3'), 'all', 'done', 'Ready'],
  ['a StatefulSet whose change is not observed', statefulSet('3/3/3/3', {}, UNOBSERVED), 'unknown', 'unknown', 'Progressing'],
  ['a StatefulSet whose first pod does not start', statefulSet('1/1/0/0'), 'none', 'progressing', 'Unavailable'],
  ['a StatefulSet within minReadySeconds', statefulSet('3/3/3/2'), 'all', 'progressing', 'Progressing'],
  ['a StatefulSet that is scaling down', statefulSet('4/4/4/4'), 'all', 'progressing', 'Progressing'],
  ['a StatefulSet at its partition', statefulSet('3/1/3/3', partition(2)), 'all', 'done', 'Ready'],
  ['a StatefulSet before its partition', statefulSet('3/1/3/3', partition(1)), 'all', 'progressing', 'Progressing'],
  ['a StatefulSet that keeps old pods with OnDelete', statefulSet('3/0/3/3', { type: 'OnDelete' }), 'all', 'done', 'Ready'],
  ['a DaemonSet that is rolled out', daemonSet('3/3/3/3'), 'all', 'done', 'Ready'],
  ['a DaemonSet in a rolling update', daemonSet('3/1/2/2'), 'some', 'progressing', 'Progressing'],
  ['a DaemonSet that fails on one node', daemonSet('3/3/2/2'), 'some', 'progressing', 'Degraded'],
  ['a DaemonSet within minReadySeconds', daemonSet('3/3/3/1'), 'all', 'progressing', 'Progressing'],
  ['a DaemonSet without nodes', daemonSet('0/0/0/0', { desiredNumberScheduled: 0 }), 'off', 'done', 'NoNodes'],
  ['a Job without pods', job({}), 'none', 'progressing', 'Starting'],
  ['a Job whose pod is not ready', job({ active: 1, ready: 0 }), 'none', 'progressing', 'Starting'],
  ['a running Job', job({ active: 2, ready: 2 }), 'all', 'done', 'Running'],
  ['a Job that has not started in one member', job({ active: 1, ready: 1, ...condition('ReplicasAvailable', 'False') }), 'some', 'progressing', 'Degraded'],
  ['a suspended Job', job({}, { suspend: true }), 'off', 'done', 'Suspended'],
  ['a complete Job', job({ succeeded: 1, ...condition('Complete', 'True') }), 'off', 'done', 'Complete'],
  ['a failed Job, also as the copy in a site', job({ failed: 1, ...condition('Failed', 'True') }), 'none', 'failed', 'Failed', 'JobFailed'],
];

export const workloadStates: readonly WorkloadState[] = rows.map(
  ([title, object, serving, rollout, word, problem]) => ({
    title,
    object,
    serving,
    rollout,
    word,
    problem,
  }),
);
