import { addSizes, exactly, multiplySizes, type Size, SIZE_MAX, scaled } from '../cost/size.js';
import { PER_CHARACTER } from './costs.js';
import type { CallSizes, Cost } from './overload.js';

/**
 * Estimates the size of a string after `replace`. The replacement may be longer than the match, and an empty match
 * occurs at every position.
 */
export function replacedSize(call: CallSizes): Size {
  const [text, old, by] = [call.size(0), call.size(1), call.size(2)];
  const max = extreme(text.max, old.min, by.max <= old.min, by.max);
  const min = extreme(text.min, old.max, old.max <= by.min, by.min);
  return { min, max };
}

function extreme(text: number, old: number, unchanged: boolean, by: number): number {
  const count = old === 0 ? text + 1 : unchanged ? 0 : Math.ceil(text / old);
  return Math.min(count * by + (old === 0 || unchanged ? text : 0), SIZE_MAX);
}

function sizeOfJoin(call: CallSizes): Size {
  const list = call.size(0);
  const item = call.itemSize(0)?.size ?? exactly(0);
  const separators = { min: Math.max(list.min - 1, 0), max: Math.max(list.max - 1, 0) };
  return addSizes(multiplySizes(list, item), multiplySizes(call.size(1), separators));
}

export const joinedSize: Pick<Cost, 'estimated' | 'resultSize'> = {
  estimated: (call) => scaled(sizeOfJoin(call).max, PER_CHARACTER),
  resultSize: sizeOfJoin,
};
