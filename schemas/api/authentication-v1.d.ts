// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IBoundObjectReference {
  apiVersion?: string;
  kind?: string;
  name?: string;
  uid?: string;
}

export interface ISelfSubjectReview {
  apiVersion: 'authentication.k8s.io/v1';
  kind: 'SelfSubjectReview';
  metadata?: metaV1.IObjectMeta;
  status?: ISelfSubjectReviewStatus;
}

export interface ISelfSubjectReviewStatus {
  userInfo?: IUserInfo;
}

export interface ITokenRequest {
  apiVersion: 'authentication.k8s.io/v1';
  kind: 'TokenRequest';
  metadata?: metaV1.IObjectMeta;
  spec?: ITokenRequestSpec;
  status?: ITokenRequestStatus;
}

export interface ITokenRequestSpec {
  attestations?: { [key: string]: string[] };
  audiences?: string[];
  boundObjectRef?: IBoundObjectReference;
  expirationSeconds?: number;
}

export interface ITokenRequestStatus {
  expirationTimestamp?: string;
  token?: string;
}

export interface ITokenReview {
  apiVersion: 'authentication.k8s.io/v1';
  kind: 'TokenReview';
  metadata?: metaV1.IObjectMeta;
  spec: ITokenReviewSpec;
  status?: ITokenReviewStatus;
}

export interface ITokenReviewSpec {
  audiences?: string[];
  token: string;
}

export interface ITokenReviewStatus {
  audiences?: string[];
  authenticated?: boolean;
  error?: string;
  user?: IUserInfo;
}

export interface IUserInfo {
  extra?: { [key: string]: string[] };
  groups?: string[];
  uid?: string;
  username?: string;
}
