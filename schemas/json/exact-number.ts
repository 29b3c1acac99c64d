/**
 * A JSON number that a double would round. It compares as the rounded number, but is serialized with its original
 * digits.
 */
export class ExactNumber extends Number {
  /**
   * Counts serializations, so that a caller of JSON.stringify can detect whether the value contained an ExactNumber.
   */
  static written = 0;

  constructor(readonly digits: string) {
    super(digits);
  }

  toJSON(): unknown {
    ExactNumber.written++;
    return (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(this.digits);
  }
}

/** Parses an integer literal, using an ExactNumber if a double would round it. */
export function wholeNumber(digits: string): number | ExactNumber {
  const value = Number(digits);
  return Number.isSafeInteger(value) || String(value) === digits ? value : new ExactNumber(digits);
}

const INT64_END = 2 ** 63;

/** Whether the value is an integer that fits Go's int64. Near the limits, only the exact digits can decide. */
export function isInt64(value: unknown): boolean {
  if (value instanceof ExactNumber)
    return Math.abs(Number(value)) <= INT64_END && BigInt.asIntN(64, BigInt(value.digits)) === BigInt(value.digits);
  return Number.isInteger(value) && (value as number) < INT64_END && (value as number) >= -INT64_END;
}
