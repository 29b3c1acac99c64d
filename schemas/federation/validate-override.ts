/** Validates an override against its kind's schema, and against the objects that it targets. Pure. */
import { type FieldError, StatusError } from '../errors.js';
import { valueAtPath } from '../kinds/custom-scale.js';
import type { KindDefinition } from '../kinds/kind.js';
import { cloneJson } from '../meta/clone.js';
import { forbidden, invalidTogether } from '../meta/field-errors.js';
import type { KubeObject } from '../meta/object.js';
import { normalizeObject } from '../openapi/structural.js';
import { isJsonObject } from '../patch/json-value.js';
import { applyOverride } from './apply-override.js';
import type { Override, PlacementSpec } from './placement.js';
import { replicasPathOf, workloadClassOfKind } from './propagated-types.js';

const FIXED_FIELDS = ['apiVersion', 'kind', 'status'];

/** The fields that an override may not set. `path` is that of the patch. */
export function checkPatchedFields(
  kind: KindDefinition,
  { patch }: Override,
  { replicas }: PlacementSpec,
  path: string,
): FieldError[] {
  const { metadata = {} } = patch;
  const fixed = [
    ...Object.keys(patch).filter((name) => FIXED_FIELDS.includes(name) || name.startsWith('$')),
    ...(isJsonObject(metadata)
      ? Object.keys(metadata)
          .filter((name) => name !== 'labels' && name !== 'annotations')
          .map((name) => `metadata.${name}`)
      : ['metadata']),
  ];
  const errors = fixed.map((name) => forbidden(`${path}.${name}`, 'may not be overridden'));
  const isDivided = replicas === 'Divide' && workloadClassOfKind(kind) === 'divisible';
  if (isDivided && valueAtPath(patch, replicasPathOf(kind)) !== undefined)
    errors.push(forbidden(path + replicasPathOf(kind), 'may not be overridden when spec.replicas is Divide'));
  return errors;
}

/** Returns the patched object with unknown fields removed, or the errors of its structure. */
function patchStructure(
  kind: KindDefinition,
  object: KubeObject,
  override: Override,
  path: string,
): KubeObject | FieldError[] {
  let patched: KubeObject;
  try {
    patched = applyOverride(kind, object, override);
  } catch (error) {
    if (error instanceof StatusError) return [invalidTogether(path, error.message)];
    throw error;
  }
  const result = kind.custom?.prune(patched) ?? normalizeObject(patched, kind.schema, 'Strict');
  if (result.error) return [invalidTogether(path, result.error)];
  const unknown = result.unknown.filter((field) => !field.includes('$'));
  if (unknown.length === 0) return result.object as KubeObject;
  return unknown.map((field) => forbidden(`${path}.${field}`, `unknown field of ${kind.kind}`));
}

/** Finds unknown fields and wrong types, even if no object exists yet. */
export function checkPatchStructure(kind: KindDefinition, override: Override, path: string): FieldError[] {
  const empty = { apiVersion: '', kind: kind.kind, metadata: { name: 'any' } } as KubeObject;
  const result = patchStructure(kind, empty, override, path);
  return Array.isArray(result) ? result : [];
}

/** Patches an existing object. Errors that the object had before are not reported. */
export function checkPatchedObject(
  kind: KindDefinition,
  object: KubeObject,
  override: Override,
  path: string,
): { readonly object: KubeObject; readonly errors: FieldError[] } {
  const result = patchStructure(kind, object, override, path);
  if (Array.isArray(result)) return { object, errors: result };
  const patched = cloneJson(result);
  kind.applyDefaults(patched);
  const known = new Set(kind.validate(object).map(({ field, message }) => field + message));
  const errors = kind
    .validate(patched)
    .filter(({ field, message }) => !known.has(field + message))
    .map(({ reason, field, message }) => ({
      reason,
      field: `${path}.${field}`,
      message: `${message} (in ${kind.kind} ${object.metadata.name})`,
    }));
  return { object: patched, errors };
}
