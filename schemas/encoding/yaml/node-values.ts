/** Converts YAML nodes to JSON values, as Kubernetes' YAML library does. */
import { ExactNumber } from '../../json/exact-number.js';
import { type JsonObject, setOwn } from '../../patch/json-value.js';
import { AliasBudget } from './alias-budget.js';
import { floatKey } from './float-key.js';
import { scalarValue } from './scalar-value.js';
import { yamlError } from './yaml-error.js';
import type { YamlMapping, YamlNode, YamlScalar } from './yaml-node.js';

const MERGE = '<<';
const MERGE_TAG = 'tag:yaml.org,2002:merge';

export class NodeValues {
  /** Go's messages for duplicate keys: `line 3: key "a" already set in map`. The last value wins. */
  readonly duplicates: string[] = [];
  readonly #budget = new AliasBudget();

  /** In and under the fields named in `texts`, plain keys and values stay strings as written. */
  constructor(private readonly texts: ReadonlySet<string>) {}

  valueOf(node: YamlNode, isText = false): unknown {
    this.#budget.count(node);
    switch (node.kind) {
      case 'alias':
        return this.#budget.within(node, () => this.valueOf(node.target, isText));
      case 'sequence':
        return node.items.map((item) => this.valueOf(item, isText));
      case 'mapping':
        return this.#fill({}, node, isText);
      case 'scalar':
        return jsonValueOf(node, isText);
    }
  }

  #fill(object: JsonObject, { entries }: YamlMapping, isText: boolean): JsonObject {
    for (const [key, node] of entries) {
      if (isMerge(key)) {
        this.#merge(object, node, isText);
        continue;
      }
      const [name, shown] = this.#keyOf(key, isText);
      const value = this.valueOf(node, isText || this.texts.has(name));
      if (Object.hasOwn(object, name)) this.duplicates.push(`line ${node.line}: key ${shown} already set in map`);
      setOwn(object, name, value);
    }
    return object;
  }

  /** Merged entries override earlier ones, and are overridden by later ones. */
  #merge(object: JsonObject, node: YamlNode, isText: boolean): void {
    this.#budget.count(node);
    const target = node.kind === 'alias' ? node.target : node;
    if (target.kind === 'mapping') {
      const fill = () => this.#fill(object, target, isText);
      if (node.kind === 'alias') this.#budget.within(node, fill);
      else fill();
    } else if (node.kind === 'sequence' && node.items.every((item) => item.kind !== 'sequence')) {
      // Earlier ones win.
      for (const item of node.items.toReversed()) this.#merge(object, item, isText);
    } else throw yamlError(node.line, 'map merge requires map or sequence of maps as the value');
  }

  /** Returns the key as a string, and as Go prints it in errors. */
  #keyOf(node: YamlNode, isText: boolean): [name: string, shown: string] {
    this.#budget.count(node);
    const target = node.kind === 'alias' ? node.target : node;
    if (target.kind !== 'scalar') throw yamlError(node.line, 'invalid map key: a key must be a scalar');
    if (isText) return [target.text, JSON.stringify(target.text)];
    const { type, value } = scalarValue(target);
    if (type === 'null' || type === 'uint') throw yamlError(node.line, `unsupported map key: ${target.text || 'null'}`);
    if (type === 'str') return [value, JSON.stringify(value)];
    const name =
      type === 'float' ? floatKey(Number(value)) : value instanceof ExactNumber ? value.digits : String(value);
    return [name, name];
  }
}

function jsonValueOf(node: YamlScalar, isText: boolean): unknown {
  const { type, value } = scalarValue(node);
  if (isText && type !== 'null') return node.text;
  if (type === 'float' && !Number.isFinite(Number(value)))
    throw yamlError(node.line, `${node.text} cannot be represented in JSON`);
  return value;
}

export const isMerge = (key: YamlNode): boolean =>
  key.kind === 'scalar' && key.text === MERGE && (key.tag === undefined ? key.isPlain : key.tag === MERGE_TAG);
