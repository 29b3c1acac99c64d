/** Finds the changed lists that a client-side merge may corrupt, because two of their items have the same key. Pure. */
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { idOf } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { type Doubt, doubt } from '../../../simulator/rehearsal/model/doubts.js';
import { containersOf, templateOf } from '../../../simulator/rehearsal/model/templates.js';
import { findInstallers } from './merge-manifest.js';
import type { Change } from './pod-remarks.js';

/** The merge key of each item, and the items. */
type KeyedList = readonly [keys: readonly unknown[], items: readonly object[]];

const keyedBy = <T extends object>(key: keyof T, items: readonly T[] = []): KeyedList => [
  items.map((item) => item[key]),
  items,
];

/** By field. These are the lists in which the API allows a merge key to repeat. */
function listsOf(object: KubeObject): Map<string, KeyedList> {
  if (object.kind === 'Service')
    return new Map([['spec.ports', keyedBy<{ port: number }>('port', object['spec']?.ports)]]);
  const template = templateOf(object);
  const lists = new Map([
    ['topologySpreadConstraints', keyedBy('topologyKey', template?.spec?.topologySpreadConstraints)],
  ]);
  for (const { name, ports, env } of containersOf(template)) {
    lists.set(`containers[${name}].ports`, keyedBy('containerPort', ports));
    lists.set(`containers[${name}].env`, keyedBy('name', env));
  }
  return lists;
}

const hasDuplicate = ([keys]: KeyedList): boolean => new Set(keys).size < keys.length;

/** For example, `kubectl apply` of a UDP port before the TCP port of the same number removes the TCP port. */
export function findAmbiguousMerges({ next, old }: Change): Doubt[] {
  if (!old || findInstallers(old).some(({ operation }) => operation === 'Apply')) return [];
  const before = listsOf(old);
  return [...listsOf(next)].flatMap(([field, list]) => {
    const former = before.get(field);
    if (!former?.[0].length || deepEqual(former, list) || ![former, list].some(hasDuplicate)) return [];
    const text = `${field} of ${idOf(next)} repeats a key, so a client-side apply may lose an item; apply server-side`;
    return [doubt('merge', idOf(next), text)];
  });
}
