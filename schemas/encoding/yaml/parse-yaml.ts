/** Parses YAML as Kubernetes does. */
import type { ParsedText } from '../../json/slow-json.js';
import { checkValueCount } from '../../json/body-size.js';
import { blockNode } from './block-nodes.js';
import { decodeText } from './decode-text.js';
import { NodeSource } from './node-source.js';
import { NodeValues } from './node-values.js';
import { YamlSyntaxError, yamlError } from './yaml-error.js';
import type { YamlNode } from './yaml-node.js';

/** The characters that YAML 1.1 forbids. */
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x84\x86-\x9f\ufffe\uffff]/;
const DIRECTIVE = /%YAML[ \t]+(\d+\.\d+)[ \t]*(?:#.*)?(?=\n|$)/y;
const none: ReadonlySet<string> = new Set();

/**
 * Parses the first document of a body; null if there is none. `duplicates` holds complete messages. Throws
 * YamlSyntaxError or RequestEntityTooLargeError.
 */
export function parseYaml(bytes: Uint8Array): ParsedText {
  let nodes = 0;
  // Most values have a key, which is a node too.
  return parseYamlText(decodeText(bytes), none, 1, () => checkValueCount(++nodes / 2));
}

/**
 * Parses the first document of text from `decodeText`. For `texts`, see NodeValues. Line numbers start at `firstLine`.
 */
export function parseYamlText(
  text: string,
  texts: ReadonlySet<string> = none,
  firstLine = 1,
  onNode?: () => void,
): ParsedText {
  rejectControlCharacters(text, firstLine);
  const values = new NodeValues(texts);
  try {
    const value = values.valueOf(documentNode(new NodeSource(text, firstLine, undefined, onNode)));
    return { value, duplicates: values.duplicates };
  } catch (error) {
    if (error instanceof RangeError) throw new YamlSyntaxError('yaml: exceeded max depth'); // Deeply nested aliases.
    throw error;
  }
}

/** Parses all documents of a Compose file, and leaves their values to the caller. Throws YamlSyntaxError. */
export function parseComposeNodes(bytes: Uint8Array): YamlNode[] {
  const text = decodeText(bytes);
  rejectControlCharacters(text, 1);
  const source = new NodeSource(text, 1, 'compose');
  const { cursor } = source;
  const documents: YamlNode[] = [];
  try {
    for (cursor.skipToToken(); cursor.char !== undefined; cursor.skipToToken()) {
      if (cursor.isAtSeparator('...')) cursor.at += 3;
      else documents.push(documentNode(source));
    }
  } catch (error) {
    throw error instanceof RangeError ? yamlError(cursor.line, 'exceeded max depth') : error;
  }
  return documents;
}

function rejectControlCharacters(text: string, firstLine: number): void {
  const control = text.search(CONTROL);
  if (control >= 0)
    throw yamlError(firstLine + text.slice(0, control).split('\n').length - 1, 'control characters are not allowed');
}

function documentNode(source: NodeSource): YamlNode {
  const { cursor } = source;
  cursor.skipToToken();
  while (cursor.column === 0 && cursor.char === '%') {
    const version = cursor.match(DIRECTIVE)?.[1];
    if (version !== '1.1') cursor.fail(version ? 'found incompatible YAML document' : 'found unknown directive name');
    cursor.skipToToken();
  }
  if (cursor.isAtSeparator('---')) {
    cursor.at += 3;
    cursor.mayBeKey = false;
  }
  const node = blockNode(source, 'item');
  cursor.skipToToken();
  if (!cursor.isAtEnd) cursor.fail('did not find expected <document start>');
  return node;
}
