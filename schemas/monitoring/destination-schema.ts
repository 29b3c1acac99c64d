/** The parts that the CRDs of AlertReceivers and PrometheusMetrics share. */
import type { CustomResourceDefinition, PrinterColumn } from '../custom/definition.js';

/** A server that an administrator names. */
export interface DestinationSpec {
  readonly url?: string;
  readonly secretName?: string;
}

/** Only Secrets of this namespace are sent to a server. */
export const DESTINATION_SECRETS_NAMESPACE = 'kube-system';

export const destinationProperties = (urlDescription: string) => ({
  url: {
    description: `${urlDescription} A host of the form NAME.NAMESPACE.svc is a Service of the cluster.`,
    type: 'string',
    maxLength: 2_048,
    pattern: '^https?://[^\\s/@#?]+(/[^\\s#]*)?$',
  },
  secretName: {
    description:
      'A Secret in kube-system with any of the keys url, authorization (the value of the Authorization header) and ca.crt.',
    type: 'string',
    minLength: 1,
    maxLength: 253,
  },
});

export const namespacesProperty = (description: string) => ({
  description,
  type: 'array',
  minItems: 1,
  maxItems: 1_000,
  items: { type: 'string', maxLength: 63 },
});

interface OwnKind {
  readonly kind: string;
  readonly description: string;
  readonly spec: object;
  readonly status?: object;
  readonly columns: readonly PrinterColumn[];
}

/** Defines a cluster-scoped kind of the group troupe.dev. */
export function ownDefinition({ kind, description, spec, status, columns }: OwnKind): CustomResourceDefinition {
  const singular = kind.toLowerCase();
  const text = { type: 'string' };
  const properties = { apiVersion: text, kind: text, metadata: { type: 'object' }, spec, ...(status && { status }) };
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    ...(status && { subresources: { status: {} } }),
    additionalPrinterColumns: [...columns, { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }],
    schema: { openAPIV3Schema: { description, type: 'object', required: ['spec'], properties } },
  };
  const names = { kind, plural: `${singular}s`, singular, listKind: `${kind}List` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${singular}s.troupe.dev`, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { group: 'troupe.dev', scope: 'Cluster', names, versions: [version] },
  } as CustomResourceDefinition;
}
