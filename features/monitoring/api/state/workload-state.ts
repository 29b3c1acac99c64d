/** The `kube_*` series of workloads, autoscalers and disruption budgets. Pure. */
import type { KubeObject } from '../../../../schemas/meta/object.js';
import {
  type Condition,
  conditionSamples,
  created,
  ownerSamples,
  type Sample,
  secondsOf,
  type StateKind,
  stateKind,
  statusSamples,
} from './state-family.js';

type Fields = Readonly<Record<string, unknown>>;
type Workload = KubeObject & {
  readonly spec?: Fields;
  readonly status?: Fields & { readonly conditions?: readonly Condition[] };
};
type Row = readonly [string, string, (object: Workload) => number | readonly Sample[] | undefined];

/** The API omits numbers that are zero and flags that are false. */
const field = (name: string, part: 'spec' | 'status', key: string): Row => [
  name,
  `The value of ${part}.${key}.`,
  (object) => Number(object[part]?.[key] ?? 0),
];
const spec = (name: string, key: string): Row => field(name, 'spec', key);
const status = (name: string, key: string): Row => field(`status_${name}`, 'status', key);
const time = (name: string, key: string): Row => [
  `status_${name}`,
  `The value of status.${key}, in Unix seconds.`,
  (object) => secondsOf(object.status?.[key] as string | undefined),
];
const revision = (name: string, key: string): Row => [
  `status_${name}`,
  `The value of status.${key}, as a label. Always 1.`,
  (object) => [[1, { revision: (object.status?.[key] as string | undefined) ?? '' }]],
];

const generations: readonly Row[] = [
  ['created', 'Creation time, in Unix seconds.', created],
  ['metadata_generation', 'The generation of the desired state.', ({ metadata }) => metadata.generation ?? 0],
  status('observed_generation', 'observedGeneration'),
];
const conditions: Row = [
  'status_condition',
  'The conditions.',
  (object) => conditionSamples(object.status?.conditions),
];
const owner: Row = ['owner', "The object's owners. Always 1.", ownerSamples];

const kind = (type: string, name: string, rows: readonly Row[], nameLabel = name): StateKind =>
  stateKind<Workload>({ type, prefix: `kube_${name}`, nameLabel }, rows);

export const workloadStates: readonly StateKind[] = [
  kind('deployments.apps', 'deployment', [
    ...generations,
    conditions,
    spec('spec_replicas', 'replicas'),
    spec('spec_paused', 'paused'),
    status('replicas', 'replicas'),
    status('replicas_ready', 'readyReplicas'),
    status('replicas_available', 'availableReplicas'),
    status('replicas_unavailable', 'unavailableReplicas'),
    status('replicas_updated', 'updatedReplicas'),
  ]),
  kind('replicasets.apps', 'replicaset', [
    owner,
    spec('spec_replicas', 'replicas'),
    status('replicas', 'replicas'),
    status('ready_replicas', 'readyReplicas'),
  ]),
  kind('statefulsets.apps', 'statefulset', [
    ...generations,
    spec('replicas', 'replicas'),
    status('replicas', 'replicas'),
    status('replicas_ready', 'readyReplicas'),
    status('replicas_available', 'availableReplicas'),
    status('replicas_current', 'currentReplicas'),
    status('replicas_updated', 'updatedReplicas'),
    revision('current_revision', 'currentRevision'),
    revision('update_revision', 'updateRevision'),
  ]),
  kind('daemonsets.apps', 'daemonset', [
    ...generations,
    status('current_number_scheduled', 'currentNumberScheduled'),
    status('desired_number_scheduled', 'desiredNumberScheduled'),
    status('updated_number_scheduled', 'updatedNumberScheduled'),
    status('number_available', 'numberAvailable'),
    status('number_unavailable', 'numberUnavailable'),
    status('number_misscheduled', 'numberMisscheduled'),
    status('number_ready', 'numberReady'),
  ]),
  kind(
    'jobs.batch',
    'job',
    [
      owner,
      ['complete', 'Whether the job has completed.', (job) => statusSamples(job.status?.conditions, 'Complete')],
      ['failed', 'Whether the job has failed.', (job) => statusSamples(job.status?.conditions, 'Failed')],
      status('active', 'active'),
      status('succeeded', 'succeeded'),
      status('failed', 'failed'),
      time('start_time', 'startTime'),
      time('completion_time', 'completionTime'),
    ],
    'job_name',
  ),
  kind('cronjobs.batch', 'cronjob', [
    spec('spec_suspend', 'suspend'),
    time('last_schedule_time', 'lastScheduleTime'),
    time('last_successful_time', 'lastSuccessfulTime'),
  ]),
  kind('horizontalpodautoscalers.autoscaling', 'horizontalpodautoscaler', [
    conditions,
    spec('spec_min_replicas', 'minReplicas'),
    spec('spec_max_replicas', 'maxReplicas'),
    status('current_replicas', 'currentReplicas'),
    status('desired_replicas', 'desiredReplicas'),
  ]),
  kind('poddisruptionbudgets.policy', 'poddisruptionbudget', [
    status('current_healthy', 'currentHealthy'),
    status('desired_healthy', 'desiredHealthy'),
    status('expected_pods', 'expectedPods'),
    status('pod_disruptions_allowed', 'disruptionsAllowed'),
  ]),
];
