/** Describes the kind that a mutation changes: its merge schema, and how to prune and default the result. */
import { valuesOf } from '../../schemas/apply/kind-fields.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ValueSchema } from '../../schemas/meta/value-schema.js';
import { normalizeObject } from '../../schemas/openapi/structural.js';
import { hasOwnKind, schemaOf } from '../matching/write-names.js';
import { MutationError } from './mutated-object.js';
import { inFormOf, withZeroValues } from '../../schemas/openapi/zero-values.js';

export interface ObjectForm {
  readonly schema: ValueSchema;
  /**
   * Calls `mutate` with the object as clients see it, and prunes and defaults the result. Returns `before` if nothing
   * changed. Throws MutationError for a wrong type.
   */
  mutated(before: KubeObject, mutate: (shown: KubeObject) => KubeObject): KubeObject;
}

export function formOf(version: KindDefinition, subresource: string): ObjectForm {
  const isOwn = hasOwnKind(version, subresource);
  const schema = schemaOf(version, subresource);
  const custom = isOwn ? undefined : version.custom;
  return {
    schema: valuesOf({ schema, ...(custom && { custom }) }),
    mutated(before, mutate) {
      const shown = withZeroValues(before, schema);
      const after = mutate(shown);
      if (after === shown) return before;
      const { object, error } = custom?.prune(after) ?? normalizeObject(after, schema, 'Ignore');
      if (error !== undefined) throw new MutationError(error);
      const complete = cloneJson(inFormOf(object, before, schema)) as KubeObject;
      if (!isOwn) version.applyDefaults(complete);
      return complete;
    },
  };
}
