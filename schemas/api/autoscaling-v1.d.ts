// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface ICrossVersionObjectReference {
  apiVersion?: string;
  kind: string;
  name: string;
}

export interface IHorizontalPodAutoscaler {
  apiVersion: 'autoscaling/v1';
  kind: 'HorizontalPodAutoscaler';
  metadata?: metaV1.IObjectMeta;
  spec: IHorizontalPodAutoscalerSpec;
  status?: IHorizontalPodAutoscalerStatus;
}

export interface IHorizontalPodAutoscalerList {
  apiVersion: 'autoscaling/v1';
  kind: 'HorizontalPodAutoscalerList';
  items: IHorizontalPodAutoscaler[];
  metadata?: metaV1.IListMeta;
}

export interface IHorizontalPodAutoscalerSpec {
  maxReplicas: number;
  minReplicas?: number;
  scaleTargetRef: ICrossVersionObjectReference;
  targetCPUUtilizationPercentage?: number;
}

export interface IHorizontalPodAutoscalerStatus {
  currentCPUUtilizationPercentage?: number;
  currentReplicas: number;
  desiredReplicas: number;
  lastScaleTime?: string;
  observedGeneration?: number;
}

export interface IScale {
  apiVersion: 'autoscaling/v1';
  kind: 'Scale';
  metadata?: metaV1.IObjectMeta;
  spec?: IScaleSpec;
  status?: IScaleStatus;
}

export interface IScaleSpec {
  replicas?: number;
}

export interface IScaleStatus {
  replicas: number;
  selector?: string;
}
