/** Applies a webhook's patch and decodes the result again, because the patch may contain anything. */
import { BadRequestError, InternalError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { normalizeObject } from '../../schemas/openapi/structural.js';
import { typeNamed } from '../../schemas/openapi/table.js';
import { applyJsonPatch } from '../../schemas/patch/json-patch.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { hasOwnKind, schemaOf } from '../matching/write-names.js';
import { inFormOf, withZeroValues } from '../../schemas/openapi/zero-values.js';

/**
 * Returns the pruned and defaulted object. Throws InternalError if the patch does not apply or changes the kind, and
 * BadRequestError if it changes the namespace.
 */
export function applyWebhookPatch(
  object: KubeObject,
  patch: unknown,
  definition: KindDefinition,
  subresource: string,
): KubeObject {
  const schema = schemaOf(definition, subresource);
  const decoded = decodeObject(applyPatch(withZeroValues(object, schema), patch), definition, subresource);
  const patched = inFormOf(decoded, object, schema);
  if (patched.apiVersion !== object.apiVersion || patched.kind !== object.kind)
    throw new InternalError(
      `a webhook may not change the kind ${object.kind} to ${patched.apiVersion}, Kind=${patched.kind}`,
    );
  const { namespace } = object.metadata;
  if (patched.metadata.namespace && patched.metadata.namespace !== namespace)
    throw new BadRequestError('the namespace of the provided object does not match the namespace sent on the request');
  // Cloned, because the parts that the patch did not touch are shared with the original.
  const metadata = { ...patched.metadata, ...(namespace !== undefined && { namespace }) };
  const next = cloneJson({ ...patched, metadata }) as KubeObject;
  if (!hasOwnKind(definition, subresource)) definition.applyDefaults(next);
  return next;
}

function applyPatch(object: KubeObject, patch: unknown): unknown {
  try {
    return applyJsonPatch(object, patch);
  } catch (error) {
    throw new InternalError((error as Error).message);
  }
}

function decodeObject(value: unknown, definition: KindDefinition, subresource: string): KubeObject {
  if (!isJsonObject(value)) throw new InternalError('the result of the webhook patch is not an object');
  const { object, error } = structured(value as KubeObject, definition, subresource);
  if (error !== undefined) throw new InternalError(error);
  const known = object as KubeObject;
  return { ...known, metadata: known.metadata ?? {} };
}

function structured(value: KubeObject, definition: KindDefinition, subresource: string) {
  if (!hasOwnKind(definition, subresource) && definition.custom) return definition.custom.prune(value);
  const schema = schemaOf(definition, subresource);
  // The options of streams have no OpenAPI schema.
  return typeNamed(schema) ? normalizeObject(value, schema, 'Ignore') : { object: value, error: undefined };
}
