/** Three-way merge of JSON values, and the patch between two. Pure. */
import { deepEqual } from '../meta/deep-equal.js';
import { isJsonObject, type JsonObject, valueAt } from './json-value.js';

/** A field that both sides changed, differently. An undefined value means that the side removed it. */
export interface Conflict {
  /** Includes both values, so that a choice does not outlive another change of either. */
  readonly id: string;
  readonly path: string;
  readonly mine: unknown;
  readonly theirs: unknown;
}

export type Choices = Readonly<Record<string, 'mine' | 'theirs'>>;

/** Fields that identify the items of a list, by preference. Lists without one are merged as a whole. */
const LIST_KEYS = ['mountPath', 'name', 'containerPort', 'port', 'key', 'type', 'host', 'ip'];

function listKeyOf(lists: readonly unknown[][]): string | undefined {
  const identifies = (key: string, list: unknown[]): boolean => {
    const ids = list.map((item) => (isJsonObject(item) ? item[key] : undefined));
    return ids.every((id) => typeof id === 'string' || typeof id === 'number') && new Set(ids).size === ids.length;
  };
  return LIST_KEYS.find((key) => lists.every((list) => identifies(key, list)));
}

/** `primary`'s order, with the other ids each after their predecessor in `secondary`. */
function mergeOrder(primary: readonly unknown[], secondary: readonly unknown[]): unknown[] {
  const order = [...primary];
  for (const [index, id] of secondary.entries())
    if (!order.includes(id)) order.splice(order.indexOf(secondary[index - 1]) + 1, 0, id);
  return order;
}

/** Applies the changes from `base` to `mine` to `theirs`. A conflict takes my value unless `choices` says otherwise. */
export function mergeThreeWay(
  base: JsonObject,
  mine: JsonObject,
  theirs: JsonObject,
  choices: Choices = {},
): { merged: JsonObject; conflicts: Conflict[] } {
  const conflicts: Conflict[] = [];

  function merge(was: unknown, my: unknown, their: unknown, path: string): unknown {
    if (deepEqual(was, my)) return their;
    if (deepEqual(was, their) || deepEqual(my, their)) return my;
    if (isJsonObject(my) && isJsonObject(their)) return mergeObjects(isJsonObject(was) ? was : {}, my, their, path);
    if (Array.isArray(my) && Array.isArray(their)) {
      const lists = [Array.isArray(was) ? was : [], my, their];
      const key = listKeyOf(lists);
      if (key) return mergeLists(lists, key, path);
    }
    const id = JSON.stringify([path, my, their]);
    conflicts.push({ id, path, mine: my, theirs: their });
    return choices[id] === 'theirs' ? their : my;
  }

  function mergeObjects(was: JsonObject, my: JsonObject, their: JsonObject, path: string): JsonObject {
    const entries = Object.keys({ ...their, ...my }).map((key) => [
      key,
      merge(valueAt(was, key), valueAt(my, key), valueAt(their, key), path ? `${path}.${key}` : key),
    ]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }

  function mergeLists(lists: JsonObject[][], key: string, path: string): unknown[] {
    const [was, my, their] = lists.map((list) => new Map(list.map((item) => [item[key], item])));
    const [myIds, theirIds] = [[...my!.keys()], [...their!.keys()]];
    const order = deepEqual(myIds, [...was!.keys()]) ? mergeOrder(theirIds, myIds) : mergeOrder(myIds, theirIds);
    return order
      .map((id) => merge(was!.get(id), my!.get(id), their!.get(id), `${path}[${key}=${id as string}]`))
      .filter((item) => item !== undefined);
  }

  return { merged: mergeObjects(base, mine, theirs, ''), conflicts };
}

/** The JSON merge patch (RFC 7386) that turns `from` into `to`. */
export function createMergePatch(from: JsonObject, to: JsonObject): JsonObject {
  const changed = Object.keys({ ...from, ...to }).filter((key) => !deepEqual(valueAt(from, key), valueAt(to, key)));
  return Object.fromEntries(
    changed.map((key) => {
      const [before, after] = [valueAt(from, key), valueAt(to, key)];
      return [key, isJsonObject(before) && isJsonObject(after) ? createMergePatch(before, after) : (after ?? null)];
    }),
  );
}

/**
 * The JSON patch (RFC 6902) that applies a merge patch to `target`. Sent as a merge patch, it would also remove every
 * null from the lists that it replaces, even from their unchanged items.
 */
export function toJsonPatch(target: JsonObject, mergePatch: JsonObject, parent = ''): JsonObject[] {
  return Object.entries(mergePatch).flatMap(([key, value]) => {
    const path = `${parent}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
    const before = valueAt(target, key);
    if (value === null) return before === undefined ? [] : [{ op: 'remove', path }];
    return isJsonObject(before) && isJsonObject(value)
      ? toJsonPatch(before, value, path)
      : [{ op: 'add', path, value }];
  });
}
