/**
 * A range of sizes (characters, bytes, items or entries) or of cost units. All arithmetic saturates at 2^64, as in Go.
 */
export interface Size {
  readonly min: number;
  readonly max: number;
}

export const SIZE_MAX = 2 ** 64;
export const UNKNOWN_SIZE: Size = { min: 0, max: SIZE_MAX };

const capped = (value: number) => Math.min(value, SIZE_MAX);

export const exactly = (size: number): Size => ({ min: size, max: size });
export const plus = (a: number, b: number) => capped(a + b);
export const times = (a: number, b: number) => capped(a * b);
/** Multiplies a size by a cost factor, rounding up. */
export const scaled = (size: number, factor: number) => capped(Math.ceil(size * factor));

export const addSizes = (a: Size, b: Size): Size => ({ min: plus(a.min, b.min), max: plus(a.max, b.max) });
export const multiplySizes = (a: Size, b: Size): Size => ({ min: times(a.min, b.min), max: times(a.max, b.max) });
export const eitherSize = (a: Size, b: Size): Size => ({ min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) });
