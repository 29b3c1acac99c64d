/**
 * ReplicationControllers, which are ReplicaSets with an equality-only selector:
 * https://kubernetes.io/docs/concepts/workloads/controllers/replicationcontroller/.
 */
import type { ReplicationController } from '../../../schemas/meta/object.js';
import { shortBatchingDelayMs } from '../batching-delay.js';
import { podsView } from '../pod-view.js';
import { decideReplicas, openRelated, type Related } from './replicas.js';
import type { Workload } from './workload.js';
import { workloadsView } from './workload-view.js';

export const replicationControllerWorkload: Workload<ReplicationController, Related> = {
  name: 'replication-controller',
  owners: workloadsView('replicationcontrollers', 'ReplicationController'),
  selectorOf: ({ spec }) => ({ matchLabels: spec?.selector }),
  pods: podsView,
  batchingDelayMs: shortBatchingDelayMs,
  open: openRelated,
  decide: decideReplicas,
};
