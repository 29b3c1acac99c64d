/** An AlertReceiver gets the cluster's problems as alerts. Its CRD is installed on first use. */
import { withSchemaRevision } from '../custom/schema-revision.js';
import type { Condition, KubeObject } from '../meta/object.js';
import type { Severity } from '../problems/problem.js';
import {
  destinationProperties,
  type DestinationSpec,
  namespacesProperty,
  ownDefinition,
} from './destination-schema.js';

export const ALERT_RECEIVER_TYPE = 'alertreceivers.troupe.dev';

/** An alert that the receiver has accepted and that is not resolved yet. */
export interface FiringAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly startsAt: string;
}

/** An alert whose post has failed. */
export interface UnpostedAlert extends FiringAlert {
  readonly description: string;
}

export interface AlertReceiver extends KubeObject {
  readonly spec: DestinationSpec & {
    readonly type: 'Alertmanager' | 'Webhook';
    readonly namespaces?: readonly string[];
    readonly minSeverity?: Severity;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly firing?: readonly FiringAlert[];
    readonly unposted?: readonly UnpostedAlert[];
  };
}

const text = { type: 'string' };
const labels = { type: 'object', additionalProperties: text };
const listOf = (properties: object) => ({ type: 'array', items: { type: 'object', properties } });

const definition = ownDefinition({
  kind: 'AlertReceiver',
  description: 'An Alertmanager or a webhook to which the problems of the cluster are posted.',
  spec: {
    type: 'object',
    required: ['type'],
    'x-kubernetes-validations': [
      {
        rule: 'has(self.url) || has(self.secretName)',
        message: 'set url, or secretName for a Secret with the key url',
      },
    ],
    properties: {
      type: { description: 'The protocol.', type: 'string', enum: ['Alertmanager', 'Webhook'] },
      ...destinationProperties("Alertmanager's base URL, or the webhook's URL."),
      namespaces: namespacesProperty(
        'Posts only the problems of these namespaces. Defaults to all problems, including those of nodes.',
      ),
      minSeverity: {
        description: 'The lowest severity to post.',
        type: 'string',
        enum: ['warning', 'critical'],
        default: 'warning',
      },
      labels: {
        description: "Labels to add to each alert, such as the cluster's name.",
        type: 'object',
        maxProperties: 10,
        additionalProperties: { type: 'string', minLength: 1, maxLength: 100 },
        'x-kubernetes-validations': [
          {
            rule: "self.all(name, name.matches('^[a-zA-Z][a-zA-Z0-9_]{0,62}$'))",
            message: 'label names consist of letters, digits and underscores',
          },
        ],
      },
    },
  },
  status: {
    type: 'object',
    properties: {
      conditions: listOf({ type: text, status: text, reason: text, message: text, lastTransitionTime: text }),
      firing: { description: 'The alerts that the receiver has accepted.', ...listOf({ labels, startsAt: text }) },
      unposted: {
        description: 'The alerts that are posted once the receiver is reachable.',
        ...listOf({ labels, startsAt: text, description: text }),
      },
    },
  },
  columns: [
    { name: 'Type', type: 'string', jsonPath: '.spec.type' },
    { name: 'Ready', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].status' },
    { name: 'Message', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].message' },
  ],
});

export const alertReceiverDefinition = withSchemaRevision(1, definition);
