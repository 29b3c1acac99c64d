/** A kind's rules work in place, but requests share parts with cached objects. So the rules get copies. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { shareEqualParts } from '../../schemas/meta/structural-sharing.js';

/** Copies the top level and the metadata. */
export const shallowCopy = (object: KubeObject): KubeObject => ({ ...object, metadata: { ...object.metadata } });

export function defaultedCopy(object: KubeObject, definition: KindDefinition): KubeObject {
  // The rules of custom types modify no nested values.
  const copy = definition.custom ? shallowCopy(object) : cloneJson(object);
  definition.applyDefaults(copy);
  return copy;
}

/**
 * Makes `copy` share its equal parts with `other`, so that later comparisons skip them. Modifies and returns `copy`,
 * whose top level and metadata stay its own.
 */
export function shareParts(copy: KubeObject, other: KubeObject): KubeObject {
  for (const name in copy) if (name !== 'metadata') copy[name] = shareEqualParts(copy[name], other[name]);
  const metadata = copy.metadata as unknown as Record<string, unknown>;
  const before = other.metadata as unknown as Record<string, unknown>;
  for (const name in metadata) metadata[name] = shareEqualParts(metadata[name], before[name]);
  return copy;
}
