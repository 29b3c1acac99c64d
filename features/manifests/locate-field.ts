/** Finds the line of a field in a YAML or JSON document. Pure. */
import { blockNode } from '../../schemas/encoding/yaml/block-nodes.js';
import { NodeSource } from '../../schemas/encoding/yaml/node-source.js';
import type { YamlNode } from '../../schemas/encoding/yaml/yaml-node.js';

/**
 * `field` is as the API's messages spell it: `spec.containers[0].image`, `.spec.containers[name="web"].image` or
 * `data[key]`. Returns the line of its deepest part that exists, or else the document's first line with content.
 */
export function locateField(text: string, firstLine: number, field: string): number {
  let line = firstLine;
  try {
    const source = new NodeSource(text, firstLine);
    source.cursor.skipToToken();
    let node = blockNode(source, 'item');
    ({ line } = node);
    for (const [, bracketed, plain] of field.matchAll(/\[([^[\]]*)\]|([^.[\]]+)/g)) {
      const next = childOf(node, bracketed ?? plain!);
      if (!next) break;
      [{ line }, node] = next;
    }
  } catch {
    // Some JSON is not valid YAML.
  }
  return line;
}

/** Returns the node whose line counts, and the value. */
function childOf(node: YamlNode, step: string): readonly [YamlNode, YamlNode] | undefined {
  if (node.kind === 'mapping') return node.entries.find(([key]) => key.kind === 'scalar' && key.text === step);
  if (node.kind !== 'sequence') return undefined;
  const [, key, value] = /^(\w+)="?([^",]*)/.exec(step) ?? [];
  const matches = (item: YamlNode) => {
    const found = childOf(item, key!)?.[1];
    return found?.kind === 'scalar' && found.text === value;
  };
  const item = key === undefined ? node.items[Number(step)] : node.items.find(matches);
  return item && [item, item];
}
