// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';

export interface IHTTPIngressPath {
  backend: IIngressBackend;
  path?: string;
  pathType: 'Exact' | 'ImplementationSpecific' | 'Prefix';
}

export interface IHTTPIngressRuleValue {
  paths: IHTTPIngressPath[];
}

export interface IIPAddress {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'IPAddress';
  metadata?: metaV1.IObjectMeta;
  spec: IIPAddressSpec;
}

export interface IIPAddressList {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'IPAddressList';
  items: IIPAddress[];
  metadata?: metaV1.IListMeta;
}

export interface IIPAddressSpec {
  parentRef: IParentReference;
}

export interface IIPBlock {
  cidr: string;
  except?: string[];
}

export interface IIngress {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'Ingress';
  metadata?: metaV1.IObjectMeta;
  spec?: IIngressSpec;
  status?: IIngressStatus;
}

export interface IIngressBackend {
  resource?: coreV1.ITypedLocalObjectReference;
  service?: IIngressServiceBackend;
}

export interface IIngressClass {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'IngressClass';
  metadata?: metaV1.IObjectMeta;
  spec?: IIngressClassSpec;
}

export interface IIngressClassList {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'IngressClassList';
  items: IIngressClass[];
  metadata?: metaV1.IListMeta;
}

export interface IIngressClassParametersReference {
  apiGroup?: string;
  kind: string;
  name: string;
  namespace?: string;
  scope?: string;
}

export interface IIngressClassSpec {
  controller?: string;
  parameters?: IIngressClassParametersReference;
}

export interface IIngressList {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'IngressList';
  items: IIngress[];
  metadata?: metaV1.IListMeta;
}

export interface IIngressLoadBalancerIngress {
  hostname?: string;
  ip?: string;
  ports?: IIngressPortStatus[];
}

export interface IIngressLoadBalancerStatus {
  ingress?: IIngressLoadBalancerIngress[];
}

export interface IIngressPortStatus {
  error?: string;
  port: number;
  protocol: 'SCTP' | 'TCP' | 'UDP';
}

export interface IIngressRule {
  host?: string;
  http?: IHTTPIngressRuleValue;
}

export interface IIngressServiceBackend {
  name: string;
  port?: IServiceBackendPort;
}

export interface IIngressSpec {
  defaultBackend?: IIngressBackend;
  ingressClassName?: string;
  rules?: IIngressRule[];
  tls?: IIngressTLS[];
}

export interface IIngressStatus {
  loadBalancer?: IIngressLoadBalancerStatus;
}

export interface IIngressTLS {
  hosts?: string[];
  secretName?: string;
}

export interface INetworkPolicy {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'NetworkPolicy';
  metadata?: metaV1.IObjectMeta;
  spec?: INetworkPolicySpec;
}

export interface INetworkPolicyEgressRule {
  ports?: INetworkPolicyPort[];
  to?: INetworkPolicyPeer[];
}

export interface INetworkPolicyIngressRule {
  from?: INetworkPolicyPeer[];
  ports?: INetworkPolicyPort[];
}

export interface INetworkPolicyList {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'NetworkPolicyList';
  items: INetworkPolicy[];
  metadata?: metaV1.IListMeta;
}

export interface INetworkPolicyPeer {
  ipBlock?: IIPBlock;
  namespaceSelector?: metaV1.ILabelSelector;
  podSelector?: metaV1.ILabelSelector;
}

export interface INetworkPolicyPort {
  endPort?: number;
  port?: number | string;
  protocol?: 'SCTP' | 'TCP' | 'UDP';
}

export interface INetworkPolicySpec {
  egress?: INetworkPolicyEgressRule[];
  ingress?: INetworkPolicyIngressRule[];
  podSelector?: metaV1.ILabelSelector;
  policyTypes?: ('Egress' | 'Ingress')[];
}

export interface IParentReference {
  group?: string;
  name: string;
  namespace?: string;
  resource: string;
}

export interface IServiceBackendPort {
  name?: string;
  number?: number;
}

export interface IServiceCIDR {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'ServiceCIDR';
  metadata?: metaV1.IObjectMeta;
  spec?: IServiceCIDRSpec;
  status?: IServiceCIDRStatus;
}

export interface IServiceCIDRList {
  apiVersion: 'networking.k8s.io/v1';
  kind: 'ServiceCIDRList';
  items: IServiceCIDR[];
  metadata?: metaV1.IListMeta;
}

export interface IServiceCIDRSpec {
  cidrs?: string[];
}

export interface IServiceCIDRStatus {
  conditions?: metaV1.ICondition[];
}
