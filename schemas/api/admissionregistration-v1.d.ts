// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IApplyConfiguration {
  expression?: string;
}

export interface IAuditAnnotation {
  key: string;
  valueExpression: string;
}

export interface IExpressionWarning {
  fieldRef: string;
  warning: string;
}

export interface IJSONPatch {
  expression?: string;
}

export interface IMatchCondition {
  expression: string;
  name: string;
}

export interface IMatchResources {
  excludeResourceRules?: INamedRuleWithOperations[];
  matchPolicy?: 'Equivalent' | 'Exact';
  namespaceSelector?: metaV1.ILabelSelector;
  objectSelector?: metaV1.ILabelSelector;
  resourceRules?: INamedRuleWithOperations[];
}

export interface IMutatingAdmissionPolicy {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'MutatingAdmissionPolicy';
  metadata?: metaV1.IObjectMeta;
  spec?: IMutatingAdmissionPolicySpec;
}

export interface IMutatingAdmissionPolicyBinding {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'MutatingAdmissionPolicyBinding';
  metadata?: metaV1.IObjectMeta;
  spec?: IMutatingAdmissionPolicyBindingSpec;
}

export interface IMutatingAdmissionPolicyBindingList {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'MutatingAdmissionPolicyBindingList';
  items: IMutatingAdmissionPolicyBinding[];
  metadata?: metaV1.IListMeta;
}

export interface IMutatingAdmissionPolicyBindingSpec {
  matchResources?: IMatchResources;
  paramRef?: IParamRef;
  policyName?: string;
}

export interface IMutatingAdmissionPolicyList {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'MutatingAdmissionPolicyList';
  items: IMutatingAdmissionPolicy[];
  metadata?: metaV1.IListMeta;
}

export interface IMutatingAdmissionPolicySpec {
  failurePolicy?: 'Fail' | 'Ignore';
  matchConditions?: IMatchCondition[];
  matchConstraints?: IMatchResources;
  mutations?: IMutation[];
  paramKind?: IParamKind;
  reinvocationPolicy?: 'IfNeeded' | 'Never';
  variables?: IVariable[];
}

export interface IMutatingWebhook {
  admissionReviewVersions: string[];
  clientConfig: IWebhookClientConfig;
  failurePolicy?: 'Fail' | 'Ignore';
  matchConditions?: IMatchCondition[];
  matchPolicy?: 'Equivalent' | 'Exact';
  name: string;
  namespaceSelector?: metaV1.ILabelSelector;
  objectSelector?: metaV1.ILabelSelector;
  reinvocationPolicy?: 'IfNeeded' | 'Never';
  rules?: IRuleWithOperations[];
  sideEffects: 'None' | 'NoneOnDryRun' | 'Some' | 'Unknown';
  timeoutSeconds?: number;
}

export interface IMutatingWebhookConfiguration {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'MutatingWebhookConfiguration';
  metadata?: metaV1.IObjectMeta;
  webhooks?: IMutatingWebhook[];
}

export interface IMutatingWebhookConfigurationList {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'MutatingWebhookConfigurationList';
  items: IMutatingWebhookConfiguration[];
  metadata?: metaV1.IListMeta;
}

export interface IMutation {
  applyConfiguration?: IApplyConfiguration;
  jsonPatch?: IJSONPatch;
  patchType: 'ApplyConfiguration' | 'JSONPatch';
}

export interface INamedRuleWithOperations {
  apiGroups?: string[];
  apiVersions?: string[];
  operations?: ('*' | 'CONNECT' | 'CREATE' | 'DELETE' | 'UPDATE')[];
  resourceNames?: string[];
  resources?: string[];
  scope?: '*' | 'Cluster' | 'Namespaced';
}

export interface IParamKind {
  apiVersion?: string;
  kind?: string;
}

export interface IParamRef {
  name?: string;
  namespace?: string;
  parameterNotFoundAction?: string;
  selector?: metaV1.ILabelSelector;
}

export interface IRuleWithOperations {
  apiGroups?: string[];
  apiVersions?: string[];
  operations?: ('*' | 'CONNECT' | 'CREATE' | 'DELETE' | 'UPDATE')[];
  resources?: string[];
  scope?: '*' | 'Cluster' | 'Namespaced';
}

export interface IServiceReference {
  name: string;
  namespace: string;
  path?: string;
  port?: number;
}

export interface ITypeChecking {
  expressionWarnings?: IExpressionWarning[];
}

export interface IValidatingAdmissionPolicy {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'ValidatingAdmissionPolicy';
  metadata?: metaV1.IObjectMeta;
  spec?: IValidatingAdmissionPolicySpec;
  status?: IValidatingAdmissionPolicyStatus;
}

export interface IValidatingAdmissionPolicyBinding {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'ValidatingAdmissionPolicyBinding';
  metadata?: metaV1.IObjectMeta;
  spec: IValidatingAdmissionPolicyBindingSpec;
}

export interface IValidatingAdmissionPolicyBindingList {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'ValidatingAdmissionPolicyBindingList';
  items: IValidatingAdmissionPolicyBinding[];
  metadata?: metaV1.IListMeta;
}

export interface IValidatingAdmissionPolicyBindingSpec {
  matchResources?: IMatchResources;
  paramRef?: IParamRef;
  policyName: string;
  validationActions: ('Audit' | 'Deny' | 'Warn')[];
}

export interface IValidatingAdmissionPolicyList {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'ValidatingAdmissionPolicyList';
  items: IValidatingAdmissionPolicy[];
  metadata?: metaV1.IListMeta;
}

export interface IValidatingAdmissionPolicySpec {
  auditAnnotations?: IAuditAnnotation[];
  failurePolicy?: 'Fail' | 'Ignore';
  matchConditions?: IMatchCondition[];
  matchConstraints?: IMatchResources;
  paramKind?: IParamKind;
  validations?: IValidation[];
  variables?: IVariable[];
}

export interface IValidatingAdmissionPolicyStatus {
  conditions?: metaV1.ICondition[];
  observedGeneration?: number;
  typeChecking?: ITypeChecking;
}

export interface IValidatingWebhook {
  admissionReviewVersions: string[];
  clientConfig: IWebhookClientConfig;
  failurePolicy?: 'Fail' | 'Ignore';
  matchConditions?: IMatchCondition[];
  matchPolicy?: 'Equivalent' | 'Exact';
  name: string;
  namespaceSelector?: metaV1.ILabelSelector;
  objectSelector?: metaV1.ILabelSelector;
  rules?: IRuleWithOperations[];
  sideEffects: 'None' | 'NoneOnDryRun' | 'Some' | 'Unknown';
  timeoutSeconds?: number;
}

export interface IValidatingWebhookConfiguration {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'ValidatingWebhookConfiguration';
  metadata?: metaV1.IObjectMeta;
  webhooks?: IValidatingWebhook[];
}

export interface IValidatingWebhookConfigurationList {
  apiVersion: 'admissionregistration.k8s.io/v1';
  kind: 'ValidatingWebhookConfigurationList';
  items: IValidatingWebhookConfiguration[];
  metadata?: metaV1.IListMeta;
}

export interface IValidation {
  expression: string;
  message?: string;
  messageExpression?: string;
  reason?: string;
}

export interface IVariable {
  expression: string;
  name: string;
}

export interface IWebhookClientConfig {
  caBundle?: string;
  service?: IServiceReference;
  url?: string;
}
