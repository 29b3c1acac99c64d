/**
 * A deleted object that an earlier version of a workload still needs is retained under another name. A finalizer would
 * keep its own name taken, and Helm could then neither roll back nor recreate a hook. Pure.
 */
import { createHash } from 'node:crypto';
import type { KubeObject, ObjectMeta } from '../meta/object.js';

export const RETAINED_TYPES: readonly string[] = ['configmaps', 'secrets', 'serviceaccounts'];
export const RETAINED_LABEL = 'troupe.dev/retained';
/** The deleted object's metadata as JSON. Users cannot set it, because members get that metadata without admission. */
export const RETAINED_FROM_ANNOTATION = 'troupe.dev/retained-from';

export type DeletedMetadata = Pick<ObjectMeta, 'name' | 'uid' | 'labels' | 'annotations'>;

const SUFFIX = '.retained';
const NAME_LENGTH_MAX = 253;

export const retainedNameOf = (name: string): string =>
  (name.length + SUFFIX.length > NAME_LENGTH_MAX ? createHash('sha256').update(name).digest('hex') : name) + SUFFIX;

/** Undefined unless the object is a retained one. */
export function retainedFrom(object: KubeObject | undefined): DeletedMetadata | undefined {
  const text = object?.metadata.annotations?.[RETAINED_FROM_ANNOTATION];
  if (!text) return undefined;
  try {
    const deleted = JSON.parse(text) as DeletedMetadata;
    return retainedNameOf(deleted.name) === object.metadata.name ? deleted : undefined;
  } catch {
    return undefined;
  }
}

/** The deleted object that `retained` stands for, if any. */
export function asDeletedObject<T extends KubeObject>(retained: T | undefined): T | undefined {
  const deleted = retainedFrom(retained);
  if (!retained || !deleted) return undefined;
  const { name, uid, labels, annotations } = deleted;
  return { ...retained, metadata: { ...retained.metadata, name, uid, labels, annotations } };
}
