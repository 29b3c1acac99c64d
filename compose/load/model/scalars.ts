/** The shapes of single values. Numbers and booleans may be written as strings, since interpolation produces strings. */
import { parseDurationNanos } from '../../../schemas/go/duration.js';
import { parseDouble, parseInteger } from '../../../schemas/go/numbers.js';
import { assertLocalFile } from '../text/remote-file.js';
import { splitShellWords } from '../text/shell-words.js';
import { isList, itemsOf, quote, reject, type Scalar, textOf, type Tree, treeOf } from '../text/tree.js';
import { absolutePath, optional, refined, rejectType, replace, type Shape, unlessEmpty } from './shape.js';

type Type = 'string' | 'number' | 'boolean';

/** `convert` returns undefined for an invalid value. */
function scalar(expected: string, types: readonly Type[], convert: (text: string) => Scalar | undefined): Shape {
  const check = (tree: Tree) => (types.includes(typeof tree.value as Type) ? tree : rejectType(tree, expected));
  return {
    read: check,
    finish(tree) {
      const text = textOf(check(tree));
      return { value: convert(text) ?? reject(tree, `must be ${expected}, but is ${quote(text)}`), at: tree.at };
    },
  };
}

/** Shapes whose names start with `any` keep `''`, `0` and `false`. The others leave them out. */
export const anyText = scalar('a string', ['string'], (text) => text);
export const text = unlessEmpty(anyText);
export const anyTextOrNumber = scalar('a string or a number', ['string', 'number'], (text) => text);
export const anyScalarAsText = scalar(
  'a string, a number or a boolean',
  ['string', 'number', 'boolean'],
  (text) => text,
);

export const matching = (pattern: RegExp, expected: string): Shape =>
  scalar(expected, ['string'], (text) => (pattern.test(text) ? text : undefined));
export const oneOf = (...choices: readonly string[]): Shape =>
  scalar(`one of ${choices.join(', ')}`, ['string'], (text) => (choices.includes(text) ? text : undefined));

export const anyFlag = scalar('true or false', ['boolean', 'string'], (text) =>
  /^(true|y|yes|on)$/i.test(text) ? true : /^(false|n|no|off)$/i.test(text) ? false : undefined,
);
export const flag = unlessEmpty(anyFlag);

function toInteger(text: string): number | undefined {
  const value = parseInteger(text) ?? (/e\+/.test(text) ? parseDouble(text) : undefined);
  return value === undefined ? undefined : Number(value);
}

export const anyInteger = scalar('an integer', ['number', 'string'], toInteger);
export const integer = unlessEmpty(anyInteger);
export const integerIn = (min: number, max = Number.POSITIVE_INFINITY): Shape =>
  scalar(`an integer from ${min}${Number.isFinite(max) ? ` to ${max}` : ''}`, ['number', 'string'], (text) => {
    const value = toInteger(text);
    return value !== undefined && value >= min && value <= max ? value : undefined;
  });
export const anyCount = integerIn(0);
export const count = unlessEmpty(anyCount);
export const deviceCount = unlessEmpty(
  scalar('"all" or an integer', ['number', 'string'], (text) => (/^all$/i.test(text) ? -1 : toInteger(text))),
);

export const decimal = unlessEmpty(
  scalar('a number', ['number', 'string'], (text) => {
    const value = parseDouble(text);
    return Number.isFinite(value) ? value : undefined;
  }),
);

const SIZE = /^(\+?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?) ?(?:([kmgtp])(?:i?b)?|b)?$/i;

function toBytes(text: string): string | undefined {
  if (/^-\d+$/.test(text)) return parseInteger(text)?.toString();
  const [, digits, unit] = SIZE.exec(text) ?? [];
  const size = Math.trunc(Number(digits) * 1024 ** (unit ? 'kmgtp'.indexOf(unit.toLowerCase()) + 1 : 0));
  return size < 2 ** 63 ? BigInt(size).toString() : undefined;
}

const sizeOf = (types: readonly Type[], expected: string): Shape =>
  refined(scalar(expected, types, toBytes), (tree) => (tree.value === '0' ? undefined : tree));
export const bytes = sizeOf(['number', 'string'], 'a size such as 512m or 2g');
export const bytesAsText = sizeOf(['string'], 'a string with a size, such as 512m or 2g');

export const duration = scalar('a duration such as 30s or 1m30s', ['string'], (text) => {
  // Compose adds days and weeks to Go's units.
  const inHours = text.replace(
    /(?<![\d.])([\d.]+)([dw])/g,
    (_, n, unit) => `${Number(n) * (unit === 'd' ? 24 : 168)}h`,
  );
  const nanos = parseDurationNanos(inHours);
  return typeof nanos === 'bigint' ? printDuration(nanos) : undefined;
});

/** Go's `Duration.String`, which unlike `goDuration` keeps nanoseconds and the sign. */
function printDuration(nanos: bigint): string {
  if (nanos <= 0n) return nanos === 0n ? '0s' : `-${printDuration(-nanos)}`;
  const scaled = (value: bigint, digits: number) =>
    `${value / 10n ** BigInt(digits)}.${String(value).padStart(digits, '0').slice(-digits)}`.replace(/\.?0*$/, '');
  if (nanos < 1_000n) return `${nanos}ns`;
  if (nanos < 1_000_000_000n) return nanos < 1_000_000n ? `${scaled(nanos, 3)}µs` : `${scaled(nanos, 6)}ms`;
  const minutes = nanos / 60_000_000_000n;
  const larger = minutes >= 60n ? `${minutes / 60n}h${minutes % 60n}m` : minutes > 0n ? `${minutes}m` : '';
  return `${larger}${scaled(nanos % 60_000_000_000n, 9)}s`;
}

/** A string is octal. A number is already converted, from YAML's `0440`. */
export const fileMode: Shape = {
  read: anyTextOrNumber.read,
  finish(tree) {
    const written = typeof tree.value === 'number' ? tree.value.toString(8) : textOf(tree);
    if (!/^[0-7]{1,11}$/.test(written)) reject(tree, 'must be an octal file mode such as 0440');
    return { value: `0${Number.parseInt(written, 8).toString(8)}`, at: tree.at };
  },
};

export const path: Shape = {
  read: (tree, source) => ({ ...tree, value: absolutePath(textOf(anyText.read(tree, source)), source) }),
  finish: anyText.finish,
};

/** A file that `include` or `extends` names. */
export const composeFile: Shape = {
  ...path,
  read(tree, source) {
    assertLocalFile(textOf(tree), tree.at);
    return path.read(tree, source);
  },
};

/** A list of words, or a string that is split into words. */
export const command: Shape = optional({
  read: (tree) => (isList(tree) || typeof tree.value === 'string' ? tree : rejectType(tree, 'a string or a list')),
  merge: replace,
  finish(tree, reporter) {
    if (isList(tree)) return { ...tree, value: itemsOf(tree).map((item) => anyText.finish(item, reporter)!) };
    const { words, operator } =
      splitShellWords(textOf(tree)) ??
      reject(tree, 'invalid command line: close every quote, and quote parentheses and a final backslash');
    if (operator !== undefined)
      reporter.warn(
        `${tree.at.key}: everything from "${operator}" on is dropped, because no shell runs the command: use sh -c '…'`,
        tree.at,
      );
    if (words.some((word) => word.includes('\u00a0')))
      reporter.warn(`${tree.at.key}: a no-break space does not separate words: replace it with a space`, tree.at);
    return treeOf(words, tree.at);
  },
});
