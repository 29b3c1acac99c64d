// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';
import type * as schedulingV1alpha3 from './scheduling-v1alpha3.js';

export interface ICronJob {
  apiVersion: 'batch/v1';
  kind: 'CronJob';
  metadata?: metaV1.IObjectMeta;
  spec: ICronJobSpec;
  status?: ICronJobStatus;
}

export interface ICronJobList {
  apiVersion: 'batch/v1';
  kind: 'CronJobList';
  items: ICronJob[];
  metadata?: metaV1.IListMeta;
}

export interface ICronJobSpec {
  concurrencyPolicy?: 'Allow' | 'Forbid' | 'Replace';
  failedJobsHistoryLimit?: number;
  jobTemplate: IJobTemplateSpec;
  schedule: string;
  startingDeadlineSeconds?: number;
  successfulJobsHistoryLimit?: number;
  suspend?: boolean;
  timeZone?: string;
}

export interface ICronJobStatus {
  active?: coreV1.IObjectReference[];
  lastScheduleTime?: string;
  lastSuccessfulTime?: string;
}

export interface IJob {
  apiVersion: 'batch/v1';
  kind: 'Job';
  metadata?: metaV1.IObjectMeta;
  spec?: IJobSpec;
  status?: IJobStatus;
}

export interface IJobCondition {
  lastProbeTime?: string;
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IJobList {
  apiVersion: 'batch/v1';
  kind: 'JobList';
  items: IJob[];
  metadata?: metaV1.IListMeta;
}

export interface IJobSchedulingConfiguration {
  disruptionMode?: schedulingV1alpha3.IWorkloadPodGroupDisruptionMode;
  resourceClaims?: schedulingV1alpha3.IWorkloadPodGroupResourceClaim[];
  schedulingConstraints?: schedulingV1alpha3.IWorkloadPodGroupSchedulingConstraints;
  schedulingPolicy?: schedulingV1alpha3.IWorkloadPodGroupSchedulingPolicy;
}

export interface IJobSpec {
  activeDeadlineSeconds?: number;
  backoffLimit?: number;
  backoffLimitPerIndex?: number;
  completionMode?: 'Indexed' | 'NonIndexed';
  completions?: number;
  managedBy?: string;
  manualSelector?: boolean;
  maxFailedIndexes?: number;
  parallelism?: number;
  podFailurePolicy?: IPodFailurePolicy;
  podReplacementPolicy?: 'Failed' | 'TerminatingOrFailed';
  scheduling?: IJobSchedulingConfiguration;
  selector?: metaV1.ILabelSelector;
  successPolicy?: ISuccessPolicy;
  suspend?: boolean;
  template: coreV1.IPodTemplateSpec;
  ttlSecondsAfterFinished?: number;
}

export interface IJobStatus {
  active?: number;
  completedIndexes?: string;
  completionTime?: string;
  conditions?: IJobCondition[];
  failed?: number;
  failedIndexes?: string;
  ready?: number;
  startTime?: string;
  succeeded?: number;
  terminating?: number;
  uncountedTerminatedPods?: IUncountedTerminatedPods;
}

export interface IJobTemplateSpec {
  metadata?: metaV1.IObjectMeta;
  spec?: IJobSpec;
}

export interface IPodFailurePolicy {
  rules: IPodFailurePolicyRule[];
}

export interface IPodFailurePolicyOnExitCodesRequirement {
  containerName?: string;
  operator: 'In' | 'NotIn';
  values: number[];
}

export interface IPodFailurePolicyOnPodConditionsPattern {
  status?: string;
  type: string;
}

export interface IPodFailurePolicyRule {
  action: 'Count' | 'FailIndex' | 'FailJob' | 'Ignore';
  onExitCodes?: IPodFailurePolicyOnExitCodesRequirement;
  onPodConditions?: IPodFailurePolicyOnPodConditionsPattern[];
}

export interface ISuccessPolicy {
  rules: ISuccessPolicyRule[];
}

export interface ISuccessPolicyRule {
  succeededCount?: number;
  succeededIndexes?: string;
}

export interface IUncountedTerminatedPods {
  failed?: string[];
  succeeded?: string[];
}
