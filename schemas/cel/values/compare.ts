import { compareBytes } from './equal.js';
import { Failure, noSuchOverload } from './failure.js';
import { compareNumbers, isNumeric } from './numbers.js';
import { Duration, Timestamp, type Value } from './value.js';

/** Compares by code point, as Go does for UTF-8. JavaScript would sort surrogates before U+E000. */
function compareStrings(a: string, b: string): number {
  if (a === b) return 0;
  const length = Math.min(a.length, b.length);
  let at = 0;
  while (at < length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  if (at === length) return a.length - b.length;
  return codePointOrder(a.charCodeAt(at)) - codePointOrder(b.charCodeAt(at));
}

const codePointOrder = (unit: number) => (unit >= 0xe000 ? unit - 0x2000 : unit >= 0xd800 ? unit + 0x2000 : unit);

const order = (a: bigint | number, b: bigint | number) => (a < b ? -1 : a > b ? 1 : 0);

/** Returns a negative number, 0 or a positive number. Throws a Failure that names `operator` for unordered values. */
export function compare(a: Value, b: Value, operator: string): number {
  if (isNumeric(a)) {
    if (!isNumeric(b) && !Number.isNaN(a)) return noSuchOverload();
    const result = isNumeric(b) ? compareNumbers(a, b) : Number.NaN;
    if (Number.isNaN(result)) throw new Failure('NaN values cannot be ordered');
    return result;
  }
  if (typeof a === 'string') return typeof b === 'string' ? compareStrings(a, b) : noSuchOverload();
  if (typeof a === 'boolean') return typeof b === 'boolean' ? Number(a) - Number(b) : noSuchOverload();
  if (a instanceof Duration) return b instanceof Duration ? order(a.nanos, b.nanos) : noSuchOverload();
  if (a instanceof Uint8Array) return b instanceof Uint8Array ? compareBytes(a, b) : noSuchOverload();
  if (!(a instanceof Timestamp)) throw new Failure(`no such overload: ${operator}`);
  if (!(b instanceof Timestamp)) return noSuchOverload();
  return order(a.seconds, b.seconds) || order(a.nanos, b.nanos);
}
