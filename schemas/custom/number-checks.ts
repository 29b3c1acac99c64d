/** Validates numbers against a schema's numeric keywords. */
import { goFloat } from '../meta/go-float.js';
import type { JsonSchema } from './definition.js';
import type { ValidationReport } from './validation-report.js';

const INT32_MAX = 2 ** 31 - 1;
const FLOAT32_END = 2 ** 128 - 2 ** 103;
/** The relative error up to which a quotient of doubles counts as a whole number. */
const ROUNDING_MAX = 1e-9;

/**
 * Also reports limits that do not fit the type, since no value satisfies such a schema. As in Kubernetes, limits are
 * truncated for comparison with an integer: 0 satisfies a minimum of 0.5, and a multipleOf below 1 rejects every
 * integer.
 */
export function checkNumber(value: number, type: NumberType, keywords: NumberKeywords, report: ValidationReport): void {
  checkRange('Checked', value, type, report);
  const { multipleOf, minimum, exclusiveMinimum, maximum, exclusiveMaximum } = keywords;
  const limitOf = (what: string, given: number) => {
    const limit = Number(given); // A large limit is an ExactNumber object.
    const isValid = checkRange(what, limit, type, report);
    return isValid && Number.isInteger(value) ? Math.trunc(limit) : limit;
  };
  if (multipleOf !== undefined) checkFactor(value, limitOf('MultipleOf', multipleOf), report);
  if (minimum !== undefined) {
    const limit = limitOf('Minimum boundary', minimum);
    const isBelow = exclusiveMinimum ? value <= limit : value < limit;
    if (isBelow)
      report.invalid(
        value,
        `should be greater than ${exclusiveMinimum ? '' : 'or equal to '}${limitText(limit, value)}`,
      );
  }
  if (maximum !== undefined) {
    const limit = limitOf('Maximum boundary', maximum);
    const isAbove = exclusiveMaximum ? value >= limit : value > limit;
    if (isAbove)
      report.invalid(value, `should be less than ${exclusiveMaximum ? '' : 'or equal to '}${limitText(limit, value)}`);
  }
}

function checkFactor(value: number, factor: number, report: ValidationReport): void {
  if (factor <= 0) report.badFactor(factor);
  else if (!isMultiple(value, factor)) report.invalid(value, `should be a multiple of ${limitText(factor, value)}`);
}

export interface NumberType {
  /** `integer`, `number`, or another type that accepts numbers. */
  readonly typeText: string;
  readonly format: string;
}

export type NumberKeywords = Pick<
  JsonSchema,
  'multipleOf' | 'minimum' | 'exclusiveMinimum' | 'maximum' | 'exclusiveMaximum'
>;

function checkRange(what: string, value: number, type: NumberType, report: ValidationReport): boolean {
  if (fits(value, type)) return true;
  const form = type.format ? `with format ${type.format}` : '(default format)';
  report.addGeneral((name) => `${what} value must be of type ${type.typeText} ${form} in ${name}`);
  return false;
}

function fits(value: number, { typeText, format }: NumberType): boolean {
  if (typeText === 'number') return format !== 'float' || Math.abs(value) < FLOAT32_END;
  if (typeText !== 'integer') return true;
  const max = format === 'int32' ? INT32_MAX : 2 ** 63;
  return Number.isInteger(value) && value <= max && value >= -max - 1;
}

function isMultiple(value: number, factor: number): boolean {
  const quotient = factor < 1 ? (1 / factor) * value : value / factor;
  const whole = Math.trunc(quotient);
  return quotient === whole || Math.abs(quotient - whole) / Math.abs(quotient + whole) < ROUNDING_MAX;
}

/** The limit is printed as an integer if the value is one. */
const limitText = (limit: number, value: number): string => (Number.isInteger(value) ? String(limit) : goFloat(limit));
