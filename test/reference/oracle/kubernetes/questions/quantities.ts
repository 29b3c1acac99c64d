import {
  addQuantities,
  canonicalQuantity,
  compareQuantities,
  milliOf,
  valueOf,
} from '../../../../../schemas/meta/quantity.js';
import { type Mechanism, oneOf, orRefusal, type Pick, picksFor } from '../mechanism.js';

const SIGNS = ['', '', '', '', '-', '+'];
const SUFFIXES = [
  '',
  '',
  'm',
  'n',
  'u',
  'k',
  'M',
  'G',
  'T',
  'P',
  'E',
  'Ki',
  'Mi',
  'Gi',
  'Ti',
  'Pi',
  'Ei',
  'e3',
  'E-3',
  'e+6',
  'e2',
  'e-11',
  'e20',
];
const ODD = [
  '',
  '.',
  'K',
  '1 ',
  ' 1',
  '1e',
  'Gi',
  '1.2.3',
  '--1',
  '1ki',
  '0x1',
  '1m1',
  '١',
  'e3',
  '1e1.5',
  'NaN',
  '1E+',
  '.m',
];

/** Values are small enough that each sum still has a suffix. */
function quantity(pick: Pick): string {
  if (pick(20) === 0) return oneOf(pick, ODD);
  const digits = (most: number) => String(pick(10 ** pick(most)));
  const fraction = oneOf(pick, ['', '', '.', `.${digits(4)}`, `.00${digits(9)}`, '.500']);
  const suffix = oneOf(pick, SUFFIXES);
  const size = /[TPE]i?$|20/.test(suffix) ? 2 : 10;
  return `${oneOf(pick, SIGNS)}${oneOf(pick, ['', '0', '00'])}${digits(size)}${fraction}${suffix}`;
}

/** Go's integer values are wrong above this range, and for some negative quantities. */
const isWhole = (text: string) => compareQuantities(text, '0') >= 0 && compareQuantities(text, '9T') < 0;
const isRangeError = (error: unknown): error is RangeError => error instanceof RangeError;

export const quantities: Mechanism<{ a: string; b: string }> = {
  name: 'quantities',
  cases: 20_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    return { a: quantity(pick), b: quantity(pick) };
  },
  answer: ({ a, b }) =>
    orRefusal(() => {
      const order = Math.sign(compareQuantities(a, b));
      return [canonicalQuantity(a), ...(isWhole(a) ? [valueOf(a), milliOf(a)] : []), order, addQuantities(a, b)].join(
        ' ',
      );
    }, isRangeError),
};
