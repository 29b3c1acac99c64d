/**
 * Field sets, stored as trees keyed by path element (path-element.ts). Sets are immutable, and results share unchanged
 * subtrees with their inputs.
 */

export interface FieldSet {
  /** Whether the field itself is a member of the set, as opposed to only its children. */
  readonly isOwn: boolean;
  readonly fields: ReadonlyMap<string, FieldSet>;
  /** The set's JSON, cached by field-set-text.ts on first use. */
  text?: string;
  /** The JSON including the field itself. Cached only for sets that many objects share. */
  ownText?: string;
}

const NO_FIELDS: ReadonlyMap<string, FieldSet> = new Map();

export const EMPTY: FieldSet = { isOwn: false, fields: NO_FIELDS };
/** A field without children. */
export const LEAF: FieldSet = { isOwn: true, fields: NO_FIELDS };

export const isEmpty = ({ isOwn, fields }: FieldSet): boolean => !isOwn && fields.size === 0;

/** Returns undefined if the set would be empty. */
export function fieldSet(isOwn: boolean, fields: ReadonlyMap<string, FieldSet> | undefined): FieldSet | undefined {
  if (fields && fields.size > 0) return { isOwn, fields };
  return isOwn ? LEAF : undefined;
}

/** Returns the set that contains only the given path. */
export function setOfPath(...path: readonly string[]): FieldSet {
  return path.reduceRight<FieldSet>((inner, element) => ({ isOwn: false, fields: new Map([[element, inner]]) }), LEAF);
}

/** Returns `a` itself if `b` adds nothing. */
export function union(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  let fields: Map<string, FieldSet> | undefined;
  for (const [element, inB] of b.fields) {
    const inA = a.fields.get(element);
    const both = inA ? union(inA, inB) : inB;
    if (both !== inA) (fields ??= new Map(a.fields)).set(element, both);
  }
  const isOwn = a.isOwn || b.isOwn;
  return fields || isOwn !== a.isOwn ? { isOwn, fields: fields ?? a.fields } : a;
}

export function intersection(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  let fields: Map<string, FieldSet> | undefined;
  for (const [element, inB] of b.fields) {
    const inA = a.fields.get(element);
    const both = inA && intersection(inA, inB);
    if (both && !isEmpty(both)) (fields ??= new Map()).set(element, both);
  }
  return fieldSet(a.isOwn && b.isOwn, fields) ?? EMPTY;
}

/**
 * Returns the members of `a` that are not in `b`. A field in `b` does not remove its children from `a`. Returns `a`
 * itself if nothing is removed.
 */
export function difference(a: FieldSet, b: FieldSet): FieldSet {
  return without(a, b, false);
}

/** Like `difference`, but a field in `b` also removes all of its children. */
export function recursiveDifference(a: FieldSet, b: FieldSet): FieldSet {
  return without(a, b, true);
}

function without(a: FieldSet, b: FieldSet, isRecursive: boolean): FieldSet {
  let fields: Map<string, FieldSet> | undefined;
  for (const [element, inB] of b.fields) {
    const inA = a.fields.get(element);
    if (!inA) continue;
    const rest = isRecursive && inB.isOwn ? EMPTY : without(inA, inB, isRecursive);
    if (rest === inA) continue;
    fields ??= new Map(a.fields);
    if (isEmpty(rest)) fields.delete(element);
    else fields.set(element, rest);
  }
  const isOwn = a.isOwn && !b.isOwn;
  return fields || isOwn !== a.isOwn ? (fieldSet(isOwn, fields ?? a.fields) ?? EMPTY) : a;
}
