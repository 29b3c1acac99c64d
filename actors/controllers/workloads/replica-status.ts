/** Computes the status of a ReplicaSet or ReplicationController from its pods. Pure. */
import { conditionOf, removeCondition, setCondition } from '../../../schemas/meta/conditions.js';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { ReplicaSet, ReplicationController } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { isActive, isAvailable, isTerminating } from '../pod-view.js';
import type { Failure, WorkloadObservation } from './workload.js';

const FAILURE = 'ReplicaFailure';

export type ReplicaOwner = ReplicaSet | ReplicationController;

export function replicaStatus({ owner, pods, nowMs }: WorkloadObservation<ReplicaOwner>, failure: Failure | undefined) {
  const { template, minReadySeconds = 0 } = owner.spec ?? {};
  const conditions = conditionsOf(owner, failure, nowMs);
  let [replicas, ready, available, labeled, terminating] = [0, 0, 0, 0, 0];
  // Count in a single pass, because a large owner is reconciled in every turn in which one of its pods changes.
  for (const pod of pods) {
    if (isTerminating(pod)) terminating++;
    if (!isActive(pod)) continue;
    replicas++;
    if (pod.ready) ready++;
    if (isAvailable(pod, minReadySeconds, nowMs)) available++;
    if (containsLabels(template?.metadata?.labels, pod.labels)) labeled++;
  }
  return {
    ...countIfNonZero('availableReplicas', available),
    ...(conditions.length > 0 && { conditions: [...conditions] }),
    ...countIfNonZero('fullyLabeledReplicas', labeled),
    ...countIfNonZero('observedGeneration', owner.metadata.generation ?? 0),
    ...countIfNonZero('readyReplicas', ready),
    replicas,
    ...(owner.kind === 'ReplicaSet' && { terminatingReplicas: terminating }),
  };
}

/** Kubernetes omits some counts where they are 0. */
export const countIfNonZero = (field: string, count: number) => (count > 0 ? { [field]: count } : {});

/** Keeps the first ReplicaFailure condition until a reconcile succeeds. */
function conditionsOf({ status }: ReplicaOwner, failure: Failure | undefined, nowMs: number) {
  const old = status?.conditions ?? [];
  if (!failure) return removeCondition(old, FAILURE);
  if (conditionOf(old, FAILURE)) return old;
  return setCondition(old, { type: FAILURE, status: 'True', ...failure }, formatTime(nowMs));
}
