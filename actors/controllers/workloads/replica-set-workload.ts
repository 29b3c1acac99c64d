/** ReplicaSets: https://kubernetes.io/docs/concepts/workloads/controllers/replicaset/. */
import type { ReplicaSet } from '../../../schemas/meta/object.js';
import { shortBatchingDelayMs } from '../batching-delay.js';
import { podsView } from '../pod-view.js';
import { decideReplicas, openRelated, type Related } from './replicas.js';
import type { Workload } from './workload.js';
import { workloadsView } from './workload-view.js';

export const replicaSetsView = workloadsView<ReplicaSet>('replicasets.apps', 'ReplicaSet');

export const replicaSetWorkload: Workload<ReplicaSet, Related> = {
  name: 'replicaset-controller',
  owners: replicaSetsView,
  pods: podsView,
  batchingDelayMs: shortBatchingDelayMs,
  open: openRelated,
  decide: decideReplicas,
};
