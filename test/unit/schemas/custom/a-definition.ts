import type { CustomResourceDefinition, DefinitionVersion, JsonSchema } from '../../../../schemas/custom/definition.js';

/** A CRD for Widgets (example.com/v1) with the given schema for `spec`. */
export function aDefinition(spec: JsonSchema, version: Partial<DefinitionVersion> = {}): CustomResourceDefinition {
  return definitionOf({ type: 'object', properties: { spec } }, version);
}

export function definitionOf(schema: JsonSchema, version: Partial<DefinitionVersion> = {}): CustomResourceDefinition {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.example.com' } as CustomResourceDefinition['metadata'],
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'widgets', singular: 'widget', kind: 'Widget', listKind: 'WidgetList', shortNames: ['wd'] },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema }, ...version }],
    },
  };
}

export function aWidget(spec?: unknown, rest: object = {}): any {
  const creationTimestamp = '2026-01-02T03:04:05Z';
  const metadata = { name: 'w', namespace: 'default', uid: 'u', resourceVersion: '7', creationTimestamp };
  return { apiVersion: 'example.com/v1', kind: 'Widget', metadata, ...(spec === undefined ? {} : { spec }), ...rest };
}
