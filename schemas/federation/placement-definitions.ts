/** The CRDs of Placements and Allocations, which are installed on first use. */
import type { CustomResourceDefinition, PrinterColumn } from '../custom/definition.js';
import { withSchemaRevision } from '../custom/schema-revision.js';

const string = { type: 'string' };
const integer = { type: 'integer', format: 'int64' };
const anyObject = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const text = (description: string) => ({ description, type: 'string', minLength: 1, maxLength: 317 });
const object = (properties: object, required?: readonly string[]) => ({
  type: 'object',
  properties,
  ...(required && { required }),
});
const list = (items: object, maxItems?: number) => ({ type: 'array', items, ...(maxItems && { maxItems }) });
const atLeastOne = (description: string) => ({ description, type: 'integer', format: 'int32', minimum: 1, default: 1 });

const selector = (description: string) => ({
  description,
  'x-kubernetes-map-type': 'atomic',
  ...object({
    matchLabels: { type: 'object', additionalProperties: string },
    matchExpressions: list(object({ key: string, operator: string, values: list(string) }, ['key', 'operator']), 32),
  }),
});

const reference = (name: string) => ({
  group: { description: 'The API group. Needed only if several groups have the kind.', type: 'string' },
  kind: text('The kind, such as ConfigMap.'),
  name: text(name),
});

const override = object(
  {
    clusters: selector('The members that receive the patched object. Defaults to all.'),
    sites: selector('Replaces clusters in a Placement for sites.'),
    target: object(reference('The name of the object. Defaults to all objects of the kind.'), ['kind']),
    patch: { description: 'A strategic merge patch or, for a custom resource, a JSON merge patch.', ...anyObject },
  },
  ['target', 'patch'],
);

const spread = {
  by: text('A label of ClusterProfiles. Members without it receive no replicas.'),
  minGroups: atLeastOne('How many values of the label the replicas must cover.'),
};

const rollout = {
  stagesBy: text('A label of ClusterProfiles. Each value is a stage, and members without the label come last.'),
  order: { description: 'The stages that come first. The others follow in sorted order.', ...list(string, 64) },
  maxUnavailable: {
    description: 'The number or percentage of members that update at once, at least one. Defaults to a whole stage.',
    'x-kubernetes-int-or-string': true,
  },
};

const failover = {
  after: { ...text('How long a member must be unreachable, such as 90s.'), default: '5m' },
  maxClusters: atLeastOne('How many members may be failed over at a time.'),
  failback: { description: 'Whether replicas return to a member that is back.', type: 'boolean', default: true },
};

const placementSpec = {
  clusters: selector('Selects members by the labels of their ClusterProfiles. Defaults to all.'),
  sites: selector(
    'Selects Sites by their labels, and {} selects all. It replaces clusters in a namespace with the label troupe.dev/federated=sites.',
  ),
  workloads: selector(
    'Selects workloads by their labels. Defaults to all. If several Placements match, the oldest wins.',
  ),
  replicas: {
    description:
      'Duplicate runs all replicas in each member. Divide auctions them among the members. Both run a StatefulSet, Job or CronJob in one member. DuplicateAll runs these in each member too.',
    type: 'string',
    enum: ['Duplicate', 'DuplicateAll', 'Divide'],
    default: 'Duplicate',
  },
  spread: { description: 'Divides replicas evenly among groups of members.', ...object(spread, ['by']) },
  overrides: { description: 'Patches for some members, applied in order.', ...list(override, 256) },
  rollout: { description: 'Updates workloads in stages, and halts if a member fails.', ...object(rollout) },
  failover: { description: 'Replaces the divided replicas of an unreachable member.', ...object(failover) },
  clusterResources: {
    description: 'Cluster-scoped objects that the members receive too. Only administrators may use it.',
    ...list(object(reference('The name of the object.'), ['kind', 'name']), 256),
  },
};

const condition = {
  type: string,
  status: string,
  reason: string,
  message: string,
  observedGeneration: integer,
  lastTransitionTime: { type: 'string', format: 'date-time' },
};

const pendingObject = object({ object: string, reason: string, message: string, stage: string });

const placementStatus = {
  // Tools that wait for readiness treat an object without observedGeneration as ready.
  observedGeneration: { ...integer, default: -1 },
  clusters: integer,
  reachableClusters: integer,
  objects: integer,
  readyObjects: integer,
  pending: list(pendingObject),
  releases: list(object({ name: string, recordUid: string, pending: pendingObject })),
  stages: list(object({ name: string, clusters: integer, reachableClusters: integer })),
  conditions: list(object(condition, ['type', 'status'])),
};

function definitionOf(kind: string, description: string, columns: readonly PrinterColumn[], fields: object, more = {}) {
  const singular = kind.toLowerCase();
  const properties = { apiVersion: string, kind: string, metadata: { type: 'object' }, ...fields };
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    additionalPrinterColumns: [...columns, { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }],
    schema: { openAPIV3Schema: { description, ...object(properties) } },
    ...more,
  };
  const names = { kind, plural: `${singular}s`, singular, listKind: `${kind}List` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${singular}s.troupe.dev`, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { group: 'troupe.dev', scope: 'Namespaced', names, versions: [version] },
  } as CustomResourceDefinition;
}

const ready = (field: string) => `.status.conditions[?(@.type=="Ready")].${field}`;

const placement = definitionOf(
  'Placement',
  'Sends the objects of a federated namespace to members.',
  [
    { name: 'Replicas', type: 'string', jsonPath: '.spec.replicas' },
    { name: 'Clusters', type: 'integer', jsonPath: '.status.clusters' },
    { name: 'Reachable', type: 'integer', jsonPath: '.status.reachableClusters' },
    { name: 'Ready', type: 'string', jsonPath: ready('status') },
    { name: 'Reason', type: 'string', jsonPath: ready('reason') },
    { name: 'Message', type: 'string', jsonPath: ready('message'), priority: 1 },
  ],
  { spec: { ...object(placementSpec), default: {} }, status: { ...object(placementStatus), default: {} } },
  { subresources: { status: {} } },
);

const share = {
  name: string,
  replicas: integer,
  weight: integer,
  surplus: integer,
  failedOver: { type: 'boolean' },
  standIns: integer,
};

const allocationSpec = {
  type: string,
  uid: string,
  placement: string,
  mode: string,
  clusters: list(object(share, ['name', 'replicas', 'weight'])),
  storeGeneration: integer,
  approved: anyObject,
  failures: list(object({ name: string, revision: string, version: string, message: string })),
};

const allocation = definitionOf(
  'Allocation',
  "The members that run a workload, and its latest auction. Only the hub's controller writes it.",
  [
    { name: 'Placement', type: 'string', jsonPath: '.spec.placement' },
    { name: 'Mode', type: 'string', jsonPath: '.spec.mode' },
  ],
  { spec: object(allocationSpec, ['type', 'uid', 'placement', 'mode', 'clusters']), status: anyObject },
);

export const placementDefinitions: readonly CustomResourceDefinition[] = [withSchemaRevision(2, placement), allocation];
