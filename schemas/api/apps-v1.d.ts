// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';

export interface IControllerRevision {
  apiVersion: 'apps/v1';
  kind: 'ControllerRevision';
  data: unknown;
  metadata?: metaV1.IObjectMeta;
  revision: number;
}

export interface IControllerRevisionList {
  apiVersion: 'apps/v1';
  kind: 'ControllerRevisionList';
  items: IControllerRevision[];
  metadata?: metaV1.IListMeta;
}

export interface IDaemonSet {
  apiVersion: 'apps/v1';
  kind: 'DaemonSet';
  metadata?: metaV1.IObjectMeta;
  spec: IDaemonSetSpec;
  status?: IDaemonSetStatus;
}

export interface IDaemonSetCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IDaemonSetList {
  apiVersion: 'apps/v1';
  kind: 'DaemonSetList';
  items: IDaemonSet[];
  metadata?: metaV1.IListMeta;
}

export interface IDaemonSetSpec {
  minReadySeconds?: number;
  revisionHistoryLimit?: number;
  selector: metaV1.ILabelSelector;
  template: coreV1.IPodTemplateSpec;
  updateStrategy?: IDaemonSetUpdateStrategy;
}

export interface IDaemonSetStatus {
  collisionCount?: number;
  conditions?: IDaemonSetCondition[];
  currentNumberScheduled: number;
  desiredNumberScheduled: number;
  numberAvailable?: number;
  numberMisscheduled: number;
  numberReady: number;
  numberUnavailable?: number;
  observedGeneration?: number;
  updatedNumberScheduled?: number;
}

export interface IDaemonSetUpdateStrategy {
  rollingUpdate?: IRollingUpdateDaemonSet;
  type?: 'OnDelete' | 'RollingUpdate';
}

export interface IDeployment {
  apiVersion: 'apps/v1';
  kind: 'Deployment';
  metadata?: metaV1.IObjectMeta;
  spec: IDeploymentSpec;
  status?: IDeploymentStatus;
}

export interface IDeploymentCondition {
  lastTransitionTime?: string;
  lastUpdateTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IDeploymentList {
  apiVersion: 'apps/v1';
  kind: 'DeploymentList';
  items: IDeployment[];
  metadata?: metaV1.IListMeta;
}

export interface IDeploymentSpec {
  minReadySeconds?: number;
  paused?: boolean;
  progressDeadlineSeconds?: number;
  replicas?: number;
  revisionHistoryLimit?: number;
  selector: metaV1.ILabelSelector;
  strategy?: IDeploymentStrategy;
  template: coreV1.IPodTemplateSpec;
}

export interface IDeploymentStatus {
  availableReplicas?: number;
  collisionCount?: number;
  conditions?: IDeploymentCondition[];
  observedGeneration?: number;
  readyReplicas?: number;
  replicas?: number;
  terminatingReplicas?: number;
  unavailableReplicas?: number;
  updatedReplicas?: number;
}

export interface IDeploymentStrategy {
  rollingUpdate?: IRollingUpdateDeployment;
  type?: 'Recreate' | 'RollingUpdate';
}

export interface IReplicaSet {
  apiVersion: 'apps/v1';
  kind: 'ReplicaSet';
  metadata?: metaV1.IObjectMeta;
  spec: IReplicaSetSpec;
  status?: IReplicaSetStatus;
}

export interface IReplicaSetCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IReplicaSetList {
  apiVersion: 'apps/v1';
  kind: 'ReplicaSetList';
  items: IReplicaSet[];
  metadata?: metaV1.IListMeta;
}

export interface IReplicaSetSpec {
  minReadySeconds?: number;
  replicas?: number;
  selector: metaV1.ILabelSelector;
  template?: coreV1.IPodTemplateSpec;
}

export interface IReplicaSetStatus {
  availableReplicas?: number;
  conditions?: IReplicaSetCondition[];
  fullyLabeledReplicas?: number;
  observedGeneration?: number;
  readyReplicas?: number;
  replicas: number;
  terminatingReplicas?: number;
}

export interface IRollingUpdateDaemonSet {
  maxSurge?: number | string;
  maxUnavailable?: number | string;
}

export interface IRollingUpdateDeployment {
  maxSurge?: number | string;
  maxUnavailable?: number | string;
}

export interface IRollingUpdateStatefulSetStrategy {
  maxUnavailable?: number | string;
  partition?: number;
}

export interface IStatefulSet {
  apiVersion: 'apps/v1';
  kind: 'StatefulSet';
  metadata?: metaV1.IObjectMeta;
  spec: IStatefulSetSpec;
  status?: IStatefulSetStatus;
}

export interface IStatefulSetCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IStatefulSetList {
  apiVersion: 'apps/v1';
  kind: 'StatefulSetList';
  items: IStatefulSet[];
  metadata?: metaV1.IListMeta;
}

export interface IStatefulSetOrdinals {
  start?: number;
}

export interface IStatefulSetPersistentVolumeClaimRetentionPolicy {
  whenDeleted?: string;
  whenScaled?: string;
}

export interface IStatefulSetSpec {
  minReadySeconds?: number;
  ordinals?: IStatefulSetOrdinals;
  persistentVolumeClaimRetentionPolicy?: IStatefulSetPersistentVolumeClaimRetentionPolicy;
  podManagementPolicy?: 'OrderedReady' | 'Parallel';
  replicas?: number;
  revisionHistoryLimit?: number;
  selector: metaV1.ILabelSelector;
  serviceName?: string;
  template: coreV1.IPodTemplateSpec;
  updateStrategy?: IStatefulSetUpdateStrategy;
  volumeClaimTemplates?: coreV1.IPersistentVolumeClaim[];
}

export interface IStatefulSetStatus {
  availableReplicas?: number;
  collisionCount?: number;
  conditions?: IStatefulSetCondition[];
  currentReplicas?: number;
  currentRevision?: string;
  observedGeneration?: number;
  readyReplicas?: number;
  replicas: number;
  updateRevision?: string;
  updatedReplicas?: number;
}

export interface IStatefulSetUpdateStrategy {
  rollingUpdate?: IRollingUpdateStatefulSetStrategy;
  type?: 'OnDelete' | 'Recreate' | 'RollingUpdate';
}
