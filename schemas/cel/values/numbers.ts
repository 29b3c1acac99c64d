import { Failure, noSuchOverload } from './failure.js';
import { Uint, type Value } from './value.js';

export const INT_MIN = -(2n ** 63n);
export const INT_MAX = 2n ** 63n - 1n;
const UINT_MAX = 2n ** 64n - 1n;

/** Throws a Failure on int64 overflow. */
export function toInt(value: bigint): bigint {
  if (value > INT_MAX || value < INT_MIN) throw new Failure('integer overflow');
  return value;
}

/** Throws a Failure on uint64 overflow. */
export function toUint(value: bigint): Uint {
  if (value < 0n || value > UINT_MAX) throw new Failure('unsigned integer overflow');
  return new Uint(value);
}

export type Numeric = bigint | number | Uint;

export function isNumeric(value: Value): value is Numeric {
  return typeof value === 'bigint' || typeof value === 'number' || value instanceof Uint;
}

const toBigInt = (value: bigint | Uint): bigint => (typeof value === 'bigint' ? value : value.value);

/**
 * Compares across numeric types, returning -1, 0, 1, or NaN if either is NaN. As in Go, an int is converted to a double
 * for comparison with one.
 */
export function compareNumbers(a: Numeric, b: Numeric): number {
  if (typeof a === 'number' || typeof b === 'number') {
    const [left, right] = [
      typeof a === 'number' ? a : Number(toBigInt(a)),
      typeof b === 'number' ? b : Number(toBigInt(b)),
    ];
    return left < right ? -1 : left > right ? 1 : left === right ? 0 : Number.NaN;
  }
  const [left, right] = [toBigInt(a), toBigInt(b)];
  return left < right ? -1 : left > right ? 1 : 0;
}

export type Arithmetic = '+' | '-' | '*' | '/' | '%';

/**
 * Both operands must have the same type, since CEL has no implicit conversions. Throws a Failure on overflow and
 * division by zero.
 */
export function calculate(operator: Arithmetic, a: Numeric, b: Value): Numeric {
  if (typeof a === 'bigint') return typeof b === 'bigint' ? toInt(integral(operator, a, b)) : noSuchOverload();
  if (typeof a === 'number') return typeof b === 'number' ? floatArithmetic(operator, a, b) : noSuchOverload();
  return b instanceof Uint ? toUint(integral(operator, a.value, b.value)) : noSuchOverload();
}

function integral(operator: Arithmetic, a: bigint, b: bigint): bigint {
  if (operator === '+') return a + b;
  if (operator === '-') return a - b;
  if (operator === '*') return a * b;
  if (b === 0n) throw new Failure(operator === '/' ? 'division by zero' : 'modulus by zero');
  if (operator === '/') return a / b;
  if (b === -1n && a === INT_MIN) throw new Failure('integer overflow');
  return a % b;
}

function floatArithmetic(operator: Arithmetic, a: number, b: number): number {
  if (operator === '+') return a + b;
  if (operator === '-') return a - b;
  if (operator === '*') return a * b;
  return a / b;
}
