/** Compares the manifest of a custom resource with its live object, without its schema. Pure. */
import type { ApiObject } from '../../../client/session.js';
import type { FieldSet } from '../../../schemas/apply/field-set.js';
import { lastApplied } from '../../../schemas/apply/last-applied.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import type { ChangedField } from './changed-fields.js';
import { findInstallers, findUserChanges, isUserField } from './merge-manifest.js';

export interface CustomChanges {
  readonly changed: readonly ChangedField[];
  /** Fields of Helm 3 that the manifest lacks. Such a manager also owns the defaults that the server has added. */
  readonly absent: readonly ChangedField[];
}

/** Returns the parts of `live` that `wanted` has too, without the defaults that the server has added. */
function project(live: unknown, wanted: unknown): unknown {
  if (Array.isArray(live) && Array.isArray(wanted) && live.length === wanted.length)
    return live.map((item, i) => project(item, wanted[i]));
  if (!isJsonObject(live) || !isJsonObject(wanted)) return live;
  const shared = Object.keys(wanted).filter((name) => wanted[name] === null || Object.hasOwn(live, name));
  return Object.fromEntries(shared.map((name) => [name, project(live[name] ?? null, wanted[name])]));
}

/** `element` is `k:` and the item's keys. A key that the manifest leaves out has its default. */
function findItem(list: unknown, element: string): unknown {
  const keys = Object.entries(JSON.parse(element.slice(2)) as object);
  const matches = (item: unknown) => isJsonObject(item) && keys.every(([name, key]) => (item[name] ?? key) === key);
  return Array.isArray(list) ? list.find(matches) : undefined;
}

/** A removed item of a list is left out, because `project` shows it. */
function listMissing(owned: FieldSet, value: unknown, path: readonly string[]): ChangedField[] {
  if (owned.fields.size === 0) return value === undefined ? [{ path, value }] : [];
  return [...owned.fields].flatMap(([element, inner]) => {
    const name = element.slice(2);
    if (element.startsWith('f:'))
      return listMissing(inner, isJsonObject(value) ? value[name] : undefined, [...path, name]);
    const item = element.startsWith('k:') ? findItem(value, element) : undefined;
    return item === undefined ? [] : listMissing(inner, item, [...path, '[]']);
  });
}

export function findCustomChanges(manifest: ApiObject, live: KubeObject): CustomChanges {
  const missingOf = (wanted: string): ChangedField[] =>
    findInstallers(live)
      .filter(({ operation }) => operation === wanted)
      .flatMap(({ fields }) => listMissing(fields, manifest, []))
      .filter(isUserField);
  const removed = findUserChanges(lastApplied(live) ?? manifest, manifest).filter(({ value }) => value === undefined);
  const differing = findUserChanges(project(live, manifest) as object, manifest);
  return { changed: [...differing, ...removed, ...missingOf('Apply')], absent: missingOf('Update') };
}
