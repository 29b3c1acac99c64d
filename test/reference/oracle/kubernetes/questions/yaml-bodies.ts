/** YAML documents in every style, some with a character added or removed. */
import { parseYaml } from '../../../../../schemas/encoding/yaml/parse-yaml.js';
import { YamlSyntaxError } from '../../../../../schemas/encoding/yaml/yaml-error.js';
import { type Mechanism, oneOf, orRefusal, type Pick, picksFor, sortedJson } from '../mechanism.js';

const KEYS = ['a', 'b', 'c', 'name', 'a b', '"q"', "'s'", 'x.y/z', '1', 'yes', '1.50'];
const PLAIN = [
  'a',
  'x y',
  '1',
  'yes',
  '~',
  '',
  'a:b',
  'a#b',
  '-x',
  'http://x/?y=z',
  'é😀',
  '10%',
  '.',
  'a "b" c',
  '0x1F',
];
const QUOTED = [
  `'it''s'`,
  `''`,
  `""`,
  `"a\\tb\\u00e9\\x41\\n"`,
  `"a  b "`,
  `'a: b # c'`,
  `"a\\\\"`,
  `"a\n  b\n\n  c"`,
  `'a\n\n  b '`,
  `"a \\\n   b"`,
  `"a\nb"`,
];
const COMMENTS = ['', '', '', '', ' # note', '\t# tab', ' #'];
const HEADERS = ['|', '|', '>', '|-', '>-', '|+', '>+', '|2', '>2-', '|-2', '| # note'];
const LINES = ['one', 'two three', '  more', '', '', '- x', 'k: v', '# no comment', '\tt', 'end '];

interface Shape {
  readonly pick: Pick;
  readonly depth: number;
  /** The indentation of the enclosing collection, or -1 if there is none. */
  readonly indent: number;
}

const spaces = (count: number): string => ' '.repeat(Math.max(count, 0));

/** Generates what follows `key:` or `-`, including the leading space and the trailing newline. */
function value({ pick, depth, indent }: Shape): string {
  const properties = pick(12) === 0 ? oneOf(pick, [' &n', ' &m', ' !!str', ' !x', ' &n !!map']) : '';
  const kind = depth > 3 ? pick(5) : pick(11);
  if (kind < 3) return `${properties} ${oneOf(pick, PLAIN)}${oneOf(pick, COMMENTS)}\n`;
  if (kind === 3) return `${properties} ${oneOf(pick, QUOTED)}${oneOf(pick, COMMENTS)}\n`;
  if (kind === 4) return `${properties} ${pick(4) === 0 ? oneOf(pick, ['*n', '*m']) : `x\n${spaces(indent + 2)}y`}\n`;
  if (kind === 5) return `${properties} ${blockText(pick, indent)}`;
  if (kind < 8) return `${properties} ${flow(pick, depth)}${oneOf(pick, COMMENTS)}\n`;
  const inner = { pick, depth: depth + 1, indent: indent + 1 + pick(3) };
  if (kind === 8)
    return `${properties}${oneOf(pick, COMMENTS)}\n${list({ ...inner, indent: pick(2) ? Math.max(indent, 0) : inner.indent })}`;
  return `${properties}${oneOf(pick, COMMENTS)}\n${mapping(inner)}`;
}

function blockText(pick: Pick, indent: number): string {
  const lines = Array.from({ length: pick(6) }, () => oneOf(pick, LINES));
  return `${oneOf(pick, HEADERS)}\n${lines.map((line) => `${line === '' ? '' : spaces(indent + 2)}${line}\n`).join('')}`;
}

function flow(pick: Pick, depth: number): string {
  const gap = () => oneOf(pick, ['', ' ', ' ', '\n  ', ' # c\n ', '\t']);
  const one = (): string => {
    if (depth < 4 && pick(4) === 0) return flow(pick, depth + 1);
    return pick(3) === 0 ? oneOf(pick, QUOTED) : oneOf(pick, ['a', 'x y', '1', 'no', 'a:b', '-1', '', '.']);
  };
  const isList = pick(2) === 0;
  const items = Array.from({ length: pick(4) }, () =>
    isList && pick(8) > 0
      ? one()
      : `${oneOf(pick, ['a', 'b', '"c"', '? d ', "'e' "])}:${oneOf(pick, ['', ' ', ' ', gap()])}${one()}`,
  );
  const inside =
    items.map((item) => `${gap()}${item}${gap()}`).join(',') + (items.length > 0 && pick(6) === 0 ? ',' : '');
  return isList ? `[${inside}]` : `{${inside}}`;
}

function list(shape: Shape): string {
  const { pick, depth, indent } = shape;
  const items = Array.from({ length: 1 + pick(3) }, () => {
    const more = pick(3) === 0 ? mapping({ pick, depth: depth + 1, indent: indent + 2 }).trimStart() : undefined;
    return `${spaces(indent)}-${more === undefined ? value({ ...shape, depth: depth + 1 }) : ` ${more}`}`;
  });
  return items.join(pick(6) === 0 ? '\n' : '');
}

function mapping(shape: Shape): string {
  const { pick, indent } = shape;
  const entries = Array.from({ length: 1 + pick(3) }, () => {
    const key = pick(15) === 0 ? '<<' : oneOf(pick, KEYS);
    if (pick(25) === 0) return `${spaces(indent)}? ${key}\n${spaces(indent)}:${value(shape)}`;
    return `${spaces(indent)}${key}${pick(20) === 0 ? ' ' : ''}:${value(shape)}`;
  });
  return entries.join(pick(6) === 0 ? `${oneOf(pick, COMMENTS).trimStart()}\n` : '');
}

const CHANGES = [
  ' ',
  '  ',
  '\t',
  '\n',
  ':',
  '-',
  '#',
  ',',
  '[',
  ']',
  '{',
  '}',
  "'",
  '"',
  '&',
  '*',
  '!',
  '|',
  '>',
  '%',
  '@',
  '?',
  '\\',
  '...',
  '\n---\n',
  '\r',
  '\u0085',
  '\u2028',
];

/** Generates a document. One in three has a small random edit. */
export function yamlText(pick: Pick): string {
  const whole = `a:${value({ pick, depth: 0, indent: 0 })}${mapping({ pick, depth: 0, indent: 0 })}`;
  if (pick(3) > 0) return whole;
  const at = 3 + pick(whole.length - 3); // Keeps the first colon. Without it, the rest would be a separate document.
  return `${whole.slice(0, at)}${pick(3) === 0 ? '' : oneOf(pick, CHANGES)}${whole.slice(at + pick(3))}`;
}

/** Go escapes these line separators, although JSON allows them. */
export const yamlJson = (value: unknown): string =>
  sortedJson(value).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');

export const isYamlError = (error: unknown): error is Error => error instanceof YamlSyntaxError;

export const yamlBodyAnswer = (text: string): string =>
  orRefusal(
    () => {
      const { value, duplicates } = parseYaml(Buffer.from(text));
      return [yamlJson(value), ...duplicates.map((duplicate) => `  ${duplicate}`)].join('\n');
    },
    isYamlError,
    'refused',
  );

export const yamlBodies: Mechanism<string> = {
  name: 'yaml-bodies',
  cases: 20_000,
  ask(number) {
    return yamlText(picksFor(number, this.name));
  },
  answer: yamlBodyAnswer,
};
