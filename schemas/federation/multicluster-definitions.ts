/** The CRDs of multicluster.x-k8s.io, which are installed on first use. The field names are SIG Multicluster's. */
import type { CustomResourceDefinition, PrinterColumn } from '../custom/definition.js';
import { MULTICLUSTER_GROUP } from './cluster-profile.js';

const string = { type: 'string' };
const integer = { type: 'integer', format: 'int64' };
const opaque = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const flag = (description: string) => ({ description, type: 'boolean' });
export const listOf = (items: object) => ({ type: 'array', items });
export const objectOf = (properties: object, ...required: string[]) => ({
  type: 'object',
  properties,
  ...(required.length > 0 && { required }),
});
const time = { type: 'string', format: 'date-time' };

export const conditions = listOf(
  objectOf(
    {
      type: string,
      status: string,
      reason: string,
      message: string,
      observedGeneration: integer,
      lastTransitionTime: time,
    },
    'type',
    'status',
  ),
);

export const conditionColumn = (name: string, type: string, field = 'status'): PrinterColumn => ({
  name,
  type: 'string',
  jsonPath: `.status.conditions[?(@.type=="${type}")].${field}`,
});

function definitionOf(kind: string, description: string, columns: PrinterColumn[], spec: object, status: object) {
  const singular = kind.toLowerCase();
  const properties = { apiVersion: string, kind: string, metadata: { type: 'object' }, spec, status };
  const version = {
    name: 'v1alpha1',
    served: true,
    storage: true,
    subresources: { status: {} },
    additionalPrinterColumns: [...columns, { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }],
    schema: { openAPIV3Schema: { description, ...objectOf(properties, 'spec') } },
  };
  const names = { kind, plural: `${singular}s`, singular, listKind: `${kind}List` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${singular}s.${MULTICLUSTER_GROUP}`, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { group: MULTICLUSTER_GROUP, scope: 'Namespaced', names, versions: [version] },
  } as CustomResourceDefinition;
}

const clusterProfile = definitionOf(
  'ClusterProfile',
  'A member of the federation. Deleting it revokes the member and leaves its workloads running.',
  [
    conditionColumn('Healthy', 'ControlPlaneHealthy'),
    conditionColumn('Synced', 'Synced'),
    { name: 'Version', type: 'string', jsonPath: '.status.version.kubernetes' },
  ],
  objectOf({ displayName: string, clusterManager: objectOf({ name: string }, 'name') }, 'clusterManager'),
  objectOf({
    conditions,
    version: objectOf({ kubernetes: string }),
    properties: listOf(objectOf({ name: string, value: string, lastObservedTime: time }, 'name', 'value')),
    credentialProviders: listOf(opaque),
    accessProviders: listOf(opaque),
    storeGeneration: {
      ...integer,
      description: "The generation of the hub's store that the Synced condition describes.",
    },
    heldAt: { ...string, description: 'The last change that the member accepted, if the hub has lost it.' },
    differingWorks: { ...listOf(string), description: 'Some Works that differ between a restored hub and the member.' },
  }),
);

const identifier = objectOf(
  { ordinal: integer, group: string, version: string, kind: string, resource: string, namespace: string, name: string },
  'ordinal',
);

/** Bounds the time for which one Work occupies its agent. */
const MANIFESTS_MAX = 100;

const manifest = {
  ...objectOf(
    {
      apiVersion: string,
      kind: string,
      metadata: { ...opaque, ...objectOf({ name: string, namespace: string }, 'name') },
    },
    'apiVersion',
    'kind',
    'metadata',
  ),
  ...opaque,
};

const work = definitionOf(
  'Work',
  'Objects that the member of this namespace should have.',
  [
    { name: 'Kind', type: 'string', jsonPath: '.spec.workload.manifests[0].kind' },
    conditionColumn('Applied', 'Applied'),
    conditionColumn('Reason', 'Applied', 'reason'),
  ],
  objectOf(
    {
      workload: objectOf({ manifests: { ...listOf(manifest), maxItems: MANIFESTS_MAX } }, 'manifests'),
      source: { ...opaque, description: 'The object from which the Work was made.' },
      tombstone: {
        description: 'Delete removes the objects from the member, which nothing else does. Orphan leaves them.',
        type: 'string',
        enum: ['Delete', 'Orphan'],
      },
      adopt: flag('Takes over objects that already exist in the member.'),
      replicasPath: { type: 'string', description: 'The field with the replicas. Defaults to .spec.replicas.' },
      memberOwnsReplicas: flag('Sets the replicas only when an object is created.'),
      singleton: flag('Is not created from the Work of a restored hub, because it may have moved to another member.'),
      runOnce: flag('Does not create the objects again after they have been deleted in the member.'),
    },
    'workload',
  ),
  objectOf({
    observedGeneration: integer,
    conditions,
    manifestConditions: listOf(objectOf({ identifier, conditions })),
    object: {
      ...objectOf({ generation: integer, replicas: integer, status: opaque }),
      description: 'The first object, as the member reports it.',
    },
    unschedulable: { ...integer, description: "The first object's pods that fit on no node of the member." },
  }),
);

export const multiclusterDefinitions: readonly CustomResourceDefinition[] = [clusterProfile, work];
