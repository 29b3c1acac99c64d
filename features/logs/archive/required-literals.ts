/** Finds text that every match of a pattern contains, so that a search can skip most lines without decoding them. */
import { parseRegex } from '../../../schemas/cel/regex/parse.js';
import type { Ranges } from '../../../schemas/cel/regex/character-set.js';
import type { Regex } from '../../../schemas/cel/regex/syntax.js';

export interface Literals {
  /** A matching line contains at least one of them. */
  readonly anyOf: readonly string[];
  readonly ignoresCase: boolean;
}

const LENGTH_MAX = 64;
const ALTERNATIVES_MAX = 16;
const IGNORE_CASE = '(?i)';
/** Letters whose case variants are not all ASCII: Unicode folds the Kelvin sign to k and the long s to s. */
const FOLDS_BEYOND_ASCII = /[^\0-\x7f]|[ks]/i;

/** Returns undefined if the pattern has no such text. Throws PatternError. */
export function requiredLiterals(pattern: string): Literals | undefined {
  const ignoresCase = pattern.startsWith(IGNORE_CASE);
  const regex = parseRegex(ignoresCase ? pattern.slice(IGNORE_CASE.length) : pattern);
  const anyOf = literalsOf(regex, ignoresCase);
  return anyOf && { anyOf, ignoresCase };
}

function characterOf(regex: Regex, ignoresCase: boolean): string | undefined {
  if (regex.kind !== 'set' || !('ranges' in regex.set)) return undefined;
  const [range, ...others] = regex.set.ranges as Ranges;
  if (!range || others.length > 0 || range[0] !== range[1]) return undefined;
  const character = String.fromCodePoint(range[0]);
  // The replacement character also stands for invalid bytes.
  const isUsable = character !== '\ufffd' && !(ignoresCase && FOLDS_BEYOND_ASCII.test(character));
  return isUsable ? character : undefined;
}

const shortest = (literals: readonly string[]) => Math.min(...literals.map(({ length }) => length));

function literalsOf(regex: Regex, ignoresCase: boolean): readonly string[] | undefined {
  if (regex.kind === 'repeat') return regex.min > 0 ? literalsOf(regex.part, ignoresCase) : undefined;
  if (regex.kind === 'choice') {
    const all = regex.parts.flatMap((part) => literalsOf(part, ignoresCase) ?? ['']);
    return all.includes('') || all.length > ALTERNATIVES_MAX ? undefined : all;
  }
  if (regex.kind !== 'sequence') {
    const character = characterOf(regex, ignoresCase);
    return character === undefined ? undefined : [character];
  }
  let best: readonly string[] | undefined;
  let run = '';
  for (const part of regex.parts) {
    const character = characterOf(part, ignoresCase);
    run = character === undefined ? '' : run + character;
    const found = character === undefined ? literalsOf(part, ignoresCase) : run.length > LENGTH_MAX ? undefined : [run];
    if (found && (!best || shortest(found) > shortest(best))) best = found;
  }
  return best;
}
