// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';

export interface IOverhead {
  podFixed?: { [key: string]: number | string };
}

export interface IRuntimeClass {
  apiVersion: 'node.k8s.io/v1';
  kind: 'RuntimeClass';
  handler: string;
  metadata?: metaV1.IObjectMeta;
  overhead?: IOverhead;
  scheduling?: IScheduling;
}

export interface IRuntimeClassList {
  apiVersion: 'node.k8s.io/v1';
  kind: 'RuntimeClassList';
  items: IRuntimeClass[];
  metadata?: metaV1.IListMeta;
}

export interface IScheduling {
  nodeSelector?: { [key: string]: string };
  tolerations?: coreV1.IToleration[];
}
