/** Which types and objects of a federated namespace go to members, and which of them are workloads. */
import { scalePathsOf } from '../kinds/custom-scale.js';
import type { KindDefinition } from '../kinds/kind.js';
import type { KubeObject } from '../meta/object.js';
import { CLUSTER_PROFILE_TYPE, MULTICLUSTER_GROUP } from './cluster-profile.js';
import { HUB_ONLY_ANNOTATION, isReleased } from './federated-namespace.js';
import { REPLICAS_PATH, WORK_TYPE } from './work.js';

/** `divisible` workloads have interchangeable replicas. `whole` ones run in one member, except under DuplicateAll. */
export type WorkloadClass = 'divisible' | 'whole' | 'daemon';

const WORKLOADS = new Map<string, WorkloadClass>([
  ['deployments.apps', 'divisible'],
  ['replicasets.apps', 'divisible'],
  ['replicationcontrollers', 'divisible'],
  ['daemonsets.apps', 'daemon'],
  ['statefulsets.apps', 'whole'],
  ['jobs.batch', 'whole'],
  ['cronjobs.batch', 'whole'],
]);

/** Only for built-in types. */
export const workloadClassOf = (type: string): WorkloadClass | undefined => WORKLOADS.get(type);

/** A custom resource is a workload if it has a scale subresource, and its CRD names its pod template. */
export const workloadClassOfKind = (kind: KindDefinition): WorkloadClass | undefined =>
  scalePathsOf(kind)?.podTemplatePath ? 'divisible' : WORKLOADS.get(kind.type);

export const replicasPathOf = (kind: KindDefinition): string => scalePathsOf(kind)?.specReplicasPath ?? REPLICAS_PATH;

/** Each cluster has its own objects of these types. */
const LOCAL_TYPES = [
  'pods',
  'events',
  'nodes',
  'leases.coordination.k8s.io',
  'controllerrevisions.apps',
  'podcertificaterequests.certificates.k8s.io',
  `serviceimports.${MULTICLUSTER_GROUP}`,
  CLUSTER_PROFILE_TYPE,
  WORK_TYPE,
];

export const isPropagatedType = (type: string): boolean => !LOCAL_TYPES.includes(type) && !type.endsWith('.troupe.dev');

/** Helm's release records, and the hub's own credentials. */
const LOCAL_SECRET_TYPES = ['helm.sh/release.v1', 'kubernetes.io/service-account-token'];

/** False for objects that a controller or Helm generates at the hub, and for those that are released or being deleted. */
export function isPropagatedObject(type: string, object: KubeObject): boolean {
  const { name, labels, annotations, ownerReferences, deletionTimestamp } = object.metadata;
  if (deletionTimestamp || isReleased(object.metadata)) return false;
  // A misspelled value must not send an object away.
  const hubOnly = annotations?.[HUB_ONLY_ANNOTATION];
  if (hubOnly !== undefined && hubOnly !== 'false') return false;
  // No CronJob runs at the hub, so its Job there is a user's: `kubectl create job --from`.
  const isGenerated = ownerReferences?.some(({ controller, kind }) => controller && kind !== 'CronJob');
  // The hub's ReplicaSets inherit their Deployment's annotations.
  if (isGenerated && (hubOnly === undefined || type === 'replicasets.apps')) return false;
  switch (type) {
    case 'secrets':
      return !LOCAL_SECRET_TYPES.includes(object['type']);
    case 'configmaps':
      return name !== 'kube-root-ca.crt' && labels?.['owner'] !== 'helm';
    case 'serviceaccounts':
      return name !== 'default' || isCustomized(object);
    default:
      return true;
  }
}

const isCustomized = (account: KubeObject): boolean =>
  (account['imagePullSecrets'] ?? account['automountServiceAccountToken'] ?? account.metadata.annotations) !==
  undefined;
