import type { SourceError } from './source-errors.js';

export type TokenKind = 'int' | 'uint' | 'float' | 'string' | 'bytes' | 'name' | 'escaped' | 'symbol' | 'end';

export interface Token {
  readonly kind: TokenKind;
  readonly text: string;
  readonly at: number;
}

const ESC = String.raw`\\(?:[abfnrtv"'\\?${'`'}]|[0-3][0-7][0-7]|[xX][\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8})`;
const STRING = [
  `"""(?:${ESC}|[^\\\\])*?"""`,
  `'''(?:${ESC}|[^\\\\])*?'''`,
  `"(?:${ESC}|[^\\\\"\\n\\r])*"`,
  `'(?:${ESC}|[^\\\\'\\n\\r])*'`,
  `[rR]"""[^]*?"""`,
  `[rR]'''[^]*?'''`,
  `[rR]"[^"\\n\\r]*"`,
  `[rR]'[^'\\n\\r]*'`,
].join('|');

/** The alternatives are unambiguous, so the pattern cannot backtrack excessively. */
const TOKEN = new RegExp(
  [
    String.raw`(?<space>[\t \r\n\f]+|//[^\n]*)`,
    String.raw`(?<float>\d+\.\d+(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+|\.\d+(?:[eE][+-]?\d+)?)`,
    String.raw`(?<uint>(?:0x[\da-fA-F]+|\d+)[uU])`,
    String.raw`(?<int>0x[\da-fA-F]+|\d+)`,
    `(?<bytes>[bB](?:${STRING}))`,
    `(?<string>${STRING})`,
    String.raw`(?<name>[a-zA-Z_]\w*)`,
    '(?<escaped>`[\\w./ -]+`)',
    String.raw`(?<symbol>==|!=|<=|>=|&&|\|\||[-+*/%<>!?:.,()[\]{}])`,
  ].join('|'),
  'y',
);

const kinds = ['float', 'uint', 'int', 'bytes', 'string', 'name', 'escaped', 'symbol'] as const;

/** Matches a malformed token up to and including the offending character, so that it can be skipped. */
const BROKEN = new RegExp(String.raw`(?:"(?:${ESC}|[^\\"\n\r])*|'(?:${ESC}|[^\\'\n\r])*|[&|=])(?:\\?[^])?|[^]`, 'uy');

/** Unrecognized input is added to `errors` and skipped. The last token is always of kind `end`. */
export function tokensOf(text: string, errors: SourceError[]): Token[] {
  const tokens: Token[] = [];
  TOKEN.lastIndex = 0;
  while (TOKEN.lastIndex < text.length) {
    const at = TOKEN.lastIndex;
    const groups = TOKEN.exec(text)?.groups;
    if (!groups) {
      BROKEN.lastIndex = at;
      const shown = BROKEN.exec(text)![0].replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll('\t', '\\t');
      errors.push({ at, message: `Syntax error: token recognition error at: '${shown}'` });
      TOKEN.lastIndex = BROKEN.lastIndex;
      continue;
    }
    if (groups.space !== undefined) continue;
    const kind = kinds.find((name) => groups[name] !== undefined)!;
    tokens.push({ kind, text: groups[kind]!, at });
  }
  tokens.push({ kind: 'end', text: '<EOF>', at: text.length });
  return tokens;
}
