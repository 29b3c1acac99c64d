/** Which pods a drain evicts, and what is lost with them. Pure. */
import { controllerOf, type Pod } from '../meta/object.js';

export const hasFinished = ({ status }: Pod): boolean => status?.phase === 'Succeeded' || status?.phase === 'Failed';

/** DaemonSets ignore a cordon, and the API server does not control static pods. */
export const staysOnNode = (pod: Pod): boolean =>
  pod.metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined ||
  (controllerOf(pod)?.kind === 'DaemonSet' && !hasFinished(pod));

/** Nothing would recreate the pod. */
export const isUnmanaged = (pod: Pod): boolean => !controllerOf(pod) && !hasFinished(pod);

/** The pod has volumes that are deleted with it. */
export const hasLocalData = (pod: Pod): boolean =>
  !hasFinished(pod) && pod.spec.volumes?.some(({ emptyDir, ephemeral }) => emptyDir ?? ephemeral) === true;

/** The API responds with 409 if another pod has taken the name, as a StatefulSet's does on another node. */
export const evictionOf = ({ metadata: { name, namespace, uid } }: Pod): object => ({
  apiVersion: 'policy/v1',
  kind: 'Eviction',
  metadata: { name, namespace },
  deleteOptions: { preconditions: { uid } },
});
