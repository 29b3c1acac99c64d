// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IStorageVersionMigration {
  apiVersion: 'storagemigration.k8s.io/v1';
  kind: 'StorageVersionMigration';
  metadata?: metaV1.IObjectMeta;
  spec?: IStorageVersionMigrationSpec;
  status?: IStorageVersionMigrationStatus;
}

export interface IStorageVersionMigrationList {
  apiVersion: 'storagemigration.k8s.io/v1';
  kind: 'StorageVersionMigrationList';
  items: IStorageVersionMigration[];
  metadata?: metaV1.IListMeta;
}

export interface IStorageVersionMigrationSpec {
  resource: metaV1.IGroupResource;
}

export interface IStorageVersionMigrationStatus {
  conditions?: metaV1.ICondition[];
  resourceVersion?: string;
}
