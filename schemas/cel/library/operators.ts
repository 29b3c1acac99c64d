import { compare } from '../values/compare.js';
import { equal, joinLists } from '../values/equal.js';
import { noSuchOverload } from '../values/failure.js';
import { DataList, ListValue } from '../values/list-value.js';
import { DataMap, MapValue, ObjectValue } from '../values/map-value.js';
import type { Meter } from '../values/meter.js';
import { noOperator } from '../values/no-operator.js';
import { type Arithmetic, calculate, isNumeric, toInt } from '../values/numbers.js';
import { durationBetween, addDuration } from '../values/time.js';
import { Duration, Timestamp, type Value } from '../values/value.js';
import { comparisonCost, listConcatCost, stringConcatCost, membershipCost } from './costs.js';
import type { Cost, Definition } from './overload.js';

type Run = Definition[1];

function add(a: Value, b: Value, meter: Meter): Value {
  if (typeof a === 'string') return typeof b === 'string' ? a + b : noSuchOverload();
  if (a instanceof ListValue) return b instanceof ListValue ? joinLists(a, b, meter) : noSuchOverload();
  if (a instanceof Uint8Array) {
    if (!(b instanceof Uint8Array)) return noSuchOverload();
    const both = new Uint8Array(a.length + b.length);
    both.set(a);
    both.set(b, a.length);
    return both;
  }
  if (a instanceof Timestamp) return b instanceof Duration ? addDuration(a, b) : noSuchOverload();
  if (!(a instanceof Duration)) return noOperator('_+_', a);
  if (b instanceof Timestamp) return addDuration(b, a);
  return b instanceof Duration ? new Duration(toInt(a.nanos + b.nanos)) : noSuchOverload();
}

function subtract(a: Value, b: Value): Value {
  if (a instanceof Duration) return b instanceof Duration ? new Duration(toInt(a.nanos - b.nanos)) : noSuchOverload();
  if (!(a instanceof Timestamp)) return noOperator('_-_', a);
  if (b instanceof Duration) return addDuration(a, new Duration(toInt(-b.nanos)));
  return b instanceof Timestamp ? durationBetween(b, a) : noSuchOverload();
}

const arithmetic =
  (operator: Arithmetic): Run =>
  ([a, b], meter) => {
    if (isNumeric(a) && !(operator === '%' && typeof a === 'number')) return calculate(operator, a, b);
    if (operator === '+') return add(a, b, meter);
    if (operator === '-') return subtract(a, b);
    return noOperator(`_${operator}_`, a);
  };

const numbers = (operator: Arithmetic, types: readonly string[]): Definition[] =>
  types.map((type) => [`_${operator}_(${type}, ${type}): ${type}`, arithmetic(operator)]);

const plus = arithmetic('+');
const minus = arithmetic('-');

const tests: Readonly<Record<string, (order: number) => boolean>> = {
  '_<_': (order) => order < 0,
  '_<=_': (order) => order <= 0,
  '_>_': (order) => order > 0,
  '_>=_': (order) => order >= 0,
};

const ordered = ['bool', 'int', 'uint', 'double', 'string', 'bytes', 'timestamp', 'duration'];
const numeric = ['int', 'uint', 'double'];
const mixedPairs = numeric.flatMap((a) => numeric.filter((b) => a !== b).map((b) => `${a}, ${b}`));

/** Dynamically typed operands may turn out to be strings at run time. */
const ofScalars: Cost = { actual: comparisonCost.actual, estimated: () => 1 };

const relations: Definition[] = Object.entries(tests).flatMap(([name, test]) => {
  const run: Run = ([a, b]) => test(compare(a, b, name));
  return [...ordered.map((type) => `${type}, ${type}`), ...mixedPairs].map((types): Definition => {
    return [`${name}(${types}): bool`, run, /string|bytes/.test(types) ? comparisonCost : ofScalars];
  });
});

function negate(value: Value): Value {
  if (typeof value === 'bigint') return toInt(-value);
  if (typeof value === 'number') return -value;
  if (value instanceof Duration) return new Duration(toInt(-value.nanos));
  return typeof value === 'boolean' ? noSuchOverload() : noOperator('-_', value);
}

export function isIn(item: Value, aggregate: Value, meter: Meter): boolean {
  if (aggregate instanceof MapValue) return aggregate.has(item);
  if (!(aggregate instanceof ListValue)) return noSuchOverload();
  for (let i = 0; i < aggregate.size; i++) if (equal(aggregate.at(i), item, meter)) return true;
  return false;
}

/** Lists and maps read from a Kubernetes object are only comparable with their own kind, unlike CEL's native ones. */
function isComparable(a: Value, b: Value): boolean {
  if (a instanceof DataList) return b === null || b instanceof ListValue;
  return !(a instanceof DataMap || a instanceof ObjectValue) || b === null || b instanceof MapValue;
}

const equals: Run = ([a, b], meter) => equal(a, b, meter) || (isComparable(a, b) ? false : noSuchOverload());

const contains: Run = ([item, aggregate], meter) => isIn(item, aggregate, meter);

/**
 * `&&`, `||`, `?:`, `[]` and `@not_strictly_false` are declared for the type checker only. The compiler implements
 * them, because their operands are evaluated conditionally.
 */
const special: Run = noSuchOverload;

export const operators: readonly Definition[] = [
  ['_?_:_(bool, A, A): A', special],
  ['_[_](list(A), int): A', special],
  ['_[_](map(A, B), A): B', special],
  ['_[_](optional(list(V)), int): optional(V)', special],
  ['_[_](optional(map(K, V)), K): optional(V)', special],
  ['_[?_](list(V), int): optional(V)', special],
  ['_[?_](optional(list(V)), int): optional(V)', special],
  ['_[?_](map(K, V), K): optional(V)', special],
  ['_[?_](optional(map(K, V)), K): optional(V)', special],
  ['@not_strictly_false(bool): bool', special],
  ['!_(bool): bool', ([value]) => (typeof value === 'boolean' ? !value : noSuchOverload())],
  ['-_(double): double', ([value]) => negate(value)],
  ['-_(int): int', ([value]) => negate(value)],
  ['_==_(A, A): bool', equals, comparisonCost],
  ['_!=_(A, A): bool', ([a, b], meter) => !equal(a, b, meter), comparisonCost],
  ['_+_(bytes, bytes): bytes', plus, stringConcatCost],
  ['_+_(double, double): double', plus],
  ['_+_(duration, duration): duration', plus],
  ['_+_(duration, timestamp): timestamp', plus],
  ['_+_(timestamp, duration): timestamp', plus],
  ['_+_(int, int): int', plus],
  ['_+_(list(A), list(A)): list(A)', plus, listConcatCost],
  ['_+_(string, string): string', plus, stringConcatCost],
  ['_+_(uint, uint): uint', plus],
  ['_-_(double, double): double', minus],
  ['_-_(duration, duration): duration', minus],
  ['_-_(int, int): int', minus],
  ['_-_(timestamp, duration): timestamp', minus],
  ['_-_(timestamp, timestamp): duration', minus],
  ['_-_(uint, uint): uint', minus],
  ...numbers('*', ['double', 'int', 'uint']),
  ...numbers('/', ['double', 'int', 'uint']),
  ...numbers('%', ['int', 'uint']),
  ...relations,
  ['@in(A, list(A)): bool', contains, membershipCost],
  ['@in(A, map(A, B)): bool', contains],
];
