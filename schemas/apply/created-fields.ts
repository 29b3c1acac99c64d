/**
 * Computes the `fieldsV1` JSON for the creator of a new object. Objects created in a row usually have the same fields
 * with different values, so the JSON of an earlier object is reused after a single walk over the new one.
 */
import type { KindDefinition } from '../kinds/kind.js';
import type { KubeObject } from '../meta/object.js';
import { FieldLayout } from './field-layout.js';
import { textOfSet } from './field-set-text.js';
import { createdFields, valuesOf } from './kind-fields.js';

interface CachedLayout {
  readonly layout: FieldLayout;
  readonly text: string;
}

/** Recent layouts by kind, most recently used first. */
const known = new Map<string, CachedLayout[]>();
const PER_KIND_MAX = 4;
const KINDS_MAX = 256;

export function createdFieldsText(object: KubeObject, kind: KindDefinition): string {
  const id = `${kind.version} ${kind.type}`;
  const others = known.get(id) ?? [];
  const at = others.findIndex(({ layout }) => layout.matches(object));
  const found = at < 0 ? computeLayout(object, kind) : others[at]!;
  if (at !== 0) {
    others.splice(at < 0 ? PER_KIND_MAX - 1 : at, 1);
    others.unshift(found);
    if (known.size >= KINDS_MAX) known.clear();
    known.set(id, others);
  }
  return found.text;
}

const computeLayout = (object: KubeObject, kind: KindDefinition): CachedLayout => ({
  layout: new FieldLayout(object, valuesOf(kind)),
  text: textOfSet(createdFields(object, kind)),
});
