/** Computes the fields that an applied configuration specifies, which its applier then owns. */
import type { ValueSchema } from '../meta/value-schema.js';
import { EMPTY, type FieldSet, fieldSet, LEAF } from './field-set.js';
import { isFields, hasNoChildren, isNamed, childrenOf, structureOf } from './values.js';

export function ownFieldsOf(object: object, schema: ValueSchema): FieldSet {
  return fieldsOf(object, schema, false) ?? EMPTY;
}

function fieldsOf(value: unknown, schema: ValueSchema, isOwn: boolean): FieldSet | undefined {
  if (value === undefined) return LEAF; // A list item with a duplicate key.
  if (structureOf(value, schema) === 'whole') return LEAF;
  let fields: Map<string, FieldSet> | undefined;
  for (const [element, part, partSchema] of childrenOf(value, schema)) {
    // A value with children is owned through them, unless it can exist without any: a list item, a map entry or an
    // empty object.
    const isPartOwn =
      !isFields(value) || part === null || (isFields(part) && hasNoChildren(part)) || !isNamed(schema, partSchema);
    const inner = fieldsOf(part, partSchema, isPartOwn);
    if (inner) (fields ??= new Map()).set(element, inner);
  }
  return fieldSet(isOwn, fields);
}
