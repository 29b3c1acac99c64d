/** The parser state: the cursor, and the anchors defined so far. */
import { api } from '../../limits.js';
import { Cursor, type YamlDialect } from './cursor.js';
import { mergeProperties, type Properties } from './node-properties.js';
import type { YamlNode, YamlScalar } from './yaml-node.js';

export class NodeSource {
  readonly cursor: Cursor;
  readonly #anchors = new Map<string, YamlNode>();
  #depth = 0;

  /** `onNode` is called for each node, and may throw to end the parsing. */
  constructor(
    text: string,
    firstLine: number,
    dialect?: YamlDialect,
    private readonly onNode?: () => void,
  ) {
    this.cursor = new Cursor(text, firstLine, dialect);
  }

  /** Registers the node's anchor, if it has one. */
  registerAnchor<N extends YamlNode>(node: N, properties: Properties | undefined): N {
    this.onNode?.();
    if (properties?.anchor !== undefined) this.#anchors.set(properties.anchor, node);
    return node;
  }

  /** `line` is where the scalar starts. */
  scalar(text: string, isPlain: boolean, line: number, properties: Properties | undefined): YamlScalar {
    const { tag } = properties ?? {};
    return this.registerAnchor({ kind: 'scalar', text, isPlain, tag, line: properties?.line ?? line }, properties);
  }

  /** Applies the `outer` properties, from an earlier line, to a node. */
  withOuterProperties(node: YamlNode, own: Properties | undefined, outer: Properties | undefined): YamlNode {
    if (!outer) return node;
    if (node.kind === 'alias') this.cursor.fail('did not find expected node content');
    mergeProperties(this.cursor, outer, own);
    node.tag ??= outer.tag;
    return this.registerAnchor(node, outer);
  }

  /** Creates the node for an omitted value. */
  empty(properties?: Properties, line = this.cursor.line): YamlScalar {
    return this.scalar('', true, line, properties);
  }

  alias(name: string): YamlNode {
    this.onNode?.();
    const target = this.#anchors.get(name);
    if (!target) this.cursor.fail(`unknown anchor '${name}' referenced`);
    return { kind: 'alias', name, target, line: this.cursor.line };
  }

  /** Runs `read` for the content of a collection, enforcing the depth limit. */
  within<T>(read: () => T): T {
    if (++this.#depth > api.anyDepthMax) this.cursor.fail(`exceeded max depth of ${api.anyDepthMax}`);
    const inner = read();
    this.#depth--;
    return inner;
  }
}
