/**
 * Serializes objects as YAML that Go reads back unchanged. The `yaml` package is large, so import this module
 * dynamically where YAML is rare. Importing the package itself dynamically does not work: in the bundle, it then has no
 * named exports.
 */
import { Document, type ScalarTag, type Tags } from 'yaml';
import { ExactNumber } from '../json/exact-number.js';
import { printableText } from '../text/printable.js';

/** The package supports large integers only as bigints. */
const withDigits = (_key: unknown, value: unknown): unknown =>
  value instanceof ExactNumber ? BigInt(value.digits) : value;

const NUMBER = /^[-+]?(?:0[box]|(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$)/i;

/** Go reads more texts as numbers than the package quotes, because it first removes their underscores. */
const isNumberForGo = (text: string): boolean => /^[-+.\d]/.test(text) && NUMBER.test(text.replaceAll('_', ''));

/** In a block, Go would take a leading tab, or a text of only spaces, for indentation. A last blank line is lost. */
const UNFIT_FOR_BLOCK = /^[ \n]*\t|^[ \n]+$|\n[ \t]+$/;

/** Go skips a byte order mark at the start of a line, and rejects the other two. */
const NOT_CHARACTERS = /[\ufeff\ufffe\uffff]/g;

const MERGE_KEY = '<<';

/** Escapes unprintable characters. YAML 1.1 forbids some of them, and reads others as line breaks. */
const withEscapes = (text: string): string =>
  printableText(text).replace(NOT_CHARACTERS, (character) => `\\u${character.charCodeAt(0).toString(16)}`);

function needsQuotes(text: string): boolean {
  if (text === MERGE_KEY || isNumberForGo(text)) return true;
  return UNFIT_FOR_BLOCK.test(text) || withEscapes(text) !== text || !text.isWellFormed();
}

/** On one line, as JSON has it. The package folds a long quoted text, and then corrupts a line of one space. */
const quoted = (text: string): string => withEscapes(JSON.stringify(text));

const quotedString: ScalarTag = {
  tag: 'tag:yaml.org,2002:str',
  default: true,
  identify: (value) => typeof value === 'string' && needsQuotes(value),
  resolve: (text) => text,
  stringify: ({ value }) => quoted(value as string),
};

/** The package would write any `<<` as a merge key. */
const customTags = (tags: Tags): Tags => [
  quotedString,
  ...tags.filter((tag) => typeof tag === 'string' || tag.tag !== 'tag:yaml.org,2002:merge'),
];

export function yamlText(value: unknown): string {
  // The package does not indent a block that is the whole document, which Go requires.
  if (typeof value === 'string' && /\n|^(?:%|---|\.\.\.)/.test(value)) return `${quoted(value)}\n`;
  const options = { schema: 'yaml-1.1', customTags, merge: false, aliasDuplicateObjects: false };
  return new Document(value, withDigits, options).toString({ lineWidth: 0 });
}
