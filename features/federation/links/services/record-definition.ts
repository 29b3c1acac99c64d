/** The type in which the hub stores what each member exports. It is defined when the first member reports. */
import type { MemberServices } from '../../../../schemas/multicluster/multicluster-service.js';

const GROUP = 'federation.troupe.dev';
export const RECORD_TYPE = `memberservicesets.${GROUP}`;
export const recordKind = { apiVersion: `${GROUP}/v1`, kind: 'MemberServiceSet' };

export interface RecordSpec {
  /** Identifies the cluster and key that wrote the record. It is void for any other. */
  readonly id: string;
  /** The generation of the hub's store in which the member wrote it. */
  readonly storeGeneration: number;
  readonly digest: string;
  readonly services: MemberServices;
}

const schema = {
  description: 'The Services that one member of the federation exports, and its gateway. Only the hub writes it.',
  type: 'object',
  properties: { spec: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
};

export const recordDefinition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: RECORD_TYPE },
  spec: {
    group: GROUP,
    scope: 'Namespaced',
    names: { kind: recordKind.kind, plural: 'memberservicesets', singular: 'memberserviceset' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }],
  },
};
