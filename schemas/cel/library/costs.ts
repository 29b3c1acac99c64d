import { addSizes, multiplySizes, plus, type Size, SIZE_MAX, scaled, times } from '../cost/size.js';
import { ListValue } from '../values/list-value.js';
import { MapValue } from '../values/map-value.js';
import { Optional, type Value } from '../values/value.js';
import type { CallSizes, Cost } from './overload.js';

/** Kubernetes' cost factors: one unit covers ten characters of a string, or four of a regular expression. */
export const PER_CHARACTER = 0.1;
const PER_PATTERN_CHARACTER = 0.25;
const NEW_LIST = 10;

/** The number of characters, bytes, items or entries; 1 for all other values. */
export function sizeOf(value: Value): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length;
  if (value instanceof ListValue || value instanceof MapValue) return value.size;
  return value instanceof Optional && value.value !== undefined ? sizeOf(value.value) : 1;
}

/** The cost of traversing a string argument `times_` times. */
export function stringCost(argument: number, times_ = 1, resultSize?: Cost['resultSize']): Cost {
  const factor = PER_CHARACTER * times_;
  return {
    actual: (args) => Math.ceil(sizeOf(args[argument]!) * factor),
    estimated: (call) => scaled(call.size(argument).max, factor),
    resultSize,
  };
}

/** The result is no larger than the first argument. */
export const sameSize = (call: CallSizes): Size => call.size(0);
export const sameSizeCost = stringCost(0, 1, sameSize);

/** For `startsWith` and `endsWith`. The estimate is based on the prefix or suffix. */
export const affixCost: Cost = { ...stringCost(0), estimated: stringCost(1).estimated };

export const containsCost: Cost = {
  actual: ([text, part]) => Math.ceil(sizeOf(text!) * PER_CHARACTER) * Math.ceil(sizeOf(part!) * PER_CHARACTER),
  estimated: (call) => times(scaled(call.size(0).max, PER_CHARACTER), scaled(call.size(1).max, PER_CHARACTER)),
};

export function regexCost(resultSize?: Cost['resultSize']): Cost {
  const cost = (text: number, pattern: number) =>
    times(scaled(plus(text, 1), PER_CHARACTER), scaled(pattern, PER_PATTERN_CHARACTER));
  return {
    actual: ([text, pattern]) => cost(sizeOf(text!), sizeOf(pattern!)),
    estimated: (call) => cost(call.size(0).max, call.size(1).max),
    resultSize,
  };
}

/** The cost of equality tests and string comparisons. */
export const comparisonCost: Cost = {
  actual: ([a, b]) => Math.ceil(Math.min(sizeOf(a!), sizeOf(b!)) * PER_CHARACTER),
  estimated: (call) => scaled(Math.min(call.size(0).max, call.size(1).max), PER_CHARACTER),
};

export const stringConcatCost: Cost = {
  actual: ([a, b]) => Math.ceil((sizeOf(a!) + sizeOf(b!)) * PER_CHARACTER),
  estimated: (call) => scaled(plus(call.size(0).max, call.size(1).max), PER_CHARACTER),
  resultSize: (call) => addSizes(call.size(0), call.size(1)),
};

export const listConcatCost: Cost = { actual: () => 1, estimated: () => 1, resultSize: stringConcatCost.resultSize };

/** One unit per item of the second argument. */
export const membershipCost: Cost = { actual: ([, list]) => sizeOf(list!), estimated: (call) => call.size(1).max };

/** One pass over a list (`sum`, `min`, `indexOf` and similar). */
export const listScanCost: Cost = {
  actual: ([list]) => weightOf(list!),
  estimated: (call) => {
    const item = call.itemSize(0);
    if (!item) return scaled(call.size(0).max, PER_CHARACTER);
    return times(call.size(0).max, item.isText ? plus(1, scaled(item.size.max, PER_CHARACTER)) : 1);
  },
};

/** Counts as Kubernetes does, except that no item is free. The contents of items are charged when they are compared. */
function weightOf(value: Value): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return Math.floor(value.length * PER_CHARACTER);
  if (!(value instanceof ListValue)) return 1;
  let weight = 0;
  for (let i = 0; i < value.size; i++) {
    const item = value.at(i);
    weight += typeof item === 'string' ? Math.max(Math.floor(item.length * PER_CHARACTER), PER_CHARACTER) : 1;
  }
  return weight;
}

/** `factor` units for each pair of items from two lists. */
export const pairwiseCost = (factor: number): Cost => ({
  actual: ([a, b]) => 1 + sizeOf(a!) * sizeOf(b!) * factor,
  estimated: (call) => plus(scaled(times(call.size(0).max, call.size(1).max), factor), 1),
});

const listCost = (size: number, factor: number) => plus(scaled(size, factor), 1 + NEW_LIST);

/** The cost of making a new list whose size follows from the arguments. */
export function newListCost(actual: (args: readonly Value[]) => number, estimated: (call: CallSizes) => Size): Cost {
  return {
    actual: (args) => listCost(actual(args), 1),
    estimated: (call) => listCost(estimated(call).max, 1),
    resultSize: estimated,
  };
}

/**
 * The cost of building a list by comparing all pairs of items in `argument`. Strings cost more, which Kubernetes'
 * estimate ignores for some functions (`estimatesText`).
 */
export function allPairsCost(argument: number, estimatesText = true): Cost {
  const factorOf = (isText: boolean) => (isText ? 2 + PER_CHARACTER : 2);
  return {
    actual: (args) => {
      const list = args[argument] as ListValue;
      const isText = list.size > 0 && typeof list.at(0) === 'string';
      return Math.floor(list.size * list.size * factorOf(isText)) + 1 + NEW_LIST;
    },
    estimated: (call) => {
      const size = call.size(argument).max;
      return listCost(times(size, size), factorOf(estimatesText && call.itemSize(argument)?.isText === true));
    },
    resultSize: (call) => multiplySizes(call.size(argument), call.size(argument)),
  };
}

export const flattenCost = (isDeep: boolean): Cost => ({
  actual: ([list, depth = 1n]) => Math.max(0, sizeOf(list!) * Number(depth)) + 1 + NEW_LIST,
  estimated: (call) => listCost(call.size(0).max, isDeep ? call.literal(1, SIZE_MAX) : 1),
  resultSize: sameSize,
});
