/** Builds steps from a command's arguments. Pure. Each function throws a one-line Error for a wrong argument. */
import { kinds } from '../../schemas/kind-registry.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { compileLabelSelector } from '../../schemas/meta/label-selector.js';
import { keyOf, keyOfObject } from '../../schemas/meta/object.js';
import {
  type ClusterCopy,
  idOf,
  isStoredType,
  NO_REMARKS,
  type NodeStep,
  objectsOf,
  type ObjectStep,
  type Write,
} from '../../simulator/rehearsal/model/cluster-copy.js';
import { COPIED_FIELDS } from './copied-fields.js';
import { findInCopy as find, type Source } from './source.js';

const isSimulated = ({ type }: KindDefinition): boolean =>
  type in COPIED_FIELDS && (isStoredType(type) || type === 'services');

export function nodeStep(
  copy: ClusterCopy,
  action: NodeStep['action'],
  words: readonly string[],
  selector?: string,
): NodeStep {
  const names = words.map((word) => word.replace(/^nodes?\//, '')); // As from `kubectl get -o name`.
  if (names.length > 0 === !!selector?.trim()) throw new Error('specify either the names of nodes or -l SELECTOR');
  const missing = names.find((name) => !find(copy, 'nodes', name));
  if (missing !== undefined) throw new Error(`node ${missing} does not exist`);
  const matches = selector?.trim() && compileLabelSelector(selector);
  const nodes = objectsOf(copy, 'nodes')
    .filter(({ metadata }) => (matches ? matches(metadata.labels) : names.includes(metadata.name)))
    .map(keyOfObject);
  if (nodes.length === 0) throw new Error(`no node matches ${selector}`);
  const what = matches ? `the nodes with ${selector}` : nodes.join(', ');
  return { action, title: `${action === 'drain' ? 'Draining' : 'Losing'} ${what}`, nodes };
}

/** `words` are `TYPE NAME…` or `TYPE/NAME…`. */
export function deleteStep({ copy, namespace }: Source, words: readonly string[]): ObjectStep {
  const targets = words[0]!.includes('/') ? words : words.slice(1).map((name) => `${words[0]}/${name}`);
  if (targets.length === 0 || targets.some((target) => !/^[^/]+\/[^/]+$/.test(target)))
    throw new Error('specify TYPE NAME or TYPE/NAME, e.g. deployment web');
  const writes: Record<string, Write> = {};
  const objects = [...new Set(targets)].map((target) => {
    const [word = '', name = ''] = target.split('/');
    const kind = kinds.find((it) =>
      [it.type, it.plural, it.singular, `${it.singular}.${it.group}`, ...it.shortNames].includes(word.toLowerCase()),
    );
    if (!kind || !isSimulated(kind)) throw new Error(`the type ${word} is unknown or is not simulated`);
    const isListed = kind.type === 'services' ? !!copy.objects[kind.type] : !copy.unreadable.includes(kind.type);
    if (!isListed) throw new Error(`${kind.type} could not be listed`);
    const key = keyOf(kind.namespaced ? namespace : undefined, name);
    const object = find(copy, kind.type, key);
    if (!object) throw new Error(`${kind.singular} ${key} does not exist`);
    const { namespace: where, labels } = object.metadata;
    writes[idOf(object)] = { operation: 'DELETE', group: kind.group, resource: kind.plural, namespace: where, labels };
    return object;
  });
  return { action: 'delete', title: `Deleting ${targets.join(', ')}`, objects, writes, keys: {}, ...NO_REMARKS };
}
