import { Pattern, findPatternError } from '../../../../../schemas/cel/regex/pattern.js';
import { type Mechanism, oneOf, type Pick, picksFor } from '../mechanism.js';

/** Fragments of valid and invalid patterns. Spaces separate them, and `␠` stands for a literal space. */
const PIECES = [
  'a b k K s 1 _ - ␠ é ß ſ µ σ 😀 . ^ $ | ( ( ( ) ) ) [ ] { } : , \\',
  '* + ? *? {2} {1,3} {0} {,2} {01} {3,1} {1001} {2,}? {0,1000} {40} {999999999}',
  '(?: (?i) (?i: (?s-m: (?m) (?U) (?P<name> (?<name> (?P<n!> (?= (?<! (?i-) (? (?x) (?P=a)',
  '[a-z] [^a] []a] [^]a] [a-] [-a] [a-\\d] [z-a] [\\_] [k-s] [[:alpha:]] [[:^word:]] [[:none:]] [[:a]',
  '\\_ \\- \\␠ \\. \\/ \\é \\d \\D \\w \\W \\s \\S \\b \\B \\A \\z \\Z \\q \\e \\C',
  '\\x41 \\x4 \\xg1 \\x{61} \\x{000061} \\x{} \\x{6g} \\x{110000} \\012 \\1 \\18 \\8 \\n \\v \\Qa+\\E \\Q*',
  '\\pL \\PN \\p{Greek} \\p{^Lu} \\P{^L} \\p{Any} \\p{greek} \\p{Decimal-Number} \\p{ASCII} \\p{Nobody} \\p \\p{L',
].flatMap((line) => line.split(' ').map((piece) => piece.replace('␠', ' ')));

const CHARACTERS = Array.from('aabkKs1_- \n+éßẞſλµμΜςσΣ😀');

export const somePattern = (pick: Pick): string =>
  Array.from({ length: 1 + pick(6) }, () => oneOf(pick, PIECES)).join('');

export const someTexts = (pick: Pick): string[] =>
  Array.from({ length: 6 }, () => Array.from({ length: pick(6) }, () => oneOf(pick, CHARACTERS)).join(''));

/** Regular expressions, as used in a CRD's `pattern` and in CEL rules. */
export const patterns: Mechanism<{ pattern: string; texts: readonly string[] }> = {
  name: 'patterns',
  cases: 20_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    return { pattern: somePattern(pick), texts: someTexts(pick) };
  },
  answer: ({ pattern, texts }) =>
    findPatternError(pattern) ?? texts.map((text) => (Pattern.of(pattern).test(text) ? 1 : 0)).join(''),
};
