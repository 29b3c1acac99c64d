/** A struct is usually owned only implicitly, through its fields. Pruning needs that ownership to be explicit. */
import type { ValueSchema } from '../meta/value-schema.js';
import { EMPTY, type FieldSet, isEmpty } from './field-set.js';
import { ATOMIC, isNamed } from './values.js';

/** Adds each named field that has children in the set. */
export function withParentFields(set: FieldSet, schema: ValueSchema): FieldSet {
  if (set.fields.size === 0) return set;
  const fields = new Map<string, FieldSet>();
  for (const [element, inner] of set.fields) {
    const isField = element.startsWith('f:');
    const part = (isField ? schema.fieldOf(element.slice(2)) : schema.items) ?? ATOMIC;
    const all = withParentFields(inner, part);
    const isObject = isField && !inner.isOwn && isNamed(schema, part) && inner.fields.size > 0;
    fields.set(element, isObject ? { isOwn: true, fields: all.fields } : all);
  }
  return isEmpty(set) ? EMPTY : { isOwn: set.isOwn, fields };
}
