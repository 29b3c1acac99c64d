// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IExemptPriorityLevelConfiguration {
  lendablePercent?: number;
  nominalConcurrencyShares?: number;
}

export interface IFlowDistinguisherMethod {
  type: string;
}

export interface IFlowSchema {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  kind: 'FlowSchema';
  metadata?: metaV1.IObjectMeta;
  spec: IFlowSchemaSpec;
  status?: IFlowSchemaStatus;
}

export interface IFlowSchemaCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status?: string;
  type: string;
}

export interface IFlowSchemaList {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  kind: 'FlowSchemaList';
  items: IFlowSchema[];
  metadata?: metaV1.IListMeta;
}

export interface IFlowSchemaSpec {
  distinguisherMethod?: IFlowDistinguisherMethod;
  matchingPrecedence?: number;
  priorityLevelConfiguration: IPriorityLevelConfigurationReference;
  rules?: IPolicyRulesWithSubjects[];
}

export interface IFlowSchemaStatus {
  conditions?: IFlowSchemaCondition[];
}

export interface IGroupSubject {
  name: string;
}

export interface ILimitResponse {
  queuing?: IQueuingConfiguration;
  type: string;
}

export interface ILimitedPriorityLevelConfiguration {
  borrowingLimitPercent?: number;
  lendablePercent?: number;
  limitResponse: ILimitResponse;
  nominalConcurrencyShares?: number;
}

export interface INonResourcePolicyRule {
  nonResourceURLs: string[];
  verbs: string[];
}

export interface IPolicyRulesWithSubjects {
  nonResourceRules?: INonResourcePolicyRule[];
  resourceRules?: IResourcePolicyRule[];
  subjects: ISubject[];
}

export interface IPriorityLevelConfiguration {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  kind: 'PriorityLevelConfiguration';
  metadata?: metaV1.IObjectMeta;
  spec: IPriorityLevelConfigurationSpec;
  status?: IPriorityLevelConfigurationStatus;
}

export interface IPriorityLevelConfigurationCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status?: string;
  type: string;
}

export interface IPriorityLevelConfigurationList {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  kind: 'PriorityLevelConfigurationList';
  items: IPriorityLevelConfiguration[];
  metadata?: metaV1.IListMeta;
}

export interface IPriorityLevelConfigurationReference {
  name: string;
}

export interface IPriorityLevelConfigurationSpec {
  exempt?: IExemptPriorityLevelConfiguration;
  limited?: ILimitedPriorityLevelConfiguration;
  type: string;
}

export interface IPriorityLevelConfigurationStatus {
  conditions?: IPriorityLevelConfigurationCondition[];
}

export interface IQueuingConfiguration {
  handSize?: number;
  queueLengthLimit?: number;
  queues?: number;
}

export interface IResourcePolicyRule {
  apiGroups: string[];
  clusterScope?: boolean;
  namespaces?: string[];
  resources: string[];
  verbs: string[];
}

export interface IServiceAccountSubject {
  name: string;
  namespace: string;
}

export interface ISubject {
  group?: IGroupSubject;
  kind: string;
  serviceAccount?: IServiceAccountSubject;
  user?: IUserSubject;
}

export interface IUserSubject {
  name: string;
}
