/** Reads a plan's step as a shell and the command line would. It expands nothing, so `*`, `>` and `#` need no quotes. */
import { ChaosError } from './chaos-error.js';
import { type FaultFlag, faultTable, type FaultVerb, faultVerbs, type FaultWords } from './fault-table.js';

/** Throws a one-line ChaosError for an unknown fault or flag, or an unclosed quote. */
export function readStep(line: string): FaultWords {
  const [first = '', ...rest] = withoutProgram(splitWords(line));
  const verb = faultVerbs.find((known) => known === first);
  if (!verb) throw new ChaosError(`unknown action ${JSON.stringify(first)}; use one of ${faultVerbs.join(', ')}`);
  const words: string[] = [];
  const flags: Record<string, string> = {};
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith('-')) {
      words.push(word);
      continue;
    }
    const { flag, attached } = findFlag(verb, word);
    flags[flag.name] = acceptValue(flag, flag.value ? (attached ?? rest.shift() ?? '') : 'true', flags[flag.name]);
  }
  return { verb, words, flags };
}

/** Throws ChaosError if the flag may be given only once, and already has a value. */
export function acceptValue({ name, isSingle, isList }: FaultFlag, value: string, earlier: string | undefined): string {
  if (isList && earlier !== undefined) return `${earlier},${value}`;
  if (!isSingle || earlier === undefined) return value;
  const fix = name === 'namespace' ? 'a fault has one namespace' : `write --${name} ${earlier},${value}`;
  throw new ChaosError(`--${name} is repeated; ${fix}`);
}

/** Quotes a word so that both `readStep` and a shell read it back, except for wildcards. */
export function stepWord(word: string): string {
  return /^[^\s'"\\]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

const withoutProgram = (words: string[]): string[] =>
  words[0] === 'troupe' && words[1] === 'chaos' ? words.slice(2) : words;

/** `attached` is the value in `--for=1s` or `-nshop`. */
function findFlag(verb: FaultVerb, word: string): { flag: FaultFlag; attached: string | undefined } {
  const [, typed = word, attached] = /^(--[^=]*)=(.*)$/s.exec(word) ?? /^(-[^-])=?(.+)$/s.exec(word) ?? [];
  const flags: readonly FaultFlag[] = faultTable[verb].flags;
  const flag = flags.find(({ name, short }) => typed === `--${name}` || (short && typed === `-${short}`));
  if (!flag)
    throw new ChaosError(`${verb} has no ${typed}; it takes ${flags.map(({ name }) => `--${name}`).join(', ')}`);
  if (!flag.value && attached !== undefined) throw new ChaosError(`${typed} takes no value`);
  return { flag, attached };
}

function splitWords(line: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote: string | undefined;
  for (let index = 0; index < line.length; index++) {
    const char = line[index]!;
    if (char === quote) quote = undefined;
    else if (char === '\\' && quote !== "'") word = (word ?? '') + (line[++index] ?? char);
    else if (quote === undefined && (char === "'" || char === '"')) {
      quote = char;
      word ??= '';
    } else if (quote !== undefined || !/\s/.test(char)) word = (word ?? '') + char;
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  if (quote !== undefined) throw new ChaosError(`the quote ${quote} is not closed`);
  return word === undefined ? words : [...words, word];
}
