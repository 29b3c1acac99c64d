/** Validates numbers that end in a check digit: ISBNs and credit card numbers. */
import { REGEXP_SPACE } from '../go/strings.js';

const digitsOf = (text: string): number[] => Array.from(text, Number);

const SEPARATORS = new RegExp(`[${REGEXP_SPACE}-]+`, 'g');
const bare = (text: string): string => text.replaceAll(SEPARATORS, '');

export function isIsbn10(text: string): boolean {
  const code = bare(text);
  if (!/^\d{9}[\dX]$/.test(code)) return false;
  const last = code.endsWith('X') ? 10 : Number(code[9]);
  const sum = digitsOf(code.slice(0, 9)).reduce((total, digit, at) => total + digit * (at + 1), last * 10);
  return sum % 11 === 0;
}

export function isIsbn13(text: string): boolean {
  const code = bare(text);
  if (!/^\d{13}$/.test(code)) return false;
  return digitsOf(code).reduce((total, digit, at) => total + digit * (at % 2 === 0 ? 1 : 3), 0) % 10 === 0;
}

const CARD =
  /^(?:4\d{12}(?:\d{3})?|5[1-5]\d{14}|6(?:011|5\d\d)\d{12}|3[47]\d{13}|3(?:0[0-5]|[68]\d)\d{11}|(?:2131|1800|35\d{3})\d{11})$/;

/** Ignores all non-digit characters. */
export function isCreditCard(text: string): boolean {
  const code = text.replaceAll(/\D+/g, '');
  if (!CARD.test(code)) return false;
  const twice = (digit: number) => (digit > 4 ? digit * 2 - 9 : digit * 2);
  return (
    digitsOf(code)
      .reverse()
      .reduce((total, digit, at) => total + (at % 2 === 0 ? digit : twice(digit)), 0) %
      10 ===
    0
  );
}
