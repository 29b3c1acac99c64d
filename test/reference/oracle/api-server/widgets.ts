/** A custom type whose field `size` of v1 is `replicas` in v2, with a conversion webhook. */
import type { FieldShape, TypeShape } from '../../../../schemas/openapi/table.js';
import { type ApiClient, type Json, repeatUntil, setUp } from './api-client.js';
import type { Subject } from './subjects.js';

const GROUP = 'oracle.example.test';
const COUNTS = { v1: 'size', v2: 'replicas' } as const;
const META = 'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta';

const specOf = (count: string): TypeShape => ({
  fields: {
    [count]: { type: 'int32' },
    color: { type: 'string', default: 'red' },
    tags: { shape: 'list', type: 'string', listType: 'set' },
    args: { shape: 'list', type: 'string' },
    settings: { shape: 'map', type: 'string' },
    parts: { shape: 'list', ref: 'Part', listType: 'map', listMapKeys: ['name'] },
  },
});

const rootOf = (spec: string): TypeShape => ({
  fields: { metadata: { ref: META }, spec: { ref: spec }, status: { ref: 'WidgetStatus' } },
});

export const widgetTypes: Readonly<Record<string, TypeShape>> = {
  'v1.Widget': rootOf('v1.WidgetSpec'),
  'v2.Widget': rootOf('v2.WidgetSpec'),
  'v1.WidgetSpec': specOf(COUNTS.v1),
  'v2.WidgetSpec': specOf(COUNTS.v2),
  Part: { fields: { name: { type: 'string', required: true }, weight: { type: 'int32', default: 1 } } },
  WidgetStatus: { fields: { ready: { type: 'int32' }, message: { type: 'string' } } },
};

export const widgets: Subject = {
  kind: 'Widget',
  plural: 'widgets',
  namespaced: true,
  stored: true,
  subresources: ['status', 'scale'],
  versions: Object.entries(COUNTS).map(([version, count]) => ({
    apiVersion: `${GROUP}/${version}`,
    schema: `${version}.Widget`,
    valid: { spec: { [count]: 1, parts: [{ name: 'x' }] }, status: { ready: 1 } },
  })),
};

function schemaOf({ shape, ref, type, listType, listMapKeys, default: value }: FieldShape): Json {
  if (ref === META) return { type: 'object' };
  const item = ref ? objectSchemaOf(ref) : { type: type === 'int32' ? 'integer' : type, default: value };
  if (shape === 'map') return { type: 'object', additionalProperties: item };
  const merging = { 'x-kubernetes-list-type': listType, 'x-kubernetes-list-map-keys': listMapKeys };
  return shape ? { type: 'array', items: item, ...merging } : item;
}

function objectSchemaOf(type: string): Json {
  const fields = Object.entries(widgetTypes[type]!.fields);
  return {
    type: 'object',
    properties: Object.fromEntries(fields.map(([name, field]) => [name, schemaOf(field)])),
    required: fields.filter(([, { required }]) => required).map(([name]) => name),
  };
}

export function convertWidget(widget: Json, apiVersion: string): Json {
  if (!widget.spec) return { ...widget, apiVersion };
  const { size, replicas, ...spec } = widget.spec;
  return {
    ...widget,
    apiVersion,
    spec: { ...spec, [apiVersion.endsWith('v1') ? 'size' : 'replicas']: size ?? replicas },
  };
}

/** Installs the type or changes its storage version, and waits until the server uses the new definition. */
export async function storeWidgetsAs(api: ApiClient, storage: string, clientConfig: object): Promise<void> {
  const versions = Object.entries(COUNTS).map(([name, count]) => {
    const openAPIV3Schema = objectSchemaOf(`${name}.Widget`);
    openAPIV3Schema.properties.storedAs = { type: 'string', enum: [storage] };
    const scale = { specReplicasPath: `.spec.${count}`, statusReplicasPath: '.status.ready' };
    const subresources = { status: {}, scale };
    return { name, served: true, storage: name === storage, schema: { openAPIV3Schema }, subresources };
  });
  const conversion = { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } };
  await setUp(api, `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.${GROUP}`, {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `widgets.${GROUP}` },
    spec: { group: GROUP, scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions, conversion },
  });
  const probe = { apiVersion: `${GROUP}/v1`, kind: 'Widget', metadata: { name: 'probe' }, storedAs: storage };
  await repeatUntil(() => api('POST', `/apis/${GROUP}/v1/namespaces/default/widgets?dryRun=All`, probe));
}
