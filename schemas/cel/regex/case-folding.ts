import type { CharacterSet } from './character-set.js';

/** Code points that case conversion does not reach from every letter they fold to, such as the Kelvin sign for k. */
const SPECIAL_FOLDS =
  '4b b5 c5 17f 1c5 1c8 1cb 1f2 345 390 398 3a9 3b0 3c2 3d0-3d1 3d5-3d6 3f0-3f1 3f4-3f5 1c80-1c88 1e9b 1e9e 1f88-1f8f 1f98-1f9f 1fa8-1faf 1fbc 1fbe 1fcc 1fd3 1fe3 1ffc 2126 212a-212b fb05-fb06';

const specialFolds = SPECIAL_FOLDS.split(' ').flatMap((range) => {
  const [first = 0, last = first] = range.split('-').map((code) => Number.parseInt(code, 16));
  return Array.from({ length: last - first + 1 }, (_, more) => String.fromCodePoint(first + more));
});
const anySpecialFold = new RegExp(`[${specialFolds.join('')}]`, 'iu');

/** Cache by letter. There are only a few hundred such letters. */
const equals = new Map<string, readonly string[]>();

function specialFoldsOf(text: string): readonly string[] {
  if (!anySpecialFold.test(text)) return [];
  const known = equals.get(text) ?? specialFolds.filter((other) => new RegExp(other, 'iu').test(text));
  equals.set(text, known);
  return known;
}

/** Implements `(?i)`: a letter also matches its other cases and everything that Unicode folds to the same letter. */
export function foldCase(set: CharacterSet): CharacterSet {
  return {
    has(code) {
      if (set.has(code)) return true;
      const text = String.fromCodePoint(code);
      const upperCase = text.toUpperCase();
      const cases = [upperCase, text.toLowerCase(), upperCase.toLowerCase(), ...specialFoldsOf(text)];
      return cases.some((other) => isOnePoint(other) && set.has(other.codePointAt(0)!));
    },
  };
}

const isOnePoint = (text: string) => text.length === 1 || (text.length === 2 && text.codePointAt(0)! > 0xffff);
