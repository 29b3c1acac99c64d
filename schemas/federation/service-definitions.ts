/** The CRDs of multi-cluster Services. The fields are those of SIG Multicluster's mcs-api v0.5. */
import type { CustomResourceDefinition, PrinterColumn } from '../custom/definition.js';
import { MULTICLUSTER_GROUP } from './cluster-profile.js';
import { conditionColumn, conditions, listOf, objectOf } from './multicluster-definitions.js';

const string = { type: 'string' };
const int32 = { type: 'integer', format: 'int32' };
const strings = (description: string) => ({ description, type: 'object', additionalProperties: string });
const pair = { ...listOf(string), maxItems: 2 };
const keyedBy = (key: string, list: object) => ({
  ...list,
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': [key],
});

interface Shape {
  readonly kind: string;
  readonly shortNames: string[];
  readonly description: string;
  readonly columns: PrinterColumn[];
  readonly spec: object;
  readonly status: object;
}

function definitionOf({ kind, shortNames, description, columns, spec, status }: Shape): CustomResourceDefinition {
  const singular = kind.toLowerCase();
  const properties = {
    apiVersion: string,
    kind: string,
    metadata: { type: 'object' },
    spec,
    status: objectOf({ ...status, conditions: keyedBy('type', conditions) }),
  };
  // CoreDNS and many manifests still use v1alpha1, which has the same fields.
  const versions = ['v1alpha1', 'v1beta1'].map((name) => ({
    name,
    served: true,
    storage: name === 'v1beta1',
    subresources: { status: {} },
    additionalPrinterColumns: [...columns, { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }],
    schema: { openAPIV3Schema: { description, ...objectOf(properties) } },
  }));
  const names = { kind, plural: `${singular}s`, singular, listKind: `${kind}List`, shortNames };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${singular}s.${MULTICLUSTER_GROUP}`, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { group: MULTICLUSTER_GROUP, scope: 'Namespaced', names, versions },
  } as CustomResourceDefinition;
}

const serviceExport = definitionOf({
  kind: 'ServiceExport',
  shortNames: ['svcex', 'svcexport'],
  description: 'Makes the Service of the same name reachable from the other members of the federation.',
  columns: ['Valid', 'Ready', 'Conflict'].map((type) => conditionColumn(type, type)),
  spec: objectOf({
    exportedLabels: strings('Labels for the ServiceImports.'),
    exportedAnnotations: strings('Annotations for the ServiceImports.'),
  }),
  status: {},
});

const port = objectOf({ name: string, protocol: string, appProtocol: string, port: int32 }, 'port');

const serviceImport = definitionOf({
  kind: 'ServiceImport',
  shortNames: ['svcim', 'svcimport'],
  description: 'A Service that members of the federation export. Its name is NAME.NAMESPACE.svc.clusterset.local.',
  columns: [
    { name: 'Type', type: 'string', jsonPath: '.spec.type' },
    { name: 'IP', type: 'string', jsonPath: '.spec.ips' },
    conditionColumn('Ready', 'Ready'),
    conditionColumn('Reachable', 'Reachable'),
  ],
  spec: objectOf(
    {
      type: { ...string, enum: ['ClusterSetIP', 'Headless'] },
      ports: { ...listOf(port), 'x-kubernetes-list-type': 'atomic' },
      ips: pair,
      ipFamilies: pair,
      sessionAffinity: string,
      sessionAffinityConfig: objectOf({ clientIP: objectOf({ timeoutSeconds: int32 }) }),
      internalTrafficPolicy: string,
      trafficDistribution: string,
    },
    'ports',
    'type',
  ),
  status: {
    clusters: keyedBy('cluster', listOf(objectOf({ cluster: string }, 'cluster'))),
    endpointSliceObjects: { ...string, enum: ['Present', 'Absent'] },
  },
});

export const serviceDefinitions: readonly CustomResourceDefinition[] = [serviceExport, serviceImport];
