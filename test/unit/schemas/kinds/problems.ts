/** Helpers for the tests in this directory that prepare and validate objects of any kind as the resource actor does. */
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { textsOf } from './texts-of.js';

export const NOW = Date.parse('2026-01-01T00:05:00Z');
const CONTEXT = { nowMs: NOW, uuid: () => 'v' };

/** An object as it would be stored on create. It is not validated. */
export function created(kind: KindDefinition, fields: object, metadata: object = {}): any {
  const object = structuredClone({
    apiVersion: kind.group ? `${kind.group}/${kind.version}` : kind.version,
    kind: kind.kind,
    metadata: {
      name: 'x',
      uid: 'u',
      creationTimestamp: '2026-01-01T00:00:00Z',
      ...(kind.namespaced ? { namespace: 'default' } : {}),
      ...metadata,
    },
    ...fields,
  }) as KubeObject;
  kind.prepareForCreate?.(object, CONTEXT);
  kind.applyDefaults(object);
  return object;
}

/** The validation errors of a new object. */
export function problemsOf(kind: KindDefinition, fields: object, metadata: object = {}): string[] {
  const object = created(kind, fields, metadata);
  return textsOf([...kind.validate(object), ...(kind.validateCreate?.(object) ?? [])]);
}

/** Applies an update to a stored object. Returns the result and its validation errors. */
export function changed(kind: KindDefinition, previous: any, change: (next: any) => void) {
  const next = structuredClone(previous);
  change(next);
  kind.prepareForUpdate?.(next, previous, CONTEXT);
  kind.applyDefaults(next);
  return { next, problems: textsOf(kind.validateUpdate?.(next, previous)) };
}

/** Like `changed`, but through the status subresource. */
export function reported(kind: KindDefinition, previous: any, status: object) {
  const next = { ...structuredClone(previous), status: structuredClone(status) };
  kind.prepareForStatusUpdate?.(next, previous, CONTEXT);
  kind.applyDefaults(next);
  return { next, problems: textsOf(kind.validateStatusUpdate?.(next, previous)) };
}
