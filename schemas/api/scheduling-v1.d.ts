// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IPriorityClass {
  apiVersion: 'scheduling.k8s.io/v1';
  kind: 'PriorityClass';
  description?: string;
  globalDefault?: boolean;
  metadata?: metaV1.IObjectMeta;
  preemptionPolicy?: 'Never' | 'PreemptLowerPriority';
  value?: number;
}

export interface IPriorityClassList {
  apiVersion: 'scheduling.k8s.io/v1';
  kind: 'PriorityClassList';
  items: IPriorityClass[];
  metadata?: metaV1.IListMeta;
}
