/** Parses block nodes, whose structure is given by indentation. */
import { blockText } from './block-text.js';
import type { KeyStart } from './cursor.js';
import { inlineNode } from './inline-nodes.js';
import { mergeProperties, readProperties, type Properties } from './node-properties.js';
import type { NodeSource } from './node-source.js';
import type { YamlMapping, YamlNode, YamlSequence } from './yaml-node.js';

/** As a mapping value, a sequence may start in the same column as its key. */
type BlockContext = 'value' | 'item';

/** Parses the node at the next token. Returns an empty node if that token belongs to an enclosing collection. */
export function blockNode(source: NodeSource, context: BlockContext, outer?: Properties): YamlNode {
  const { cursor } = source;
  const { line } = cursor;
  cursor.skipToToken();
  if (cursor.isAtEnd || cursor.column < cursor.indent) return source.empty(outer, line);
  if (cursor.char === '|' || cursor.char === '>') return blockScalar(source, outer);
  if (cursor.column === cursor.indent)
    return context === 'value' && cursor.isAtIndicator('-') ? listOf(source, outer) : source.empty(outer, line);
  if (cursor.isAtIndicator('-')) return list(source, outer);
  if (cursor.isAtIndicator('?') || cursor.isAtIndicator(':')) return mapping(source, outer);
  return inlineOrMapping(source, context, outer);
}

/**
 * Only the token after a node shows whether it is a key. If it is, `outer`, from an earlier line, belongs to the
 * mapping.
 */
function inlineOrMapping(source: NodeSource, context: BlockContext, outer: Properties | undefined): YamlNode {
  const { cursor } = source;
  const { keyStart } = cursor;
  const own = readProperties(cursor);
  if (own && cursor.line > keyStart.line) return blockNode(source, context, mergeProperties(cursor, outer, own));
  if (cursor.char === '|' || cursor.char === '>') return blockScalar(source, mergeProperties(cursor, outer, own));
  const node = inlineNode(source, own) ?? (own ? source.empty(own) : cursor.fail(describeUnexpectedToken(source)));
  cursor.skipToToken();
  if (!cursor.isAtIndicator(':')) return source.withOuterProperties(node, own, outer);
  if (cursor.endsKey(keyStart)) return mapping(source, outer, { ...keyStart, node });
  return cursor.mayBeKey ? source.withOuterProperties(node, own, outer) : cursor.fail(describeUnexpectedToken(source));
}

function blockScalar(source: NodeSource, properties: Properties | undefined): YamlNode {
  const { line } = source.cursor;
  return source.scalar(blockText(source.cursor), false, line, properties);
}

function list(source: NodeSource, properties: Properties | undefined): YamlSequence {
  const { cursor } = source;
  if (!cursor.mayBeKey) cursor.fail(describeUnexpectedToken(source));
  return indented(source, cursor.column, () => {
    const node = listOf(source, properties);
    if (!cursor.isAtEnd && cursor.column >= cursor.indent) cursor.fail("did not find expected '-' indicator");
    return node;
  });
}

/** Parses all items at the current indentation. */
function listOf(source: NodeSource, properties: Properties | undefined): YamlSequence {
  const { cursor } = source;
  const line = properties?.line ?? cursor.line;
  const node: YamlSequence = source.registerAnchor(
    { kind: 'sequence', items: [], line, tag: properties?.tag },
    properties,
  );
  while (!cursor.isAtEnd && cursor.column === cursor.indent && cursor.isAtIndicator('-')) {
    cursor.at++;
    cursor.mayBeKey = true;
    node.items.push(blockNode(source, 'item'));
    cursor.skipToToken();
  }
  return node;
}

function mapping(
  source: NodeSource,
  properties: Properties | undefined,
  first?: KeyStart & { readonly node: YamlNode },
): YamlMapping {
  const { cursor } = source;
  if (!first && !cursor.mayBeKey) cursor.fail(describeUnexpectedToken(source));
  const { column } = first ?? cursor;
  const line = properties?.line ?? (first ?? cursor).line;
  const node: YamlMapping = source.registerAnchor(
    { kind: 'mapping', entries: [], line, tag: properties?.tag },
    properties,
  );
  return indented(source, column, () => {
    if (first) node.entries.push([first.node, valueOf(source, false)]);
    while (hasEntry(source)) node.entries.push(entry(source));
    return node;
  });
}

function hasEntry({ cursor }: NodeSource): boolean {
  cursor.skipToToken();
  if (cursor.isAtEnd || cursor.column < cursor.indent) return false;
  if (cursor.column > cursor.indent || !cursor.mayBeKey) cursor.fail('did not find expected key');
  return true;
}

function entry(source: NodeSource): [key: YamlNode, value: YamlNode] {
  const { cursor } = source;
  if (cursor.isAtIndicator('?')) return explicitEntry(source);
  if (cursor.isAtIndicator(':')) return [source.empty(), valueOf(source, true)];
  const { keyStart } = cursor;
  const own = readProperties(cursor);
  const key = inlineNode(source, own) ?? (own ? source.empty(own) : cursor.fail(describeMissingKey(source)));
  cursor.skipToToken();
  if (!cursor.isAtIndicator(':') || !cursor.endsKey(keyStart))
    cursor.fail("could not find expected ':'", keyStart.line);
  return [key, valueOf(source, false)];
}

/** Parses `? key`, with `: value` on a separate line. */
function explicitEntry(source: NodeSource): [key: YamlNode, value: YamlNode] {
  const { cursor } = source;
  cursor.at++;
  cursor.mayBeKey = true;
  const key = blockNode(source, 'value');
  cursor.skipToToken();
  const hasValue = !cursor.isAtEnd && cursor.column === cursor.indent && cursor.isAtIndicator(':');
  return [key, hasValue ? valueOf(source, true) : source.empty()];
}

/** Parses the value after a colon. A block collection cannot start on the same line as an implicit key. */
function valueOf(source: NodeSource, mayBeKey: boolean): YamlNode {
  source.cursor.at++;
  source.cursor.mayBeKey = mayBeKey;
  return blockNode(source, 'value');
}

function indented<T>(source: NodeSource, column: number, read: () => T): T {
  const { cursor } = source;
  const { indent } = cursor;
  cursor.indent = column;
  const inner = source.within(read);
  cursor.indent = indent;
  return inner;
}

const describeMissingKey = (source: NodeSource): string =>
  source.cursor.isAtIndicator('-') ? 'did not find expected key' : describeUnexpectedToken(source);

function describeUnexpectedToken({ cursor }: NodeSource): string {
  if (cursor.isAtIndicator('-')) return 'block sequence entries are not allowed in this context';
  if (cursor.isAtIndicator('?')) return 'mapping keys are not allowed in this context';
  if (cursor.isAtIndicator(':')) return 'mapping values are not allowed in this context';
  const { char } = cursor;
  return `found character that cannot start any token: ${char === '\t' ? 'a tab, but only spaces indent' : char}`;
}
