// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IAggregationRule {
  clusterRoleSelectors?: metaV1.ILabelSelector[];
}

export interface IClusterRole {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'ClusterRole';
  aggregationRule?: IAggregationRule;
  metadata?: metaV1.IObjectMeta;
  rules?: IPolicyRule[];
}

export interface IClusterRoleBinding {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'ClusterRoleBinding';
  metadata?: metaV1.IObjectMeta;
  roleRef: IRoleRef;
  subjects?: ISubject[];
}

export interface IClusterRoleBindingList {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'ClusterRoleBindingList';
  items: IClusterRoleBinding[];
  metadata?: metaV1.IListMeta;
}

export interface IClusterRoleList {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'ClusterRoleList';
  items: IClusterRole[];
  metadata?: metaV1.IListMeta;
}

export interface IPolicyRule {
  apiGroups?: string[];
  nonResourceURLs?: string[];
  resourceNames?: string[];
  resources?: string[];
  verbs: string[];
}

export interface IRole {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'Role';
  metadata?: metaV1.IObjectMeta;
  rules?: IPolicyRule[];
}

export interface IRoleBinding {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'RoleBinding';
  metadata?: metaV1.IObjectMeta;
  roleRef: IRoleRef;
  subjects?: ISubject[];
}

export interface IRoleBindingList {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'RoleBindingList';
  items: IRoleBinding[];
  metadata?: metaV1.IListMeta;
}

export interface IRoleList {
  apiVersion: 'rbac.authorization.k8s.io/v1';
  kind: 'RoleList';
  items: IRole[];
  metadata?: metaV1.IListMeta;
}

export interface IRoleRef {
  apiGroup?: string;
  kind: string;
  name: string;
}

export interface ISubject {
  apiGroup?: string;
  kind: string;
  name: string;
  namespace?: string;
}
