/** Computes a StatefulSet's status. Pure. */
import type { StatefulSet } from '../../../../schemas/meta/object.js';
import { isAvailable } from '../../pod-view.js';
import { countIfNonZero } from '../replica-status.js';
import { isRunning, type StatefulObservation, type Versions } from './stateful-members.js';
import { revisionOf } from './stateful-pod.js';

/** Terminating pods count as replicas, and as ready while they are, but not towards any revision. */
export function statefulStatus(
  seen: StatefulObservation,
  { current, update, history }: Versions,
): StatefulSet['status'] {
  const { owner, pods, nowMs } = seen;
  const { replicas = 1, minReadySeconds = 0 } = owner.spec;
  const ready = pods.filter(isRunning);
  const available = ready.filter((pod) => isAvailable(pod, minReadySeconds, nowMs)).length;
  const countOf = (revision: string) => pods.filter((pod) => !pod.terminating && revisionOf(pod) === revision).length;
  const updated = countOf(update.name);
  const isDone = [pods.length, updated, available].every((count) => count === replicas);
  const currentRevision = isDone ? update.name : current.name;
  return {
    availableReplicas: available,
    collisionCount: history.collisionCount ?? 0,
    ...(owner.status?.conditions && { conditions: owner.status.conditions }),
    ...countIfNonZero('currentReplicas', countOf(currentRevision)),
    currentRevision,
    ...countIfNonZero('observedGeneration', owner.metadata.generation ?? 0),
    ...countIfNonZero('readyReplicas', ready.length),
    replicas: pods.length,
    updateRevision: update.name,
    ...countIfNonZero('updatedReplicas', updated),
  };
}
