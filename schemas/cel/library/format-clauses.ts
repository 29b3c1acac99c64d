import { Failure } from '../values/failure.js';

/** Renders one clause of a format string. `argument` is zero-based. */
export type WriteClause = (clause: string, precision: number | undefined, argument: number) => string;

const CLAUSE = /%(?:%|(\.\d*)?(.)?)/gsu;

/**
 * Expands a format string as `'%d of %s'.format(…)` does. Throws a Failure for a malformed clause or a missing
 * argument.
 */
export function writeFormat(format: string, argumentsCount: number, write: WriteClause): string {
  let next = 0;
  return format.replace(CLAUSE, (whole, precision: string | undefined, clause: string | undefined) => {
    if (whole === '%%') return '%';
    const argument = next++;
    if (argument >= argumentsCount) throw new Failure(`index ${argument} out of range`);
    if (clause === undefined)
      throw new Failure(
        precision ? badPrecision('could not find end of precision specifier') : 'unexpected end of string',
      );
    if (precision === '.')
      throw new Failure(
        badPrecision('error while converting precision to integer: strconv.Atoi: parsing "": invalid syntax'),
      );
    if (!'sdfebxXo'.includes(clause)) {
      throw new Failure(`could not parse formatting clause: unrecognized formatting clause "${clause}"`);
    }
    return write(clause, precision === undefined ? undefined : Number(precision.slice(1)), argument);
  });
}

const badPrecision = (reason: string) => `could not parse formatting clause: error while parsing precision: ${reason}`;

const typeErrorByClause: Readonly<Record<string, string>> = {
  s: 'string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps',
  d: 'decimal clause can only be used on integers',
  f: 'fixed-point clause can only be used on doubles',
  e: 'scientific clause can only be used on doubles',
  b: 'only integers and bools can be formatted as binary',
  x: 'only integers, byte buffers, and strings can be formatted as hex',
  o: 'octal clause can only be used on integers',
};

/** The message for an argument of the wrong type. */
export function badArgument(clause: string, typeName: string): string {
  return `error during formatting: ${typeErrorByClause[clause.toLowerCase()]}, was given ${typeName}`;
}
