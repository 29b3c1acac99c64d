/** Parses flow nodes, which do not depend on indentation: scalars, aliases and bracketed collections. */
import type { Cursor } from './cursor.js';
import { plainText, quotedText } from './inline-text.js';
import { readName, readProperties, type Properties } from './node-properties.js';
import type { NodeSource } from './node-source.js';
import type { YamlMapping, YamlNode, YamlSequence } from './yaml-node.js';

const NEVER_PLAIN = /[ \t\n\u2028\u2029,[\]{}#&*!|>'"%@`]/;

/** Returns undefined if no flow node starts here. */
export function inlineNode(source: NodeSource, properties: Properties | undefined): YamlNode | undefined {
  const { cursor } = source;
  const { line } = cursor;
  switch (cursor.char) {
    case '[':
      return sequence(source, properties);
    case '{':
      return mapping(source, properties);
    case '"':
    case "'":
      return source.scalar(quotedText(cursor), false, line, properties);
    case '*':
      cursor.mayBeKey = false;
      return properties ? undefined : source.alias(readName(cursor));
    default:
      return beginsPlainText(source) ? source.scalar(plainText(cursor), true, line, properties) : undefined;
  }
}

function beginsPlainText({ cursor }: NodeSource): boolean {
  const { char } = cursor;
  if (char === undefined || cursor.isAtEnd || NEVER_PLAIN.test(char)) return false;
  if (char === '-') return !cursor.isAtGap(1);
  return (char !== '?' && char !== ':') || !isAtFlowIndicator(cursor, char);
}

/** Inside brackets, Kubernetes takes `?` and `:` as indicators even if no whitespace follows. */
const isAtFlowIndicator = (cursor: Cursor, indicator: string): boolean =>
  cursor.char === indicator && (cursor.isAtGap(1) || (cursor.brackets > 0 && cursor.dialect === 'kubernetes'));

function sequence(source: NodeSource, properties: Properties | undefined): YamlSequence {
  const line = properties?.line ?? source.cursor.line;
  const node: YamlSequence = source.registerAnchor(
    { kind: 'sequence', items: [], line, tag: properties?.tag },
    properties,
  );
  inBrackets(source, ']', () => {
    const [key, value] = entry(source);
    // `[a: b]` contains a mapping with one entry.
    node.items.push(value ? { kind: 'mapping', entries: [[key, value]], line: key.line } : key);
  });
  return node;
}

function mapping(source: NodeSource, properties: Properties | undefined): YamlMapping {
  const line = properties?.line ?? source.cursor.line;
  const node: YamlMapping = source.registerAnchor(
    { kind: 'mapping', entries: [], line, tag: properties?.tag },
    properties,
  );
  inBrackets(source, '}', () => {
    const [key, value] = entry(source);
    node.entries.push([key, value ?? source.empty()]);
  });
  return node;
}

/** Calls `read` for each comma-separated entry. */
function inBrackets(source: NodeSource, end: string, read: () => void): void {
  const { cursor } = source;
  cursor.at++;
  cursor.brackets++;
  cursor.mayBeKey = true;
  source.within(() => {
    for (let isFirst = true; !takeEnd(source, end); isFirst = false) {
      if (!isFirst) {
        if (!cursor.take(',')) cursor.fail(`did not find expected ',' or '${end}'`);
        cursor.mayBeKey = true;
        if (takeEnd(source, end)) break;
      }
      read();
    }
  });
  cursor.brackets--;
  cursor.mayBeKey = false;
}

function takeEnd({ cursor }: NodeSource, end: string): boolean {
  cursor.skipToToken();
  return cursor.take(end);
}

/** Parses a node, and its value if a colon follows. */
function entry(source: NodeSource): [key: YamlNode, value: YamlNode | undefined] {
  const { cursor } = source;
  const { keyStart } = cursor;
  const isExplicit = isAtFlowIndicator(cursor, '?') && cursor.take('?');
  if (isExplicit) {
    cursor.mayBeKey = false;
    cursor.skipToToken();
  }
  const key = isExplicit && isAtEntryEnd(source) ? source.empty() : node(source);
  cursor.skipToToken();
  const isKey = isExplicit || cursor.endsKey(keyStart);
  if (cursor.char !== ':' || !isKey) return [key, isExplicit ? source.empty() : undefined];
  cursor.at++;
  cursor.mayBeKey = false;
  cursor.skipToToken();
  return [key, isAtEntryEnd(source) ? source.empty() : node(source)];
}

const isAtEntryEnd = ({ cursor }: NodeSource): boolean =>
  cursor.char === ',' || cursor.char === ']' || cursor.char === '}' || isAtFlowIndicator(cursor, ':');

function node(source: NodeSource): YamlNode {
  const properties = readProperties(source.cursor);
  const found = inlineNode(source, properties) ?? (properties && source.empty(properties));
  return found ?? source.cursor.fail('did not find expected node content');
}
