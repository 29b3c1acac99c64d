/** Describes the kind that a mutation changes: its merge schema, and how to prune and default the result. */
import { valuesOf } from '../../schemas/apply/kind-fields.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ValueSchema } from '../../schemas/meta/value-schema.js';
import { normalizeObject } from '../../schemas/openapi/structural.js';
import { hasOwnKind, kindOf } from '../matching/write-names.js';
import { MutationError } from './mutated-object.js';

export interface ObjectForm {
  readonly schema: ValueSchema;
  /** Prunes and defaults `after`, or returns `before` if nothing changed. Throws MutationError for a wrong type. */
  completed(before: KubeObject, after: KubeObject): KubeObject;
}

export function formOf(version: KindDefinition, subresource: string): ObjectForm {
  const isOwn = hasOwnKind(version, subresource);
  const schema = isOwn ? ownSchema(version, subresource) : version.schema;
  const custom = isOwn ? undefined : version.custom;
  return {
    schema: valuesOf({ schema, ...(custom && { custom }) }),
    completed(before, after) {
      if (after === before) return before;
      const { object, error } = custom?.prune(after) ?? normalizeObject(after, schema, 'Ignore');
      if (error !== undefined) throw new MutationError(error);
      const complete = cloneJson(object) as KubeObject;
      if (!isOwn) version.applyDefaults(complete);
      return complete;
    },
  };
}

/** Returns the full definition name of a subresource's own kind, such as Scale, Binding or Eviction. */
function ownSchema(definition: KindDefinition, subresource: string): string {
  const { group, version, kind } = kindOf(definition, subresource);
  return `io.k8s.api.${group.split('.')[0] || 'core'}.${version}.${kind}`;
}
