/** YAML as Kubernetes reads it. */
import type { ParsedText } from '../../json/slow-json.js';
import { blockNode } from './block-nodes.js';
import { decodeText } from './decode-text.js';
import { NodeSource } from './node-source.js';
import { NodeValues } from './node-values.js';
import { YamlSyntaxError, yamlError } from './yaml-error.js';
import type { YamlNode } from './yaml-node.js';

/** All that YAML 1.1 doesn't allow. */
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x84\x86-\x9f\ufffe\uffff]/;
const DIRECTIVE = /%YAML[ \t]+(\d+\.\d+)[ \t]*(?:#.*)?(?=\n|$)/y;
const none: ReadonlySet<string> = new Set();

/** The first document of a body; null if there is none. Duplicates are whole sentences here. Throws YamlSyntaxError. */
export const parseYaml = (bytes: Uint8Array): ParsedText => parseYamlText(decodeText(bytes));

/** The first document of a text as `decodeText` gives it. `texts`: see NodeValues. Lines of errors count from `firstLine`. */
export function parseYamlText(text: string, texts: ReadonlySet<string> = none, firstLine = 1): ParsedText {
  const control = text.search(CONTROL);
  if (control >= 0)
    throw yamlError(firstLine + text.slice(0, control).split('\n').length - 1, 'control characters are not allowed');
  const values = new NodeValues(texts);
  try {
    const value = values.valueOf(documentNode(new NodeSource(text, firstLine)));
    return { value, duplicates: values.duplicates };
  } catch (error) {
    if (error instanceof RangeError) throw new YamlSyntaxError('yaml: exceeded max depth'); // Aliases inside of aliases.
    throw error;
  }
}

function documentNode(source: NodeSource): YamlNode {
  const { cursor } = source;
  cursor.toToken();
  while (cursor.column === 0 && cursor.char === '%') {
    const version = cursor.match(DIRECTIVE)?.[1];
    if (version !== '1.1') cursor.fail(version ? 'found incompatible YAML document' : 'found unknown directive name');
    cursor.toToken();
  }
  if (cursor.isAtSeparator('---')) {
    cursor.at += 3;
    cursor.mayBeKey = false;
  }
  const node = blockNode(source, 'item');
  cursor.toToken();
  if (!cursor.isAtEnd) cursor.fail('did not find expected <document start>');
  return node;
}
