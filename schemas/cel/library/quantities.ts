import { isQuantity, nanosOfQuantity, findQuantityError } from '../../meta/quantity.js';
import { Failure } from '../values/failure.js';
import { INT_MAX, INT_MIN } from '../values/numbers.js';
import { Extension, type Value } from '../values/value.js';
import { stringCost } from './costs.js';
import type { Definition } from './overload.js';

const NANOS = 1_000_000_000n;
/**
 * The digits that Kubernetes stores as an int64 with a power of ten. Longer quantities are exact too, but never count
 * as integers.
 */
const DIGITS_MAX = 18;

class Quantity extends Extension {
  readonly typeName = 'kubernetes.Quantity';

  /** `scale` is the power of ten that the quantity was written with; undefined if it is too long to be an integer. */
  constructor(
    readonly nanos: bigint,
    readonly scale: number | undefined,
  ) {
    super();
  }

  equals(other: Quantity): boolean {
    return this.nanos === other.nanos;
  }

  /** Undefined for fractions, for values written with a fractional suffix (`2000m`), and beyond 64 bits. */
  whole(): bigint | undefined {
    const value = this.nanos / NANOS;
    return this.scale === undefined || this.scale < 0 || value > INT_MAX || value < INT_MIN ? undefined : value;
  }

  plus(other: Quantity, sign: 1n | -1n = 1n): Quantity {
    const nanos = this.nanos + sign * other.nanos;
    if (this.nanos === 0n) return new Quantity(nanos, other.scale);
    if (other.nanos === 0n) return this;
    const small = this.scale !== undefined && other.scale !== undefined;
    return new Quantity(nanos, small ? Math.min(this.scale, other.scale) : undefined);
  }
}

const exponents: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };

function scaleOf(text: string): number | undefined {
  const [, whole = '', fraction = '', suffix = ''] = /^[+-]?0*(\d*)\.?(\d*)(.*)/.exec(text)!;
  if (whole.length + fraction.length > DIGITS_MAX) return undefined;
  if (suffix.endsWith('i')) return fraction === '' && whole.length <= 15 ? 0 : undefined;
  const exponent = exponents[suffix] ?? (suffix === '' ? 0 : Number(suffix.slice(1)));
  return exponent - fraction.length >= -9 ? exponent - fraction.length : undefined;
}

const WITH_ANY_SUFFIX = /^[+-]?\d*(\.\d*)?(([eEinumkKMGTP]+[+-]?|[+-])\d*)?$/;

/** Kubernetes treats a missing number as 0, so `k` and `+` are valid quantities. */
const withDefaultNumber = (text: string) => (text === '' ? text : text.replace(/^[+-]?(?![\d+-])/, '$&0'));

/** Throws a Failure for an invalid quantity. */
export function parseQuantity(given: string): Quantity {
  const text = withDefaultNumber(given);
  const problem = findQuantityError(text);
  if (problem)
    throw new Failure(given !== '' && WITH_ANY_SUFFIX.test(given) ? "unable to parse quantity's suffix" : problem);
  return new Quantity(nanosOfQuantity(text), scaleOf(text));
}

function integer(quantity: Quantity): bigint {
  const value = quantity.whole();
  if (value === undefined) throw new Failure('cannot convert value to integer');
  return value;
}

const fromInt = (value: bigint) => new Quantity(value * NANOS, 0);
const order = ([a, b]: readonly Value[]) => {
  const difference = (a as Quantity).nanos - (b as Quantity).nanos;
  return difference < 0n ? -1n : difference > 0n ? 1n : 0n;
};

const QUANTITY = 'kubernetes.Quantity';
const parsing = stringCost(0);

export const quantityFunctions: readonly Definition[] = [
  [`quantity(string): ${QUANTITY}`, ([text]) => parseQuantity(text), parsing],
  ['isQuantity(string): bool', ([text]) => isQuantity(withDefaultNumber(text)), parsing],
  [`sign(${QUANTITY}): int`, ([quantity]) => order([quantity, fromInt(0n)])],
  [`${QUANTITY} isGreaterThan(${QUANTITY}): bool`, (args) => order(args) > 0n],
  [`${QUANTITY} isLessThan(${QUANTITY}): bool`, (args) => order(args) < 0n],
  [`${QUANTITY} compareTo(${QUANTITY}): int`, order],
  [`${QUANTITY} asApproximateFloat(): double`, ([quantity]) => Number(quantity.nanos) / 1e9],
  [`${QUANTITY} asInteger(): int`, ([quantity]) => integer(quantity)],
  [`${QUANTITY} isInteger(): bool`, ([quantity]) => quantity.whole() !== undefined],
  [`${QUANTITY} add(${QUANTITY}): ${QUANTITY}`, ([a, b]) => a.plus(b)],
  [`${QUANTITY} add(int): ${QUANTITY}`, ([a, b]) => a.plus(fromInt(b))],
  [`${QUANTITY} sub(${QUANTITY}): ${QUANTITY}`, ([a, b]) => a.plus(b, -1n)],
  [`${QUANTITY} sub(int): ${QUANTITY}`, ([a, b]) => a.plus(fromInt(b), -1n)],
];
