/** Which types and objects of a federated namespace go to members, and which of them are workloads. */
import type { KubeObject } from '../meta/object.js';
import { CLUSTER_PROFILE_TYPE, MULTICLUSTER_GROUP } from './cluster-profile.js';
import { HUB_ONLY_ANNOTATION } from './federated-namespace.js';
import { WORK_TYPE } from './work.js';

/** `divisible` workloads have interchangeable replicas. `whole` ones must never run in two members. */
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

export const workloadClassOf = (type: string): WorkloadClass | undefined => WORKLOADS.get(type);

/** Each cluster has its own objects of these types. */
const LOCAL_TYPES = [
  'pods',
  'events',
  'nodes',
  'leases.coordination.k8s.io',
  'controllerrevisions.apps',
  `serviceimports.${MULTICLUSTER_GROUP}`,
  CLUSTER_PROFILE_TYPE,
  WORK_TYPE,
];

export const isPropagatedType = (type: string): boolean => !LOCAL_TYPES.includes(type) && !type.endsWith('.troupe.dev');

/** Helm's release records, and the hub's own credentials. */
const LOCAL_SECRET_TYPES = ['helm.sh/release.v1', 'kubernetes.io/service-account-token'];

/** False for objects that a controller or Helm generates at the hub, and for those that are being deleted. */
export function isPropagatedObject(type: string, object: KubeObject): boolean {
  const { name, labels, annotations, ownerReferences, deletionTimestamp } = object.metadata;
  if (deletionTimestamp || ownerReferences?.some(({ controller }) => controller)) return false;
  if (annotations?.[HUB_ONLY_ANNOTATION] === 'true') return false;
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
