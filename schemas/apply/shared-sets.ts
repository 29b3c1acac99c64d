/**
 * Interns field sets, with their JSON, for new objects of one type that have the same fields. Lists of conditions
 * consist of such objects.
 */
import type { ValueSchema } from '../meta/value-schema.js';
import { type FieldSet, LEAF } from './field-set.js';
import { withOwnText } from './field-set-text.js';
import { fieldElement } from './path-element.js';

/** A node in a trie of field names, with the set for the names that lead to it. */
interface Step {
  readonly next: Map<string, Step>;
  set?: FieldSet;
}

let steps = new WeakMap<ValueSchema, Step>();
let count = 0;
/** Names come from clients, so the cache is bounded. */
const STEPS_MAX = 4_096;

/** Returns the set of the object itself and the given leaf fields. */
export function sharedSet(schema: ValueSchema, names: readonly string[]): FieldSet {
  let step = steps.get(schema);
  if (!step) steps.set(schema, (step = { next: new Map() }));
  for (const name of names) step = step.next.get(name) ?? addStep(step, name);
  return (step.set ??= withOwnText({ isOwn: true, fields: new Map(names.map((name) => [fieldElement(name), LEAF])) }));
}

function addStep(before: Step, name: string): Step {
  const step: Step = { next: new Map() };
  before.next.set(name, step);
  if (++count > STEPS_MAX) {
    steps = new WeakMap();
    count = 0;
  }
  return step;
}
