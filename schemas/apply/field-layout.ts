/**
 * Records which fields an object has, ignoring their values, for comparison with many other objects. The layout is a
 * flat array in traversal order, because the nodes of a tree each caused a CPU cache miss on a busy server.
 */
import type { ValueSchema } from '../meta/value-schema.js';
import { ATOMIC, type Fields, isFields, hasNoChildren, structureOf } from './values.js';

/** An atomic value, for which at most its presence matters. */
interface Whole {
  readonly schema: ValueSchema;
  readonly isScalar: boolean;
  readonly isSet: boolean;
  readonly isWhole: boolean;
}

interface Items {
  readonly length: number;
  readonly keys: ValueSchema['keys'];
}

/** The expected shape of a value. `any` is the common case: an atomic value that is owned whenever its field exists. */
type Step = 'any' | 'fields' | Items | Whole;

export class FieldLayout {
  /**
   * Field names, with undefined at the end of each object. A list item is preceded by its key values; a set item is
   * stored as itself.
   */
  readonly #names: unknown[] = [];
  /** Parallel to `#names`: the expected shape of each field's value. */
  readonly #steps: (Step | undefined)[] = [];
  #at = 0;

  constructor(object: Fields, schema: ValueSchema) {
    this.#writeFields(object, schema);
  }

  /**
   * Whether the object has the same fields. There are no false positives, but a different field order does not match.
   */
  matches(object: Fields): boolean {
    this.#at = 0;
    return this.#hasFields(object);
  }

  #write(name: unknown, step?: Step): void {
    this.#names.push(name);
    this.#steps.push(step);
  }

  #writeFields(object: Fields, schema: ValueSchema): void {
    for (const name in object) {
      const value = object[name];
      if (value !== undefined) this.#writeValue(name, value, schema.fieldOf(name) ?? ATOMIC);
    }
    this.#write(undefined);
  }

  #writeValue(name: unknown, value: unknown, schema: ValueSchema): void {
    const structure = structureOf(value, schema);
    if (structure === 'fields' && isFields(value)) {
      this.#write(name, 'fields');
      this.#writeFields(value, schema);
    } else if (structure === 'items' && Array.isArray(value)) {
      this.#write(name, { length: value.length, keys: schema.keys });
      for (const item of value) this.#writeItem(item, schema);
    } else if (schema.ownership === 'atomic' && schema.unset === undefined) this.#write(name, 'any');
    else {
      const isScalar = typeof value !== 'object';
      this.#write(name, { schema, isScalar, isSet: isSet(value), isWhole: structure === 'whole' });
    }
  }

  #writeItem(item: unknown, { keys, items = ATOMIC }: ValueSchema): void {
    if (!keys) return this.#write(item);
    for (const { name } of keys) this.#write(isFields(item) ? item[name] : undefined);
    this.#writeValue(undefined, item, items);
  }

  #hasFields(object: Fields): boolean {
    const names = this.#names;
    const steps = this.#steps;
    for (const name in object) {
      const value = object[name];
      if (value === undefined) continue;
      const at = this.#at++;
      if (names[at] !== name) return false;
      const step = steps[at]!;
      if (step !== 'any' && !this.#isValue(value, step)) return false;
    }
    return names[this.#at++] === undefined;
  }

  #isValue(value: unknown, step: Step): boolean {
    if (step === 'any') return true;
    if (step === 'fields') return isFields(value) && this.#hasFields(value);
    return 'length' in step ? Array.isArray(value) && this.#hasItems(value, step) : isWhole(value, step);
  }

  #hasItems(items: readonly unknown[], { length, keys }: Items): boolean {
    if (items.length !== length) return false;
    for (const item of items) if (keys ? !this.#isItem(item, keys) : item !== this.#names[this.#at++]) return false;
    return true;
  }

  #isItem(item: unknown, keys: NonNullable<ValueSchema['keys']>): boolean {
    if (!isFields(item)) return false;
    for (const { name } of keys) if (item[name] !== this.#names[this.#at++]) return false;
    return this.#isValue(item, this.#steps[this.#at++]!);
  }
}

function isWhole(value: unknown, step: Whole): boolean {
  // Two scalars that are both set or both unset match, whatever the schema.
  if (step.isScalar && typeof value !== 'object' && isSet(value) === step.isSet) return true;
  if (!step.isWhole || structureOf(value, step.schema) !== 'whole') return false;
  // A field that is always serialized is only owned once it is set.
  return step.schema.unset === undefined || isSet(value) === step.isSet;
}

const isSet = (value: unknown): boolean => (typeof value === 'object' ? !hasNoChildren(value) : Boolean(value));
