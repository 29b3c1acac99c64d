/** Applies one mutation: an ApplyConfiguration, which is merged as in server-side apply, or a JSON patch. */
import { findSchemaViolation } from '../../schemas/apply/check-applied.js';
import { merged } from '../../schemas/apply/merge.js';
import { childrenOf, structureOf } from '../../schemas/apply/values.js';
import { formatElement } from '../../schemas/apply/path-element.js';
import { jsonOf } from '../../schemas/cel/values/json-of.js';
import { ListValue } from '../../schemas/cel/values/list-value.js';
import { LiteralObject, MapValue } from '../../schemas/cel/values/map-value.js';
import type { Value } from '../../schemas/cel/values/value.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ValueSchema } from '../../schemas/meta/value-schema.js';
import { applyJsonPatch } from '../../schemas/patch/json-patch.js';
import { PatchTestError, UnprocessablePatchError } from '../../schemas/patch/patch-errors.js';

/** A mutation failed. The policy's `failurePolicy` determines the outcome. */
export class MutationError extends Error {}

/** Merges an ApplyConfiguration, leaving the fields that it does not mention unchanged. Throws MutationError. */
export function applyConfiguration(object: KubeObject, value: Value, schema: ValueSchema): KubeObject {
  checkNames(value, 'Object');
  const parts = { ...(jsonOf(value) as object), apiVersion: object.apiVersion, kind: object.kind };
  const problem = findSchemaViolation(parts, schema);
  if (problem)
    throw new MutationError(`error applying patch: failed to convert patch object to typed object: ${problem}`);
  const atomic = [...atomicsIn(parts, schema, '')].join(', ');
  if (!atomic) return merged(object, parts, schema);
  const what = 'may not mutate atomic arrays, maps or structs';
  throw new MutationError(`error applying patch: invalid ApplyConfiguration: ${what}: ${atomic}`);
}

/** Returns the object unchanged if a `test` operation fails. Throws MutationError. */
export function applyJsonPatchMutation(object: KubeObject, value: Value): KubeObject {
  if (value instanceof ListValue) for (let i = 0; i < value.size; i++) checkPatchValue(value.at(i));
  try {
    return applyJsonPatch(object, jsonOf(value));
  } catch (error) {
    if (error instanceof PatchTestError) return object;
    if (!(error instanceof UnprocessablePatchError)) throw error;
    throw new MutationError(`JSON Patch: ${String(error.cause)}`);
  }
}

function checkPatchValue(operation: Value): void {
  const value = operation instanceof MapValue ? operation.find('value') : undefined;
  if (value instanceof LiteralObject) checkNames(value, value.typeName);
}

/**
 * Checks that each nested type name equals its field path, without list indexes and map keys. A typo would otherwise go
 * unnoticed.
 */
function checkNames(value: Value, path: string): void {
  if (value instanceof ListValue) for (let i = 0; i < value.size; i++) checkNames(value.at(i), path);
  if (!(value instanceof MapValue)) return;
  const isMade = value instanceof LiteralObject;
  if (isMade && value.typeName !== path) {
    const reason = `unexpected type name "${value.typeName}", expected "${path}", which matches field name path from root Object type`;
    throw new MutationError(`type mismatch: ${reason}`);
  }
  for (const key of value.keys())
    checkNames(value.find(key) ?? null, isMade && typeof key === 'string' ? `${path}.${key}` : path);
}

/** Finds atomic lists, maps and structs. Setting one would remove the entries that the policy does not know about. */
function* atomicsIn(value: unknown, schema: ValueSchema, path: string): Generator<string> {
  if (typeof value !== 'object' || value === null) return;
  if (structureOf(value, schema) === 'whole') return void (yield path);
  for (const [element, part, inner] of childrenOf(value, schema))
    yield* atomicsIn(part, inner, path + formatElement(element));
}
