/**
 * Serializes objects as YAML that Go reads back unchanged. The `yaml` package is large, so import this module
 * dynamically where YAML is rare. Importing the package itself dynamically does not work: in the bundle, it then has no
 * named exports.
 */
import { Document, visit } from 'yaml';
import { ExactNumber } from '../json/exact-number.js';
import { printableText } from '../text/printable.js';

/** The package supports large integers only as bigints. */
const withDigits = (_key: unknown, value: unknown): unknown =>
  value instanceof ExactNumber ? BigInt(value.digits) : value;

/** Strings that Go would read as numbers, but that the package would not quote. */
const NUMBER_OF_GO = /^[-+]?0[box]/i;

/** In a block, Go would take a leading tab, or a text of only spaces, for indentation. */
const LIKE_INDENTATION = /^[ \n]*\t|^[ \n]+$/;

const needsQuotes = (text: string): boolean =>
  NUMBER_OF_GO.test(text) || LIKE_INDENTATION.test(text) || printableText(text) !== text;

/** Escapes unprintable characters. YAML 1.1 forbids some of them, and reads others as line breaks. */
export function yamlText(value: unknown): string {
  const document = new Document(value, withDigits, { schema: 'yaml-1.1', aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value !== 'string') return;
      if (needsQuotes(node.value)) node.type = 'QUOTE_DOUBLE';
    },
  });
  return printableText(document.toString({ lineWidth: 0 }));
}
