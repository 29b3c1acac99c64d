/** The CRDs of the API group scheduling.troupe.dev, which are installed on first use. */
import type { CustomResourceDefinition, PrinterColumn } from '../custom/definition.js';
import { QUEUE_POLICY_NAME } from './queue-policy.js';
import { scoringLimits } from './scoring-policy.js';

/** A selector is evaluated for every pod, so its size is bounded. */
const SELECTOR_ITEMS_MAX = 32;
const SHARE_WEIGHT_MAX = 10_000;
const SHARE_WEIGHTS_MAX = 10_000;
const RESERVATION_SECONDS_MAX = 86_400;

const string = { type: 'string' };
const time = { type: 'string', format: 'date-time' };
const integer = (minimum: number, maximum: number) => ({ type: 'integer', minimum, maximum });
const object = (properties: object, required?: readonly string[]) => ({
  type: 'object',
  properties,
  ...(required && { required }),
});
const list = (items: object, maxItems?: number) => ({ type: 'array', items, ...(maxItems && { maxItems }) });
const map = (values: object, maxProperties: number) => ({
  type: 'object',
  additionalProperties: values,
  maxProperties,
});

const labelValue = { type: 'string', maxLength: 63 };
const requirement = {
  ...object(
    {
      key: { type: 'string', minLength: 1, maxLength: 317 },
      operator: { type: 'string', enum: ['In', 'NotIn', 'Exists', 'DoesNotExist'] },
      values: list(labelValue, SELECTOR_ITEMS_MAX),
    },
    ['key', 'operator'],
  ),
  'x-kubernetes-validations': [
    {
      rule: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)",
      message: 'In and NotIn need values, and Exists and DoesNotExist take none',
    },
  ],
};

const scoringSpec = {
  podSelector: {
    description: 'Selects pods of all namespaces by their labels. Defaults to all pods.',
    'x-kubernetes-map-type': 'atomic',
    ...object({
      matchLabels: map(labelValue, SELECTOR_ITEMS_MAX),
      matchExpressions: list(requirement, SELECTOR_ITEMS_MAX),
    }),
  },
  weight: { description: 'Multiplies the points.', ...integer(1, scoringLimits.weightMax), default: 1 },
  validForSeconds: {
    description: 'How long the table counts after each change of status.renewTime.',
    ...integer(1, scoringLimits.validForSecondsMax),
  },
};

const scoringStatus = {
  nodes: {
    description: 'Points from 0 to 100 by node name. Other nodes have 0, and unknown names have no effect.',
    'x-kubernetes-map-type': 'atomic',
    ...map(integer(0, scoringLimits.pointsMax), scoringLimits.nodesMax),
  },
  renewTime: { description: 'The time of the last change. Update it to renew the table.', ...time },
};

const queueSpec = {
  fairShares: {
    description: 'If set, the namespace with the lowest weighted dominant share goes first within each priority.',
    ...object({
      weights: {
        description: 'Weights by namespace. Other namespaces have weight 1.',
        ...map(integer(1, SHARE_WEIGHT_MAX), SHARE_WEIGHTS_MAX),
      },
      ignoredResources: {
        description: 'Resources that do not count towards a share. The devices of a DRA driver are devices/DRIVER.',
        ...list(string, 64),
      },
    }),
  },
  gangReservation: {
    description: 'If set, freed capacity is reserved for the oldest pod group that could fit.',
    ...object({
      maxSeconds: {
        description: 'How long one pod group may hold the reservation in total.',
        ...integer(1, RESERVATION_SECONDS_MAX),
        default: 300,
      },
    }),
  },
};

const count = { type: 'integer' };
const queueStatus = {
  observedGeneration: count,
  shares: list(
    object({
      namespace: string,
      weight: count,
      dominantResource: string,
      dominantShare: { type: 'number' },
      waitingPods: count,
    }),
  ),
  reservations: list(object({ podGroup: string, heldSeconds: count, since: time })),
};

function definitionOf(kind: string, plural: string, columns: readonly PrinterColumn[], schema: object) {
  const group = 'scheduling.troupe.dev';
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    additionalPrinterColumns: [...columns, { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }],
    schema: { openAPIV3Schema: schema },
    subresources: { status: {} },
  };
  const names = { kind, plural, singular: kind.toLowerCase(), listKind: `${kind}List` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}`, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { group, scope: 'Cluster', names, versions: [version] },
  } as CustomResourceDefinition;
}

const typeMeta = { apiVersion: string, kind: string };

const scoringPolicy = definitionOf(
  'ScoringPolicy',
  'scoringpolicies',
  [
    { name: 'Weight', type: 'integer', jsonPath: '.spec.weight' },
    { name: 'Valid For', type: 'integer', jsonPath: '.spec.validForSeconds' },
    { name: 'Renewed', type: 'date', jsonPath: '.status.renewTime' },
  ],
  {
    description: 'Points that the scheduler adds to the scores of nodes on which a selected pod fits.',
    ...object(
      {
        ...typeMeta,
        metadata: { type: 'object' },
        spec: object(scoringSpec, ['validForSeconds']),
        status: object(scoringStatus, ['renewTime']),
      },
      ['spec'],
    ),
  },
);

const queuePolicy = definitionOf('QueuePolicy', 'queuepolicies', [], {
  description: `Turns on fair shares and gang reservations. Its name must be ${QUEUE_POLICY_NAME}.`,
  ...object({
    ...typeMeta,
    metadata: object({ name: { type: 'string', enum: [QUEUE_POLICY_NAME] } }),
    spec: object(queueSpec),
    status: object(queueStatus),
  }),
});

export const schedulingDefinitions: readonly CustomResourceDefinition[] = [queuePolicy, scoringPolicy];
