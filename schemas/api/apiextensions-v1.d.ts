// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface ICustomResourceColumnDefinition {
  description?: string;
  format?: string;
  jsonPath: string;
  name: string;
  priority?: number;
  type: string;
}

export interface ICustomResourceConversion {
  strategy: string;
  webhook?: IWebhookConversion;
}

export interface ICustomResourceDefinition {
  apiVersion: 'apiextensions.k8s.io/v1';
  kind: 'CustomResourceDefinition';
  metadata?: metaV1.IObjectMeta;
  spec: ICustomResourceDefinitionSpec;
  status?: ICustomResourceDefinitionStatus;
}

export interface ICustomResourceDefinitionCondition {
  lastTransitionTime?: string;
  message?: string;
  observedGeneration?: number;
  reason?: string;
  status: string;
  type: string;
}

export interface ICustomResourceDefinitionList {
  apiVersion: 'apiextensions.k8s.io/v1';
  kind: 'CustomResourceDefinitionList';
  items: ICustomResourceDefinition[];
  metadata?: metaV1.IListMeta;
}

export interface ICustomResourceDefinitionNames {
  categories?: string[];
  kind: string;
  listKind?: string;
  plural: string;
  shortNames?: string[];
  singular?: string;
}

export interface ICustomResourceDefinitionSpec {
  conversion?: ICustomResourceConversion;
  group: string;
  names: ICustomResourceDefinitionNames;
  preserveUnknownFields?: boolean;
  scope: string;
  versions: ICustomResourceDefinitionVersion[];
}

export interface ICustomResourceDefinitionStatus {
  acceptedNames?: ICustomResourceDefinitionNames;
  conditions?: ICustomResourceDefinitionCondition[];
  observedGeneration?: number;
  storedVersions?: string[];
}

export interface ICustomResourceDefinitionVersion {
  additionalPrinterColumns?: ICustomResourceColumnDefinition[];
  deprecated?: boolean;
  deprecationWarning?: string;
  name: string;
  schema?: ICustomResourceValidation;
  selectableFields?: ISelectableField[];
  served: boolean;
  storage: boolean;
  subresources?: ICustomResourceSubresources;
}

export interface ICustomResourceSubresourceScale {
  labelSelectorPath?: string;
  specReplicasPath: string;
  statusReplicasPath: string;
}

export interface ICustomResourceSubresources {
  scale?: ICustomResourceSubresourceScale;
  status?: unknown;
}

export interface ICustomResourceValidation {
  openAPIV3Schema?: IJSONSchemaProps;
}

export interface IExternalDocumentation {
  description?: string;
  url?: string;
}

export interface IJSONSchemaProps {
  $ref?: string;
  $schema?: string;
  additionalItems?: unknown;
  additionalProperties?: unknown;
  allOf?: IJSONSchemaProps[];
  anyOf?: IJSONSchemaProps[];
  default?: unknown;
  definitions?: { [key: string]: IJSONSchemaProps };
  dependencies?: { [key: string]: unknown };
  description?: string;
  enum?: unknown[];
  example?: unknown;
  exclusiveMaximum?: boolean;
  exclusiveMinimum?: boolean;
  externalDocs?: IExternalDocumentation;
  format?: string;
  id?: string;
  items?: unknown;
  maxItems?: number;
  maxLength?: number;
  maxProperties?: number;
  maximum?: number;
  minItems?: number;
  minLength?: number;
  minProperties?: number;
  minimum?: number;
  multipleOf?: number;
  not?: IJSONSchemaProps;
  nullable?: boolean;
  oneOf?: IJSONSchemaProps[];
  pattern?: string;
  patternProperties?: { [key: string]: IJSONSchemaProps };
  properties?: { [key: string]: IJSONSchemaProps };
  required?: string[];
  title?: string;
  type?: string;
  uniqueItems?: boolean;
  'x-kubernetes-embedded-resource'?: boolean;
  'x-kubernetes-int-or-string'?: boolean;
  'x-kubernetes-list-map-keys'?: string[];
  'x-kubernetes-list-type'?: string;
  'x-kubernetes-map-type'?: string;
  'x-kubernetes-preserve-unknown-fields'?: boolean;
  'x-kubernetes-validations'?: IValidationRule[];
}

export interface ISelectableField {
  jsonPath: string;
}

export interface IServiceReference {
  name: string;
  namespace: string;
  path?: string;
  port?: number;
}

export interface IValidationRule {
  fieldPath?: string;
  message?: string;
  messageExpression?: string;
  optionalOldSelf?: boolean;
  reason?: 'FieldValueDuplicate' | 'FieldValueForbidden' | 'FieldValueInvalid' | 'FieldValueRequired';
  rule: string;
}

export interface IWebhookClientConfig {
  caBundle?: string;
  service?: IServiceReference;
  url?: string;
}

export interface IWebhookConversion {
  clientConfig?: IWebhookClientConfig;
  conversionReviewVersions: string[];
}
