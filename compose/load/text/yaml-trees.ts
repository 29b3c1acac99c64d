/** Turns the YAML of a Compose file into trees: resolves aliases and merge keys, and keeps lines and Compose's tags. */
import { isMerge } from '../../../schemas/encoding/yaml/node-values.js';
import { parseComposeNodes } from '../../../schemas/encoding/yaml/parse-yaml.js';
import { YamlSyntaxError } from '../../../schemas/encoding/yaml/yaml-error.js';
import type { YamlMapping, YamlNode, YamlScalar } from '../../../schemas/encoding/yaml/yaml-node.js';
import { ComposeError } from '../../project.js';
import type { Reporter } from './interpolate.js';
import { type Entries, entriesOf, isList, isMapping, itemsOf, type Origin, quote, reject, type Tree } from './tree.js';
import { printDate, resolveScalar } from './yaml-scalar.js';

/** The specification's deepest key has nine levels. This also stops an alias that contains itself. */
const DEPTH_MAX = 100;

/** Returns one mapping for each document, and none for a file with only comments. Throws ComposeError. */
export function parseTrees(file: string, bytes: Uint8Array, reporter: Reporter): Tree[] {
  try {
    const builder = new TreeBuilder(reporter);
    const trees = parseComposeNodes(bytes).map((node) => builder.build(node, { file, line: node.line, key: '' }, 0));
    for (const tree of trees) {
      if (tree.value === null) reject(tree, 'the YAML document is empty: remove the extra "---"');
      if (!isMapping(tree)) reject(tree, 'a Compose file must be a mapping, with a key such as "services"');
    }
    return trees;
  } catch (error) {
    if (!(error instanceof YamlSyntaxError)) throw error;
    const [, line = '1', problem] = /^yaml: (?:line (\d+): )?(.*)$/s.exec(error.message)!;
    throw new ComposeError(`invalid YAML: ${problem}`, { file, line: Number(line) });
  }
}

class TreeBuilder {
  constructor(private readonly reporter: Reporter) {}

  build(node: YamlNode, at: Origin, depth: number): Tree {
    if (depth > DEPTH_MAX)
      throw new ComposeError(`values are nested more than ${DEPTH_MAX} deep, or an anchor contains itself`, at);
    if (node.kind === 'alias') return this.build(node.target, at, depth);
    this.reporter.budget.spend(at, node.kind === 'scalar' ? node.text.length : 0);
    const tag = node.tag === '!reset' ? 'reset' : node.tag === '!override' ? 'override' : undefined;
    if (tag === 'reset') return { value: null, at, tag };
    if (node.kind === 'scalar') return { ...this.#scalar(node, at), at, tag };
    if (node.kind === 'mapping') return { value: this.#entries(node, at, depth + 1), at, tag };
    const items = node.items.map((item, index) =>
      this.build(item, { file: at.file, line: item.line, key: `${at.key}[${index}]` }, depth + 1),
    );
    return { value: items.filter((item) => item.tag !== 'reset'), at, tag };
  }

  #scalar(node: YamlScalar, at: Origin): Pick<Tree, 'value' | 'printed'> {
    const date = printDate(node);
    if (date === undefined) return resolveScalar(node);
    if (!at.key.startsWith('x-'))
      this.reporter.warn(`${at.key}: ${node.text} is read as the date "${date}": quote it to keep it as written`, at);
    return { value: date };
  }

  /** A mapping's own keys win over merged ones wherever they stand, and earlier merged mappings win over later ones. */
  #entries(mapping: YamlMapping, parent: Origin, depth: number): Entries {
    const entries = new Map<string, Tree>();
    const lines = new Map<string, number>();
    for (const [key, node] of mapping.entries) {
      const here = { ...parent, line: key.line };
      const name = this.#nameOf(key, here);
      if (lines.has(name)) reject({ at: here }, `the key ${quote(name)} is already defined at line ${lines.get(name)}`);
      lines.set(name, key.line);
      if (!isMerge(key)) {
        const shown = /^[!-~]{1,80}$/.test(name) ? name : quote(name);
        entries.set(name, this.build(node, { ...here, key: parent.key ? `${parent.key}.${shown}` : shown }, depth));
        continue;
      }
      for (const source of this.#mergedMappings(node, here, depth))
        for (const [merged, child] of entriesOf(source)) if (!entries.has(merged)) entries.set(merged, child);
    }
    return entries;
  }

  #mergedMappings(node: YamlNode, at: Origin, depth: number): readonly Tree[] {
    const built =
      node.kind === 'sequence' ? node.items.map((item) => this.build(item, at, depth)) : [this.build(node, at, depth)];
    const sources = built.length === 1 && isList(built[0]) ? itemsOf(built[0]) : built;
    return sources.every(isMapping) ? sources : reject({ at }, '"<<" needs a mapping or a list of mappings');
  }

  #nameOf(key: YamlNode, at: Origin): string {
    const node = key.kind === 'alias' ? key.target : key;
    if (node.kind !== 'scalar')
      return reject({ at }, 'a key must be a string: quote values that start with "{" or "["');
    this.reporter.budget.spend(at, node.text.length);
    const { value } = resolveScalar(node);
    return typeof value === 'string' ? value : reject({ at }, `the key ${node.text} must be a string: quote it`);
  }
}
