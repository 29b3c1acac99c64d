// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IFieldSelectorAttributes {
  rawSelector?: string;
  requirements?: metaV1.IFieldSelectorRequirement[];
}

export interface ILabelSelectorAttributes {
  rawSelector?: string;
  requirements?: metaV1.ILabelSelectorRequirement[];
}

export interface ILocalSubjectAccessReview {
  apiVersion: 'authorization.k8s.io/v1';
  kind: 'LocalSubjectAccessReview';
  metadata?: metaV1.IObjectMeta;
  spec: ISubjectAccessReviewSpec;
  status?: ISubjectAccessReviewStatus;
}

export interface INonResourceAttributes {
  path?: string;
  verb?: string;
}

export interface INonResourceRule {
  nonResourceURLs?: string[];
  verbs: string[];
}

export interface IResourceAttributes {
  fieldSelector?: IFieldSelectorAttributes;
  group?: string;
  labelSelector?: ILabelSelectorAttributes;
  name?: string;
  namespace?: string;
  resource?: string;
  subresource?: string;
  verb?: string;
  version?: string;
}

export interface IResourceRule {
  apiGroups?: string[];
  resourceNames?: string[];
  resources?: string[];
  verbs: string[];
}

export interface ISelfSubjectAccessReview {
  apiVersion: 'authorization.k8s.io/v1';
  kind: 'SelfSubjectAccessReview';
  metadata?: metaV1.IObjectMeta;
  spec: ISelfSubjectAccessReviewSpec;
  status?: ISubjectAccessReviewStatus;
}

export interface ISelfSubjectAccessReviewSpec {
  nonResourceAttributes?: INonResourceAttributes;
  resourceAttributes?: IResourceAttributes;
}

export interface ISelfSubjectRulesReview {
  apiVersion: 'authorization.k8s.io/v1';
  kind: 'SelfSubjectRulesReview';
  metadata?: metaV1.IObjectMeta;
  spec: ISelfSubjectRulesReviewSpec;
  status?: ISubjectRulesReviewStatus;
}

export interface ISelfSubjectRulesReviewSpec {
  namespace?: string;
}

export interface ISubjectAccessReview {
  apiVersion: 'authorization.k8s.io/v1';
  kind: 'SubjectAccessReview';
  metadata?: metaV1.IObjectMeta;
  spec: ISubjectAccessReviewSpec;
  status?: ISubjectAccessReviewStatus;
}

export interface ISubjectAccessReviewSpec {
  extra?: { [key: string]: string[] };
  groups?: string[];
  nonResourceAttributes?: INonResourceAttributes;
  resourceAttributes?: IResourceAttributes;
  uid?: string;
  user?: string;
}

export interface ISubjectAccessReviewStatus {
  allowed: boolean;
  denied?: boolean;
  evaluationError?: string;
  reason?: string;
}

export interface ISubjectRulesReviewStatus {
  evaluationError?: string;
  incomplete: boolean;
  nonResourceRules: INonResourceRule[];
  resourceRules: IResourceRule[];
}
