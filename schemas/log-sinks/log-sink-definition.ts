/** The CRD of LogSinks, which is installed on first use. */
import type { CustomResourceDefinition, PrinterColumn } from '../custom/definition.js';
import { LOG_SINK_TYPE, SECRET_NAMESPACE } from './log-sink.js';

const text = (description: string) => ({ description, type: 'string' });
const count = (description: string) => ({ description, type: 'integer', format: 'int64' });
const namespaces = (description: string) => ({
  description,
  type: 'array',
  minItems: 1,
  maxItems: 1_024,
  items: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$' },
});

const podSelector = {
  description: 'Only the logs of pods with these labels are sent. It does not apply to Events.',
  type: 'object',
  properties: {
    matchLabels: { type: 'object', additionalProperties: { type: 'string' } },
    matchExpressions: {
      type: 'array',
      items: {
        type: 'object',
        required: ['key', 'operator'],
        properties: {
          key: { type: 'string' },
          operator: { type: 'string', enum: ['In', 'NotIn', 'Exists', 'DoesNotExist'] },
          values: { type: 'array', items: { type: 'string' } },
        },
      },
    },
  },
};

const spec = {
  type: 'object',
  required: ['type', 'url'],
  'x-kubernetes-validations': [
    { rule: "self.type != 'OTLP' || !has(self.bulk)", message: 'bulk applies only to Elasticsearch and OpenSearch' },
    {
      rule: "self.delivery != 'Direct' || !self.url.matches('^https?://[^/]*[.]svc([.]cluster[.]local)?(:[0-9]+)?(/|$)')",
      message: 'nodes cannot send directly to a Service name; use delivery ControlPlane',
    },
  ],
  properties: {
    type: { ...text('The kind of engine.'), enum: ['Elasticsearch', 'OpenSearch', 'OTLP'] },
    url: {
      ...text(
        'The base URL of the engine, without credentials or a query. For OTLP, /v1/logs is appended unless it is present. The host NAME.NAMESPACE.svc refers to a Service.',
      ),
      maxLength: 2_048,
      pattern: '^https?://[^/?#@\\s]+(/[^?#\\s]*)?$',
    },
    secretName: {
      ...text(
        `A Secret in ${SECRET_NAMESPACE}, with any of the keys username, password, token, apiKey, ca.crt, tls.crt, tls.key and header.NAME.`,
      ),
      minLength: 1,
      maxLength: 253,
    },
    clusterName: {
      ...text('Identifies this cluster in every record, and is the last part of the names of the data streams.'),
      default: 'default',
      maxLength: 63,
      pattern: '^[a-z0-9][-a-z0-9_]*$',
    },
    sources: {
      description: "What is sent: the logs of containers, Kubernetes Events, and the logs of Troupe's processes.",
      type: 'array',
      minItems: 1,
      'x-kubernetes-list-type': 'set' as const,
      items: { type: 'string', enum: ['Containers', 'Events', 'System'] },
      default: ['Containers', 'Events'],
    },
    namespaces: namespaces('Only the logs and Events of these namespaces are sent.'),
    excludeNamespaces: namespaces('The logs and Events of these namespaces are not sent.'),
    podSelector,
    delivery: {
      ...text(
        'ControlPlane sends through the hosts, and keeps the credentials off the nodes. Direct gives the credentials to every node, which connects to the engine itself.',
      ),
      enum: ['ControlPlane', 'Direct'],
      default: 'ControlPlane',
    },
    maxBytesPerSecond: {
      ...count('The most log text that one node sends per second, before compression.'),
      minimum: 1_024,
      maximum: 1_073_741_824,
      default: 10_485_760,
    },
    bulk: {
      description: 'Settings for Elasticsearch and OpenSearch.',
      type: 'object',
      properties: {
        installTemplate: {
          description: 'Whether the index template is created if it is missing. Defaults to true.',
          type: 'boolean',
        },
        parseJson: {
          description: 'Whether a line that is a JSON object is also stored in the field json. Defaults to true.',
          type: 'boolean',
        },
      },
    },
  },
};

const condition = {
  type: 'object',
  required: ['type', 'status'],
  properties: {
    type: { type: 'string' },
    status: { type: 'string' },
    reason: { type: 'string' },
    message: { type: 'string' },
    observedGeneration: { type: 'integer', format: 'int64' },
    lastTransitionTime: { type: 'string', format: 'date-time' },
  },
};

const status = {
  type: 'object',
  properties: {
    conditions: { type: 'array', items: condition },
    lagSeconds: count('The age of the oldest line that is known to be undelivered.'),
    pendingBytes: count('The log text that nodes have yet to send.'),
    deliveredLines: count('The lines and Events that the engine has acknowledged.'),
    simplifiedLines: count('The delivered lines that the engine accepted only without labels and parsed JSON.'),
    rejectedLines: count('The lines that the engine has refused for good.'),
    gaps: count("The number of places where lines were dropped from a node's archive before they were sent."),
    lostEvents: count('The Events that expired before they were sent, and were not kept in memory.'),
    heldEvents: count("The expired Events that wait in a host's memory. They count as lost if that host stops."),
    lastRejection: text("The engine's explanation for the last rejected or simplified line."),
    eventsResourceVersion: text('The resourceVersion up to which Events have been delivered.'),
  },
};

const columns: readonly PrinterColumn[] = [
  { name: 'Type', type: 'string', jsonPath: '.spec.type' },
  { name: 'Ready', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].status' },
  { name: 'Reason', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].reason' },
  { name: 'Lag', type: 'integer', jsonPath: '.status.lagSeconds' },
  { name: 'Delivered', type: 'integer', jsonPath: '.status.deliveredLines' },
  { name: 'Rejected', type: 'integer', jsonPath: '.status.rejectedLines' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  { name: 'URL', type: 'string', jsonPath: '.spec.url', priority: 1 },
];

export const logSinkDefinition: CustomResourceDefinition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: LOG_SINK_TYPE, uid: '', resourceVersion: '', creationTimestamp: '' },
  spec: {
    group: 'troupe.dev',
    scope: 'Cluster',
    names: { kind: 'LogSink', plural: 'logsinks', singular: 'logsink', listKind: 'LogSinkList' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        additionalPrinterColumns: columns,
        schema: {
          openAPIV3Schema: {
            description: "An engine to which Troupe sends the cluster's logs and Events, at least once.",
            type: 'object',
            required: ['spec'],
            properties: {
              apiVersion: { type: 'string' },
              kind: { type: 'string' },
              metadata: { type: 'object' },
              spec,
              status,
            },
          },
        },
      },
    ],
  },
};
