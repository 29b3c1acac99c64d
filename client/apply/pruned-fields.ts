/** The fields to remove from a live object when a manifest is applied. */
import { changesBetween } from '../../schemas/apply/changes.js';
import {
  difference,
  EMPTY,
  type FieldSet,
  fieldSet,
  intersection,
  isEmpty,
  LEAF,
  union,
} from '../../schemas/apply/field-set.js';
import { valuesOf } from '../../schemas/apply/kind-fields.js';
import { lastApplied } from '../../schemas/apply/last-applied.js';
import { merged } from '../../schemas/apply/merge.js';
import { ownFieldsOf } from '../../schemas/apply/own-fields.js';
import { isFields, childrenOf } from '../../schemas/apply/values.js';
import { UNKNOWN_VALUE } from '../../schemas/custom/ownership.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { ValueSchema } from '../../schemas/meta/value-schema.js';
import { type PatchSchema, patchSchemaOf } from '../../schemas/openapi/patch-schema.js';
import type { ApiObject } from '../session.js';

export interface PrunedFields {
  /** Fields that the last applied manifest had and the new one does not. */
  readonly dropped: FieldSet;
  /** Fields that conflict with the manifest, regardless of their owner, such as `rollingUpdate` with type Recreate. */
  readonly excluded: FieldSet;
}

/** `definition` is undefined for custom resources. */
export function fieldsToPrune(live: ApiObject, next: ApiObject, definition: KindDefinition | undefined): PrunedFields {
  const last = lastApplied(live);
  if (!definition) {
    // As in client-side apply, lists in custom resources are atomic: a changed list is replaced entirely.
    const { changed, removed } = last ? changesBetween(last, next, UNKNOWN_VALUE) : noChanges;
    return { dropped: union(withoutObjects(changed, next), removed), excluded: EMPTY };
  }
  const values = valuesOf(definition);
  const excluded = excludedFrom(live, next, values, patchSchemaOf(definition.schema), false);
  return { dropped: last ? droppedBetween(last, next, values) : EMPTY, excluded: excluded ?? EMPTY };
}

/** An object that is new in the manifest is merged, so what others have set in it stays. */
function withoutObjects(changed: FieldSet, value: unknown): FieldSet {
  if (!isFields(value)) return changed;
  const inner = [...changed.fields].map(([name, set]) => [name, withoutObjects(set, value[name.slice(2)])] as const);
  return fieldSet(false, new Map(inner.filter(([, set]) => !isEmpty(set)))) ?? EMPTY;
}

/** A field that Go always encodes, such as `targetPort`, counts as changed and not as removed when it is left out. */
function droppedBetween(last: object, next: object, values: ValueSchema): FieldSet {
  const { changed, removed } = changesBetween(last, next, values);
  return union(
    withDefaults(removed),
    difference(intersection(changed, ownFieldsOf(last, values)), ownFieldsOf(next, values)),
  );
}

/** A removed object takes along the fields that the server has defaulted in it. Others' labels and annotations stay. */
function withDefaults(removed: FieldSet): FieldSet {
  if (removed.isOwn) return LEAF;
  const inner = [...removed.fields].map(
    ([name, set]) => [name, name === 'f:metadata' ? set : withDefaults(set)] as const,
  );
  return fieldSet(false, new Map(inner)) ?? EMPTY;
}

const noChanges = { changed: EMPTY, removed: EMPTY };

/**
 * Finds the fields that the `retainKeys` patch strategy removes. `isExclusive` means that it applies to this object, or
 * to the items of this list: once one of them changes, only its applied fields may remain.
 */
function excludedFrom(
  live: unknown,
  next: unknown,
  values: ValueSchema,
  patch: PatchSchema | undefined,
  isExclusive: boolean,
): FieldSet | undefined {
  if (isExclusive && isFields(live) && isFields(next) && merged(live, next, values) === live) return undefined;
  const applied = new Map([...childrenOf(next, values)].map(([element, part]) => [element, part]));
  const fields = new Map<string, FieldSet>();
  for (const [element, part, schema] of childrenOf(live, values)) {
    const isField = element.startsWith('f:');
    if (!applied.has(element)) {
      if (isExclusive && isField) fields.set(element, LEAF);
      continue;
    }
    const field = isField
      ? patch?.fieldOf(element.slice(2))
      : { schema: patch, strategy: isExclusive ? 'retainKeys' : '' };
    const isInnerExclusive = field?.strategy.endsWith('retainKeys') ?? false;
    const inner = excludedFrom(part, applied.get(element), schema, field?.schema, isInnerExclusive);
    if (inner) fields.set(element, inner);
  }
  return fieldSet(false, fields);
}
