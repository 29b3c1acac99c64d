/**
 * The fields common to all API objects, and types for the kinds that Troupe's own code reads. Timestamps are strings,
 * as in the API.
 */
import type {
  IControllerRevision,
  IDaemonSet,
  IDaemonSetSpec,
  IDeployment,
  IReplicaSet,
  IReplicaSetSpec,
  IStatefulSet,
  IStatefulSetSpec,
} from '../api/apps-v1.js';
import type { IHorizontalPodAutoscaler } from '../api/autoscaling-v2.js';
import type { ICronJob, ICronJobSpec, IJob, IJobSpec } from '../api/batch-v1.js';
import type { ILease } from '../api/coordination-v1.js';
import type { IPodDisruptionBudget } from '../api/policy-v1.js';
import type { IPriorityClass } from '../api/scheduling-v1.js';
import type { IStorageClass } from '../api/storage-v1.js';
import type {
  IConfigMap,
  IContainer,
  IContainerStatus,
  IEvent,
  INamespace,
  INode,
  IPersistentVolume,
  IPersistentVolumeClaim,
  IPersistentVolumeClaimSpec,
  IPersistentVolumeSpec,
  IPod,
  IPodSpec,
  IPodStatus,
  IPodTemplateSpec,
  IReplicationController,
  ISecret,
  IService,
  IServiceAccount,
  ITaint,
  IToleration,
  IVolume,
} from '../api/core-v1.js';

export interface OwnerReference {
  apiVersion: string;
  kind: string;
  name: string;
  uid: string;
  controller?: boolean;
  blockOwnerDeletion?: boolean;
}

/** Metadata of a stored object. The fields that the resource actor sets are always present. */
export interface ObjectMeta {
  name: string;
  generateName?: string;
  namespace?: string;
  uid: string;
  resourceVersion: string;
  generation?: number;
  creationTimestamp: string;
  deletionTimestamp?: string;
  deletionGracePeriodSeconds?: number;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  ownerReferences?: OwnerReference[];
  finalizers?: string[];
  [field: string]: unknown;
}

/**
 * Any API object as plain JSON. Treat it as immutable once it is shared: to change it, build a new object that reuses
 * the unchanged parts.
 */
export interface KubeObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
  [field: string]: any;
}

type Stored<T> = Omit<T, 'metadata'> & KubeObject;

export type Pod = Stored<Omit<IPod, 'spec'>> & { spec: PodSpec; status?: PodStatus };
export type PodSpec = IPodSpec;
export type PodStatus = IPodStatus;
export type PodTemplateSpec = IPodTemplateSpec;
export type Container = IContainer;
export type ContainerStatus = IContainerStatus;
export type Volume = IVolume;
export type Toleration = IToleration;
export type Taint = ITaint;
export type Node = Stored<INode>;
export type Namespace = Stored<INamespace>;
export type ConfigMap = Stored<IConfigMap>;
export type Secret = Stored<ISecret>;
export type Service = Stored<IService>;
export type ServiceAccount = Stored<IServiceAccount>;
export type Event = Stored<IEvent>;
export type Lease = Stored<ILease>;
export type Deployment = Stored<IDeployment>;
export type ReplicaSet = Stored<Omit<IReplicaSet, 'spec'>> & { spec: IReplicaSetSpec };
/** `data` is a patch for the owner. Any client can write it, so its contents are not guaranteed. */
export type ControllerRevision = Stored<Omit<IControllerRevision, 'data'>> & {
  data: { spec?: { template?: PodTemplateSpec & { $patch?: string } } };
};
export type DaemonSet = Stored<Omit<IDaemonSet, 'spec'>> & { spec: IDaemonSetSpec };
export type StatefulSet = Stored<Omit<IStatefulSet, 'spec'>> & { spec: IStatefulSetSpec };
export type Job = Stored<Omit<IJob, 'spec'>> & { spec: IJobSpec };
export type CronJob = Stored<Omit<ICronJob, 'spec'>> & { spec: ICronJobSpec };
export type ReplicationController = Stored<IReplicationController>;
export type PriorityClass = Stored<IPriorityClass>;
export type PodDisruptionBudget = Stored<IPodDisruptionBudget>;
export type HorizontalPodAutoscaler = Stored<IHorizontalPodAutoscaler>;
export type PersistentVolume = Stored<Omit<IPersistentVolume, 'spec'>> & { spec: IPersistentVolumeSpec };
export type PersistentVolumeClaim = Stored<Omit<IPersistentVolumeClaim, 'spec'>> & { spec: IPersistentVolumeClaimSpec };
export type StorageClass = Stored<IStorageClass>;

/** The condition shape that nearly all kinds share. */
export interface Condition {
  type: string;
  status: 'True' | 'False' | 'Unknown';
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
  [field: string]: unknown;
}

/** `namespace/name`, or `name` for cluster-scoped objects: the key of an object within its type. */
export type ObjectKey = string;

export function keyOf(namespace: string | undefined, name: string): ObjectKey {
  return namespace ? `${namespace}/${name}` : name;
}

export function keyOfObject(object: { metadata: { namespace?: string; name: string } }): ObjectKey {
  return keyOf(object.metadata.namespace, object.metadata.name);
}

export function splitKey(key: ObjectKey): { namespace: string | undefined; name: string } {
  const slash = key.indexOf('/');
  return slash < 0
    ? { namespace: undefined, name: key }
    : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** An object's identity, owners and finalizers: all that garbage collection and namespace deletion need. */
export interface OwnershipInfo
  extends Pick<ObjectMeta, 'namespace' | 'uid' | 'ownerReferences' | 'finalizers' | 'deletionTimestamp'> {
  readonly key: ObjectKey;
}

export function ownershipInfoOf(key: ObjectKey, metadata: ObjectMeta): OwnershipInfo {
  const { namespace, uid, ownerReferences, finalizers, deletionTimestamp } = metadata;
  return { key, namespace, uid, ownerReferences, finalizers, deletionTimestamp };
}

/** Returns an owner reference that marks `owner` as the controller. */
export function controllerRef(owner: {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Pick<ObjectMeta, 'name' | 'uid'>;
}): OwnerReference {
  return {
    apiVersion: owner.apiVersion,
    kind: owner.kind,
    name: owner.metadata.name,
    uid: owner.metadata.uid,
    controller: true,
    blockOwnerDeletion: true,
  };
}

export function controllerOf(object: { metadata: { ownerReferences?: OwnerReference[] } }): OwnerReference | undefined {
  return object.metadata.ownerReferences?.find((reference) => reference.controller === true);
}
