// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IContainerResourceMetricSource {
  container: string;
  name: string;
  target: IMetricTarget;
}

export interface IContainerResourceMetricStatus {
  container: string;
  current: IMetricValueStatus;
  name: string;
}

export interface ICrossVersionObjectReference {
  apiVersion?: string;
  kind: string;
  name: string;
}

export interface IExternalMetricSource {
  metric: IMetricIdentifier;
  target: IMetricTarget;
}

export interface IExternalMetricStatus {
  current: IMetricValueStatus;
  metric: IMetricIdentifier;
}

export interface IHPAScalingPolicy {
  periodSeconds: number;
  type: string;
  value: number;
}

export interface IHPAScalingRules {
  policies?: IHPAScalingPolicy[];
  selectPolicy?: string;
  stabilizationWindowSeconds?: number;
  tolerance?: number | string;
}

export interface IHorizontalPodAutoscaler {
  apiVersion: 'autoscaling/v2';
  kind: 'HorizontalPodAutoscaler';
  metadata?: metaV1.IObjectMeta;
  spec: IHorizontalPodAutoscalerSpec;
  status?: IHorizontalPodAutoscalerStatus;
}

export interface IHorizontalPodAutoscalerBehavior {
  scaleDown?: IHPAScalingRules;
  scaleUp?: IHPAScalingRules;
}

export interface IHorizontalPodAutoscalerCondition {
  lastTransitionTime?: string;
  message?: string;
  observedGeneration?: number;
  reason?: string;
  status: string;
  type: string;
}

export interface IHorizontalPodAutoscalerList {
  apiVersion: 'autoscaling/v2';
  kind: 'HorizontalPodAutoscalerList';
  items: IHorizontalPodAutoscaler[];
  metadata?: metaV1.IListMeta;
}

export interface IHorizontalPodAutoscalerSpec {
  behavior?: IHorizontalPodAutoscalerBehavior;
  maxReplicas: number;
  metrics?: IMetricSpec[];
  minReplicas?: number;
  scaleTargetRef: ICrossVersionObjectReference;
}

export interface IHorizontalPodAutoscalerStatus {
  conditions?: IHorizontalPodAutoscalerCondition[];
  currentMetrics?: IMetricStatus[];
  currentReplicas?: number;
  desiredReplicas: number;
  lastScaleTime?: string;
  observedGeneration?: number;
}

export interface IMetricIdentifier {
  name: string;
  selector?: metaV1.ILabelSelector;
}

export interface IMetricSpec {
  containerResource?: IContainerResourceMetricSource;
  external?: IExternalMetricSource;
  object?: IObjectMetricSource;
  pods?: IPodsMetricSource;
  resource?: IResourceMetricSource;
  type: string;
}

export interface IMetricStatus {
  containerResource?: IContainerResourceMetricStatus;
  external?: IExternalMetricStatus;
  object?: IObjectMetricStatus;
  pods?: IPodsMetricStatus;
  resource?: IResourceMetricStatus;
  type: string;
}

export interface IMetricTarget {
  averageUtilization?: number;
  averageValue?: number | string;
  type: string;
  value?: number | string;
}

export interface IMetricValueStatus {
  averageUtilization?: number;
  averageValue?: number | string;
  value?: number | string;
}

export interface IObjectMetricSource {
  describedObject: ICrossVersionObjectReference;
  metric: IMetricIdentifier;
  target: IMetricTarget;
}

export interface IObjectMetricStatus {
  current: IMetricValueStatus;
  describedObject: ICrossVersionObjectReference;
  metric: IMetricIdentifier;
}

export interface IPodsMetricSource {
  metric: IMetricIdentifier;
  target: IMetricTarget;
}

export interface IPodsMetricStatus {
  current: IMetricValueStatus;
  metric: IMetricIdentifier;
}

export interface IResourceMetricSource {
  name: string;
  target: IMetricTarget;
}

export interface IResourceMetricStatus {
  current: IMetricValueStatus;
  name: string;
}
