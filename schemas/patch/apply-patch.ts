/** Applies a patch of any type to an object. */
import { InternalError } from '../errors.js';
import type { KindDefinition } from '../kinds/kind.js';
import type { Patch } from '../messages/resource.js';
import type { KubeObject } from '../meta/object.js';
import { patchSchemaOf } from '../openapi/patch-schema.js';
import { applyJsonPatch } from './json-patch.js';
import { isJsonObject } from './json-value.js';
import { applyMergePatch } from './merge-patch.js';
import { applyStrategicMergePatch } from './strategic-merge.js';

/** All patch types except server-side apply. */
export type PatchType = Exclude<Patch['patchType'], 'apply'>;

const MANAGERS = '/metadata/managedFields';

/** Whether a patch could read or change `metadata.managedFields`. If not, the object is patched without that field. */
export function touchesManagedFields({ patchType, patch }: Pick<Patch, 'patchType' | 'patch'>): boolean {
  if (!Array.isArray(patch)) return valueAt(valueAt(patch, 'metadata'), 'managedFields') !== undefined;
  const mentions = (path: unknown) =>
    typeof path === 'string' && (path.startsWith(MANAGERS) || path === '/metadata' || path === '');
  return patchType === 'json' && patch.some((operation) => mentions(operation?.path) || mentions(operation?.from));
}

const valueAt = (value: unknown, name: string): unknown =>
  isJsonObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;

/**
 * Returns a new object that shares unchanged subtrees, or `object` itself if nothing changed. The result is not
 * validated, defaulted or pruned. Throws Kubernetes' StatusError for a patch that is malformed or does not apply.
 */
export function applyPatch(
  kind: Pick<KindDefinition, 'schema'>,
  type: PatchType,
  object: KubeObject,
  patch: unknown,
): KubeObject {
  switch (type) {
    case 'json':
      return applyJsonPatch(object, patch);
    case 'merge':
      return applyMergePatch(object, patch);
    case 'strategic':
      return applyStrategicMergePatch(object, patch, patchSchemaOf(kind.schema));
    default:
      throw new InternalError(`unknown Content-Type header for patch: ${String(type)}`);
  }
}
