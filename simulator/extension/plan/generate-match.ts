/** Generates a short string for a regular expression. It knows the common syntax, so the caller must test the result. */
import type { SeededRandom } from '../../world/seeded-random.js';

/** An opening parenthesis, a character class, an escape, a bounded repetition, or one character. */
const TOKEN = /\((?:\?P?<\w+>|\?\w*:)?|\[(?:\[:\w+:\]|\\.|[^\]])+\]|\\[pP]\{\w+\}|\\.|\{\d+(?:,\d*)?\}\??|[*+?]\??|./gs;
/** The first group that a class allows is used, so that the text is also a valid name if possible. */
const CHARACTERS = ['abcd', '1234', 'ABCD', ...Array.from({ length: 95 }, (_, at) => String.fromCharCode(126 - at))];
const ANCHORS = new Set(['^', '$', '\\A', '\\z', '\\b']);
const LENGTH_MAX = 1_000;

/** Throws if the pattern has a class that JavaScript does not know. */
export function generateMatch(pattern: string, random: SeededRandom): string {
  const tokens = [...(pattern.replace(/^\(\?\w+\)/, '').match(TOKEN) ?? [])];
  const generateGroup = (): string => {
    const alternatives: string[][] = [[]];
    for (let token = tokens.shift(); token !== undefined && token !== ')'; token = tokens.shift()) {
      const parts = alternatives.at(-1)!;
      if (token === '|') alternatives.push([]);
      else if (token.startsWith('(')) parts.push(generateGroup());
      else if (/^([*+?]|\{\d)/.test(token)) parts.push(repeat(parts.pop() ?? '', token, random));
      else if (!ANCHORS.has(token)) parts.push(generateCharacter(token, random));
    }
    return random.pick(alternatives).join('');
  };
  return generateGroup();
}

function repeat(text: string, quantifier: string, random: SeededRandom): string {
  const [, min = quantifier[0] === '+' ? '1' : '0', comma, max] = /^\{(\d+)(,)?(\d*)/.exec(quantifier) ?? [];
  const limit = quantifier[0] === '?' ? 1 : quantifier[0] === '{' && !comma ? Number(min) : Number(max || Infinity);
  const count = Math.min(LENGTH_MAX, limit, Number(min) + random.between(0, 2));
  return text.repeat(count).slice(0, LENGTH_MAX);
}

function generateCharacter(token: string, random: SeededRandom): string {
  if (token.length === 1 && token !== '.') return token;
  const atom = new RegExp(token, /\\[pP]/.test(token) ? 'u' : '');
  const group = CHARACTERS.find((characters) => atom.test(characters)) ?? '';
  return random.pick(group.split('').filter((character) => atom.test(character))) ?? '';
}
