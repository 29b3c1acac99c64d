// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IEviction {
  apiVersion: 'policy/v1';
  kind: 'Eviction';
  deleteOptions?: metaV1.IDeleteOptions;
  metadata?: metaV1.IObjectMeta;
}

export interface IPodDisruptionBudget {
  apiVersion: 'policy/v1';
  kind: 'PodDisruptionBudget';
  metadata?: metaV1.IObjectMeta;
  spec?: IPodDisruptionBudgetSpec;
  status?: IPodDisruptionBudgetStatus;
}

export interface IPodDisruptionBudgetList {
  apiVersion: 'policy/v1';
  kind: 'PodDisruptionBudgetList';
  items: IPodDisruptionBudget[];
  metadata?: metaV1.IListMeta;
}

export interface IPodDisruptionBudgetSpec {
  maxUnavailable?: number | string;
  minAvailable?: number | string;
  selector?: metaV1.ILabelSelector;
  unhealthyPodEvictionPolicy?: 'AlwaysAllow' | 'IfHealthyBudget';
}

export interface IPodDisruptionBudgetStatus {
  conditions?: metaV1.ICondition[];
  currentHealthy?: number;
  desiredHealthy?: number;
  disruptedPods?: { [key: string]: string };
  disruptionsAllowed?: number;
  expectedPods?: number;
  observedGeneration?: number;
}
