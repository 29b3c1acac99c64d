// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';

export interface ICSIDriver {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'CSIDriver';
  metadata?: metaV1.IObjectMeta;
  spec: ICSIDriverSpec;
}

export interface ICSIDriverList {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'CSIDriverList';
  items: ICSIDriver[];
  metadata?: metaV1.IListMeta;
}

export interface ICSIDriverSpec {
  attachRequired?: boolean;
  fsGroupPolicy?: string;
  nodeAllocatableUpdatePeriodSeconds?: number;
  podInfoOnMount?: boolean;
  preventPodSchedulingIfMissing?: boolean;
  requiresRepublish?: boolean;
  seLinuxMount?: boolean;
  serviceAccountTokenInSecrets?: boolean;
  storageCapacity?: boolean;
  tokenRequests?: ITokenRequest[];
  volumeLifecycleModes?: string[];
}

export interface ICSINode {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'CSINode';
  metadata?: metaV1.IObjectMeta;
  spec: ICSINodeSpec;
  status?: ICSINodeStatus;
}

export interface ICSINodeDriver {
  allocatable?: IVolumeNodeResources;
  name: string;
  nodeID: string;
  topologyKeys?: string[];
}

export interface ICSINodeList {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'CSINodeList';
  items: ICSINode[];
  metadata?: metaV1.IListMeta;
}

export interface ICSINodeSpec {
  drivers: ICSINodeDriver[];
}

export interface ICSINodeStatus {
  storageHealth?: IStorageHealth[];
}

export interface ICSIStorageCapacity {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'CSIStorageCapacity';
  capacity?: number | string;
  maximumVolumeSize?: number | string;
  metadata?: metaV1.IObjectMeta;
  nodeTopology?: metaV1.ILabelSelector;
  storageClassName: string;
}

export interface ICSIStorageCapacityList {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'CSIStorageCapacityList';
  items: ICSIStorageCapacity[];
  metadata?: metaV1.IListMeta;
}

export interface IStorageClass {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'StorageClass';
  allowVolumeExpansion?: boolean;
  allowedTopologies?: coreV1.ITopologySelectorTerm[];
  metadata?: metaV1.IObjectMeta;
  mountOptions?: string[];
  parameters?: { [key: string]: string };
  provisioner: string;
  reclaimPolicy?: 'Delete' | 'Recycle' | 'Retain';
  volumeBindingMode?: 'Immediate' | 'WaitForFirstConsumer';
}

export interface IStorageClassList {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'StorageClassList';
  items: IStorageClass[];
  metadata?: metaV1.IListMeta;
}

export interface IStorageHealth {
  healthConditions?: IStorageHealthCondition[];
  name: string;
}

export interface IStorageHealthCondition {
  accessMode?: 'ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod';
  lastTransitionTime?: string;
  message?: string;
  reason: string;
  status: 'StorageDegraded' | 'StorageUnreachable';
  volumeMode?: 'Block' | 'Filesystem';
}

export interface ITokenRequest {
  audience: string;
  expirationSeconds?: number;
}

export interface IVolumeAttachment {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'VolumeAttachment';
  metadata?: metaV1.IObjectMeta;
  spec: IVolumeAttachmentSpec;
  status?: IVolumeAttachmentStatus;
}

export interface IVolumeAttachmentList {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'VolumeAttachmentList';
  items: IVolumeAttachment[];
  metadata?: metaV1.IListMeta;
}

export interface IVolumeAttachmentSource {
  inlineVolumeSpec?: coreV1.IPersistentVolumeSpec;
  persistentVolumeName?: string;
}

export interface IVolumeAttachmentSpec {
  attacher: string;
  nodeName: string;
  source: IVolumeAttachmentSource;
}

export interface IVolumeAttachmentStatus {
  attachError?: IVolumeError;
  attached: boolean;
  attachmentMetadata?: { [key: string]: string };
  detachError?: IVolumeError;
}

export interface IVolumeAttributesClass {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'VolumeAttributesClass';
  driverName: string;
  metadata?: metaV1.IObjectMeta;
  parameters?: { [key: string]: string };
}

export interface IVolumeAttributesClassList {
  apiVersion: 'storage.k8s.io/v1';
  kind: 'VolumeAttributesClassList';
  items: IVolumeAttributesClass[];
  metadata?: metaV1.IListMeta;
}

export interface IVolumeError {
  errorCode?: number;
  message?: string;
  time?: string;
}

export interface IVolumeNodeResources {
  count?: number;
}
