/**
 * What holds for values that differ between runs, such as passwords and times: which are equal, which a step changes,
 * and which it keeps. Pure.
 */
import type { Difference, State } from './differences.js';
import type { Masks } from './masks.js';
import { exactFieldsOf, fieldsOf, isBelow } from './object-fields.js';

interface Field {
  readonly object: string;
  readonly path: string;
}

export type Relation = Field &
  ({ readonly kind: 'changes' | 'stays' } | { readonly kind: 'equals'; readonly other: Field });

/** The objects of one run after each step. */
type Course = readonly State[];

/** Undefined also if several objects have that name. */
function valueIn(state: State | undefined, { object, path }: Field): string | undefined {
  const siblings = state?.get(object);
  return siblings?.length === 1 ? exactFieldsOf(siblings[0]!).get(path) : undefined;
}

/** A status may rightly record history. */
function listVaryingFields(state: State, masks: Masks): Field[] {
  return [...state].flatMap(([object, [first]]) =>
    [...fieldsOf(first!)]
      .filter(([path]) => isBelow(path, '.spec') || isBelow(path, '.data'))
      .filter(([path, value]) => masks.hidesValue(object, path) || value.includes('<time>'))
      .map(([path]) => ({ object, path })),
  );
}

function learnEqualities(fields: readonly Field[], states: readonly State[], masks: Masks): Relation[] {
  const valuesOf = (field: Field): (string | undefined)[] => states.map((state) => valueIn(state, field));
  const random = fields.filter(
    (it) => masks.hidesValue(it.object, it.path) && new Set(valuesOf(it)).size === states.length,
  );
  return [...Map.groupBy(random, (field) => JSON.stringify(valuesOf(field))).values()].flatMap(([other, ...rest]) =>
    rest.map((field): Relation => ({ ...field, kind: 'equals', other: other! })),
  );
}

function learnChange(field: Field, courses: readonly Course[], step: number): Relation[] {
  const pairs = courses.map((course) => [valueIn(course[step - 1], field), valueIn(course[step], field)]);
  if (pairs.flat().includes(undefined)) return [];
  if (pairs.every(([before, after]) => before !== after)) return [{ ...field, kind: 'changes' }];
  // An operator may generate its own certificates at every start.
  const isKept = field.object.startsWith('Secret ') && !courses[0]![0]!.has(field.object);
  return isKept && pairs.every(([before, after]) => before === after) ? [{ ...field, kind: 'stays' }] : [];
}

export function learnRelations(courses: readonly Course[], step: number, masks: Masks): Relation[] {
  const states = courses.map((course) => course[step]!);
  const fields = listVaryingFields(states[0]!, masks).filter((field) =>
    states.every((state) => valueIn(state, field) !== undefined),
  );
  return [...learnEqualities(fields, states, masks), ...fields.flatMap((field) => learnChange(field, courses, step))];
}

function describeBreach(relation: Relation, before: State | undefined, after: State): string | false {
  const value = valueIn(after, relation);
  const compared = relation.kind === 'equals' ? valueIn(after, relation.other) : valueIn(before, relation);
  if (value === undefined || compared === undefined) return false;
  if (relation.kind === 'equals')
    return value !== compared && `differs from ${relation.other.path} of ${relation.other.object}, but should not`;
  if (relation.kind === 'changes') return value === compared && 'has not changed in this step, but should have';
  return value !== compared && 'has changed in this step, but should not have';
}

/** `before` is the state after the previous step, unless the operator has missed that. */
export function findBreaches(
  relations: readonly Relation[],
  before: State | undefined,
  after: State,
  masks: Masks,
): Difference[] {
  const isHidden = ({ object, path }: Field): boolean => masks.hidesPart(object, path);
  return relations
    .filter((relation) => !isHidden(relation) && !(relation.kind === 'equals' && isHidden(relation.other)))
    .flatMap((relation) => {
      const [{ object, path }, breach] = [relation, describeBreach(relation, before, after)];
      return breach ? [{ object, path, expected: undefined, actual: undefined, breach }] : [];
    });
}
