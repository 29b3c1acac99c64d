// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.

export interface IAPIGroup {
  apiVersion?: string;
  kind?: string;
  name: string;
  preferredVersion?: IGroupVersionForDiscovery;
  serverAddressByClientCIDRs?: IServerAddressByClientCIDR[];
  versions: IGroupVersionForDiscovery[];
}

export interface IAPIGroupList {
  apiVersion?: string;
  groups: IAPIGroup[];
  kind?: string;
}

export interface IAPIResource {
  categories?: string[];
  group?: string;
  kind: string;
  name: string;
  namespaced: boolean;
  shortNames?: string[];
  singularName: string;
  storageVersionHash?: string;
  verbs: string[];
  version?: string;
}

export interface IAPIResourceList {
  apiVersion?: string;
  groupVersion: string;
  kind?: string;
  resources: IAPIResource[];
}

export interface IAPIVersions {
  apiVersion?: string;
  kind?: string;
  serverAddressByClientCIDRs: IServerAddressByClientCIDR[];
  versions: string[];
}

export interface ICondition {
  lastTransitionTime: string;
  message: string;
  observedGeneration?: number;
  reason: string;
  status: string;
  type: string;
}

export interface IDeleteOptions {
  apiVersion?: string;
  dryRun?: string[];
  gracePeriodSeconds?: number;
  ignoreStoreReadErrorWithClusterBreakingPotential?: boolean;
  kind?: string;
  orphanDependents?: boolean;
  preconditions?: IPreconditions;
  propagationPolicy?: string;
}

export interface IFieldSelectorRequirement {
  key: string;
  operator: string;
  values?: string[];
}

export interface IGroupResource {
  group: string;
  resource: string;
}

export interface IGroupVersionForDiscovery {
  groupVersion: string;
  version: string;
}

export interface ILabelSelector {
  matchExpressions?: ILabelSelectorRequirement[];
  matchLabels?: { [key: string]: string };
}

export interface ILabelSelectorRequirement {
  key: string;
  operator: string;
  values?: string[];
}

export interface IListMeta {
  continue?: string;
  remainingItemCount?: number;
  resourceVersion?: string;
  selfLink?: string;
  shardInfo?: IShardInfo;
}

export interface IManagedFieldsEntry {
  apiVersion?: string;
  fieldsType?: string;
  fieldsV1?: unknown;
  manager?: string;
  operation?: string;
  subresource?: string;
  time?: string;
}

export interface IObjectMeta {
  annotations?: { [key: string]: string };
  creationTimestamp?: string;
  deletionGracePeriodSeconds?: number;
  deletionTimestamp?: string;
  finalizers?: string[];
  generateName?: string;
  generation?: number;
  labels?: { [key: string]: string };
  managedFields?: IManagedFieldsEntry[];
  name?: string;
  namespace?: string;
  ownerReferences?: IOwnerReference[];
  resourceVersion?: string;
  selfLink?: string;
  uid?: string;
}

export interface IOwnerReference {
  apiVersion: string;
  blockOwnerDeletion?: boolean;
  controller?: boolean;
  kind: string;
  name: string;
  uid: string;
}

export interface IPreconditions {
  resourceVersion?: string;
  uid?: string;
}

export interface IServerAddressByClientCIDR {
  clientCIDR: string;
  serverAddress: string;
}

export interface IShardInfo {
  selector: string;
}

export interface IStatus {
  apiVersion?: string;
  code?: number;
  details?: IStatusDetails;
  kind?: string;
  message?: string;
  metadata?: IListMeta;
  reason?: string;
  status?: string;
}

export interface IStatusCause {
  field?: string;
  message?: string;
  reason?: string;
}

export interface IStatusDetails {
  causes?: IStatusCause[];
  group?: string;
  kind?: string;
  name?: string;
  retryAfterSeconds?: number;
  uid?: string;
}

export interface IWatchEvent {
  object: unknown;
  type: string;
}
