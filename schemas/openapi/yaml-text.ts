/**
 * Serializes objects as YAML that Go reads back unchanged. The `yaml` package is large, so import this module
 * dynamically where YAML is rare. Importing the package itself dynamically does not work: in the bundle, it then has no
 * named exports.
 */
import { Document, visit } from 'yaml';
import { ExactNumber } from '../json/exact-number.js';

/** The package supports large integers only as bigints. */
const withDigits = (_key: unknown, value: unknown): unknown =>
  value instanceof ExactNumber ? BigInt(value.digits) : value;

/** Strings that Go would read as numbers, but that the package would not quote. */
const NUMBER_OF_GO = /^[-+]?0[box]/i;
/** YAML 1.1 line breaks, which an unescaped string would lose. */
const BREAKS = /[\u0085\u2028\u2029]/g;

export function yamlText(value: unknown): string {
  const document = new Document(value, withDigits, { schema: 'yaml-1.1', aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value !== 'string') return;
      if (NUMBER_OF_GO.test(node.value) || node.value.search(BREAKS) >= 0) node.type = 'QUOTE_DOUBLE';
    },
  });
  return document.toString({ lineWidth: 0 }).replace(BREAKS, (char) => `\\u${hexOf(char)}`);
}

const hexOf = (char: string): string => char.charCodeAt(0).toString(16).padStart(4, '0');
