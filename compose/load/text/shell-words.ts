/** Splits a `command` string into words as Compose does: with a shell's quoting, but without running or expanding anything. */

export interface ShellWords {
  readonly words: string[];
  /** The unquoted operator, such as `&` or `>`, at which Compose stops reading. */
  readonly operator?: string;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

/** Returns undefined for an unclosed quote, a trailing backslash, or an unquoted parenthesis outside `$(…)`. */
export function splitShellWords(line: string): ShellWords | undefined {
  const words: string[] = [];
  let word: string | undefined;
  /** The character that closes the current quotation or substitution. */
  let closer: string | undefined;
  const append = (text: string) => (word = (word ?? '') + text);
  for (let index = 0; index < line.length; index++) {
    const char = line[index]!;
    if (char === '\\' && closer !== "'") {
      const next = line[++index];
      if (next === undefined) return undefined;
      append(ESCAPES[next] ?? next);
    } else if (closer !== undefined) {
      if (char !== closer || char === '`' || char === ')') append(char);
      if (char === closer) closer = undefined;
    } else if (char === '"' || char === "'") {
      closer = char;
      append('');
    } else if (char === '`' || (char === '(' && line[index - 1] === '$')) {
      closer = char === '`' ? '`' : ')';
      append(char);
    } else if (char === '(' || char === ')') return undefined;
    else if (';&|<>'.includes(char)) {
      const isDescriptor = char === '>' && /^\d+$/.test(word ?? '');
      return { words: word === undefined || isDescriptor ? words : [...words, word], operator: char };
    } else if (!' \t\r\n'.includes(char)) append(char);
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  if (closer !== undefined) return undefined;
  return { words: word === undefined ? words : [...words, word] };
}
