// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IAPIService {
  apiVersion: 'apiregistration.k8s.io/v1';
  kind: 'APIService';
  metadata?: metaV1.IObjectMeta;
  spec?: IAPIServiceSpec;
  status?: IAPIServiceStatus;
}

export interface IAPIServiceCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IAPIServiceList {
  apiVersion: 'apiregistration.k8s.io/v1';
  kind: 'APIServiceList';
  items: IAPIService[];
  metadata?: metaV1.IListMeta;
}

export interface IAPIServiceSpec {
  caBundle?: string;
  group?: string;
  groupPriorityMinimum: number;
  insecureSkipTLSVerify?: boolean;
  service?: IServiceReference;
  version?: string;
  versionPriority: number;
}

export interface IAPIServiceStatus {
  conditions?: IAPIServiceCondition[];
}

export interface IServiceReference {
  name?: string;
  namespace?: string;
  port?: number;
}
