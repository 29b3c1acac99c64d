/** The CRDs of helm.troupe.dev, which are installed on first use. */
import type { CustomResourceDefinition, PrinterColumn } from '../custom/definition.js';
import { withSchemaRevision } from '../custom/schema-revision.js';
import { HELM_GROUP } from './helm-chart.js';
import { helmChartRules, helmChartSpecSchema, releaseName } from './helm-chart-schema.js';

const string = { type: 'string' };
const strings = { type: 'array', items: string };
const text = (description: string) => ({ description, type: 'string' });
const time = (description: string) => ({ description, type: 'string', format: 'date-time' });
const count = (description: string) => ({ description, type: 'integer', format: 'int64' });

const conditions = {
  type: 'array',
  items: {
    type: 'object',
    required: ['type', 'status'],
    properties: {
      type: string,
      status: string,
      reason: string,
      message: string,
      observedGeneration: { type: 'integer', format: 'int64' },
      lastTransitionTime: { type: 'string', format: 'date-time' },
    },
  },
};

const ready = (field: string) => `.status.conditions[?(@.type=="Ready")].${field}`;

function definitionOf(kind: string, columns: readonly PrinterColumn[], schema: object, spec: object, status: object) {
  const singular = kind.toLowerCase();
  const properties = {
    apiVersion: string,
    kind: string,
    metadata: { type: 'object' },
    spec,
    status: { type: 'object', properties: { conditions, ...status } },
  };
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    subresources: { status: {} },
    additionalPrinterColumns: [
      ...columns,
      { name: 'Ready', type: 'string', jsonPath: ready('status') },
      { name: 'Reason', type: 'string', jsonPath: ready('reason') },
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
      { name: 'Message', type: 'string', jsonPath: ready('message'), priority: 1 },
    ],
    schema: { openAPIV3Schema: { ...schema, type: 'object', required: ['spec'], properties } },
  };
  const names = { kind, plural: `${singular}s`, singular, listKind: `${kind}List` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${singular}s.${HELM_GROUP}`, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { group: HELM_GROUP, scope: 'Namespaced', names, versions: [version] },
  } as CustomResourceDefinition;
}

const helmChart = definitionOf(
  'HelmChart',
  [
    { name: 'Chart', type: 'string', jsonPath: '.spec.chart' },
    { name: 'Version', type: 'string', jsonPath: '.status.chartVersion' },
    { name: 'Revision', type: 'integer', jsonPath: '.status.revision' },
  ],
  {
    description: 'A Helm release that the cluster installs and upgrades as a service account.',
    'x-kubernetes-validations': helmChartRules,
  },
  helmChartSpecSchema,
  {
    observedGeneration: count('The generation that the conditions describe.'),
    revision: count("The release's deployed revision."),
    chartVersion: text('The version of the chart that was last installed.'),
    chartDigest: text('The SHA-256 of the chart archive that was last installed.'),
    appliedInputs: text('A hash of the spec and the Secrets that were last installed.'),
    keptObjects: { ...strings, description: 'The objects with data that the last upgrade kept instead of deleting.' },
    rolloutSteps: { ...strings, description: 'Hashes of the latest steps of the rollout to members or sites.' },
    failures: count('The number of consecutive failed attempts.'),
    failedInputs: text('A hash of the spec and the Secrets with which the last attempt failed.'),
    lastError: text('The error of the last failed attempt.'),
    nextAttemptTime: time('When the failed attempt is repeated.'),
  },
);

const helmRollback = definitionOf(
  'HelmRollback',
  [
    { name: 'Release', type: 'string', jsonPath: '.spec.releaseName' },
    { name: 'To', type: 'integer', jsonPath: '.spec.revision' },
    { name: 'Requester', type: 'string', jsonPath: '.spec.requester.username' },
  ],
  { description: 'A request to roll back a Helm release, with the permissions of the user who created it.' },
  {
    type: 'object',
    required: ['releaseName', 'revision'],
    properties: {
      releaseName: releaseName('A release in the namespace of the HelmRollback.'),
      revision: { ...count('The revision to restore.'), minimum: 1, maximum: 2_147_483_647 },
      requester: {
        description: 'The user who created the HelmRollback. Set by the API server.',
        type: 'object',
        properties: {
          username: string,
          uid: string,
          groups: strings,
          extra: { type: 'object', additionalProperties: strings },
        },
      },
    },
    'x-kubernetes-validations': [{ rule: 'self == oldSelf', message: 'spec is immutable' }],
  },
  {
    startRevision: count("The release's newest revision before the first attempt."),
    revision: count('The revision that the rollback created.'),
    completionTime: time('When the rollback succeeded or failed. The object is deleted a day later.'),
  },
);

export const helmDefinitions: readonly CustomResourceDefinition[] = [withSchemaRevision(2, helmChart), helmRollback];
