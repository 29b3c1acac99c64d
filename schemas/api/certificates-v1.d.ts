// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface ICertificateSigningRequest {
  apiVersion: 'certificates.k8s.io/v1';
  kind: 'CertificateSigningRequest';
  metadata?: metaV1.IObjectMeta;
  spec: ICertificateSigningRequestSpec;
  status?: ICertificateSigningRequestStatus;
}

export interface ICertificateSigningRequestCondition {
  lastTransitionTime?: string;
  lastUpdateTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface ICertificateSigningRequestList {
  apiVersion: 'certificates.k8s.io/v1';
  kind: 'CertificateSigningRequestList';
  items: ICertificateSigningRequest[];
  metadata?: metaV1.IListMeta;
}

export interface ICertificateSigningRequestSpec {
  expirationSeconds?: number;
  extra?: { [key: string]: string[] };
  groups?: string[];
  request: string;
  signerName: string;
  uid?: string;
  usages?: ('any' | 'cert sign' | 'client auth' | 'code signing' | 'content commitment' | 'crl sign' | 'data encipherment' | 'decipher only' | 'digital signature' | 'email protection' | 'encipher only' | 'ipsec end system' | 'ipsec tunnel' | 'ipsec user' | 'key agreement' | 'key encipherment' | 'microsoft sgc' | 'netscape sgc' | 'ocsp signing' | 's/mime' | 'server auth' | 'signing' | 'timestamping')[];
  username?: string;
}

export interface ICertificateSigningRequestStatus {
  certificate?: string;
  conditions?: ICertificateSigningRequestCondition[];
}

export interface IClusterTrustBundle {
  apiVersion: 'certificates.k8s.io/v1';
  kind: 'ClusterTrustBundle';
  metadata?: metaV1.IObjectMeta;
  spec: IClusterTrustBundleSpec;
}

export interface IClusterTrustBundleList {
  apiVersion: 'certificates.k8s.io/v1';
  kind: 'ClusterTrustBundleList';
  items: IClusterTrustBundle[];
  metadata?: metaV1.IListMeta;
}

export interface IClusterTrustBundleSpec {
  signerName?: string;
  trustBundle: string;
}

export interface IPodCertificateRequest {
  apiVersion: 'certificates.k8s.io/v1';
  kind: 'PodCertificateRequest';
  metadata?: metaV1.IObjectMeta;
  spec: IPodCertificateRequestSpec;
  status?: IPodCertificateRequestStatus;
}

export interface IPodCertificateRequestList {
  apiVersion: 'certificates.k8s.io/v1';
  kind: 'PodCertificateRequestList';
  items: IPodCertificateRequest[];
  metadata?: metaV1.IListMeta;
}

export interface IPodCertificateRequestSpec {
  maxExpirationSeconds?: number;
  nodeName: string;
  nodeUID: string;
  podName: string;
  podUID: string;
  serviceAccountName: string;
  serviceAccountUID: string;
  signerName: string;
  stubPKCS10Request: string;
  unverifiedUserAnnotations?: { [key: string]: string };
}

export interface IPodCertificateRequestStatus {
  beginRefreshAt?: string;
  certificateChain?: string;
  conditions?: metaV1.ICondition[];
  notAfter?: string;
  notBefore?: string;
}
