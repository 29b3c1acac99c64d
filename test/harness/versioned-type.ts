/** A custom type whose `spec.size` of v1 is `spec.replicas` of v2, with its conversion. */
export const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

const fieldOf = (version: string): string => (version.endsWith('v1') ? 'size' : 'replicas');

interface QueueOptions {
  readonly group?: string;
  readonly storage?: string;
  readonly versions?: readonly string[];
  /** Without it, the conversion strategy is None. */
  readonly clientConfig?: object | undefined;
  /** The default of `spec.note`. */
  readonly note?: string;
}

export function queueDefinition(options: QueueOptions) {
  const { group = 'example.com', storage = 'v1', versions = ['v1', 'v2'], clientConfig, note } = options;
  const schemaOf = (name: string) => ({
    type: 'object',
    properties: {
      spec: {
        type: 'object',
        properties: { [fieldOf(name)]: { type: 'integer' }, note: { type: 'string', default: note } },
      },
      status: { type: 'object' },
    },
  });
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `queues.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'queues', kind: 'Queue' },
      conversion: clientConfig
        ? { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } }
        : { strategy: 'None', webhook: null },
      versions: versions.map((name) => ({
        name,
        served: true,
        storage: name === storage,
        subresources: { status: {} },
        schema: { openAPIV3Schema: schemaOf(name) },
      })),
    },
  };
}

/** Answers a ConversionReview. */
export function convertQueues({ request: { uid, objects, desiredAPIVersion: apiVersion }, ...review }: any): object {
  const convertedObjects = objects.map(({ spec: { size, replicas, ...spec } = {} as any, ...object }: any) => ({
    ...object,
    apiVersion,
    spec: { ...spec, [fieldOf(apiVersion)]: size ?? replicas },
  }));
  return JSON.parse(JSON.stringify({ ...review, response: { uid, result: { status: 'Success' }, convertedObjects } }));
}
