// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface ILease {
  apiVersion: 'coordination.k8s.io/v1';
  kind: 'Lease';
  metadata?: metaV1.IObjectMeta;
  spec?: ILeaseSpec;
}

export interface ILeaseList {
  apiVersion: 'coordination.k8s.io/v1';
  kind: 'LeaseList';
  items: ILease[];
  metadata?: metaV1.IListMeta;
}

export interface ILeaseSpec {
  acquireTime?: string;
  holderIdentity?: string;
  leaseDurationSeconds?: number;
  leaseTransitions?: number;
  preferredHolder?: string;
  renewTime?: string;
  strategy?: string;
}
