// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';

export interface IEndpoint {
  addresses: string[];
  conditions?: IEndpointConditions;
  deprecatedTopology?: { [key: string]: string };
  hints?: IEndpointHints;
  hostname?: string;
  nodeName?: string;
  targetRef?: coreV1.IObjectReference;
  zone?: string;
}

export interface IEndpointConditions {
  ready?: boolean;
  serving?: boolean;
  terminating?: boolean;
}

export interface IEndpointHints {
  forNodes?: IForNode[];
  forZones?: IForZone[];
}

export interface IEndpointPort {
  appProtocol?: string;
  name?: string;
  port?: number;
  protocol?: 'SCTP' | 'TCP' | 'UDP';
}

export interface IEndpointSlice {
  apiVersion: 'discovery.k8s.io/v1';
  kind: 'EndpointSlice';
  addressType: 'FQDN' | 'IPv4' | 'IPv6';
  endpoints?: IEndpoint[];
  metadata?: metaV1.IObjectMeta;
  ports?: IEndpointPort[];
}

export interface IEndpointSliceList {
  apiVersion: 'discovery.k8s.io/v1';
  kind: 'EndpointSliceList';
  items: IEndpointSlice[];
  metadata?: metaV1.IListMeta;
}

export interface IForNode {
  name: string;
}

export interface IForZone {
  name: string;
}
