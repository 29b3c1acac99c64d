/** Builds the CustomResourceDefinition of a `resource`. */
import type { Resource } from '../definitions/resource.js';
import { groupOf, versionOf } from './names.js';

type OpenApi = Readonly<Record<string, unknown>>;

const ADDED_STATUS = {
  observedGeneration: { type: 'integer', format: 'int64', description: 'The last generation that was reconciled.' },
  timers: {
    type: 'object',
    additionalProperties: { type: 'string' },
    description: "When each of the operator's timers was started.",
  },
};

export const ADDED_STATUS_FIELDS = Object.keys(ADDED_STATUS);

export const propertiesOf = (schema: OpenApi | undefined) => (schema?.['properties'] ?? {}) as Record<string, OpenApi>;

function schemaOf({ definition: { spec, status, description } }: Resource): OpenApi {
  const isRequired = 'required' in spec.openApi && spec.presence !== 'defaulted';
  // No field of the status is required, because a timer may be saved before the first status.
  const { required: _required, ...statusSchema } = status?.openApi ?? {};
  return {
    type: 'object',
    ...(description && { description }),
    ...(isRequired && { required: ['spec'] }),
    properties: {
      // The API server applies the defaults of fields only if their parent exists.
      spec: isRequired ? spec.openApi : { default: {}, ...spec.openApi },
      status: { ...statusSchema, type: 'object', properties: { ...propertiesOf(statusSchema), ...ADDED_STATUS } },
    },
  };
}

/** Throws if a column names no field. */
function columnsOf(resource: Resource, schema: OpenApi): object[] {
  const columns = Object.entries(resource.definition.columns ?? {}).map(([name, path]) => {
    const field = path.split('.').reduce<OpenApi | undefined>((parent, key) => propertiesOf(parent)[key], schema);
    if (!field) throw new Error(`the column ${name} of ${resource.kind} refers to ${path}, which is not in the schema`);
    const type = ['integer', 'number', 'boolean'].find((one) => one === field['type']) ?? 'string';
    return { name, type, jsonPath: `.${path}` };
  });
  if (columns.some(({ name }) => name === 'Age')) return columns;
  return [...columns, { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }];
}

export function crdManifest(resource: Resource) {
  const { kind, plural, namespaced, definition } = resource;
  const [group, schema] = [groupOf(resource), schemaOf(resource)];
  const version = {
    name: versionOf(resource),
    served: true,
    storage: true,
    schema: { openAPIV3Schema: schema },
    subresources: { status: {} },
    additionalPrinterColumns: columnsOf(resource, schema),
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: namespaced ? 'Namespaced' : 'Cluster',
      names: { kind, plural, singular: kind.toLowerCase(), shortNames: definition.shortNames },
      versions: [version],
    },
  };
}
