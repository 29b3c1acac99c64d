/** Identifies the objects of the manifests directory, and decides between definitions of the same object. Pure. */
import type { ResourceType } from '../../client/resource-types.js';
import type { ApiObject } from '../../client/session.js';
import type { InventoryEntry } from '../../schemas/manifests/manifest-file.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { Manifest } from './parse-manifests.js';

export const entryOf = ({ apiVersion, kind, metadata: { name, namespace } }: ApiObject): InventoryEntry => ({
  apiVersion,
  kind,
  ...(namespace && { namespace }),
  name,
});

export const groupOf = (apiVersion: string): string => apiVersion.slice(0, Math.max(apiVersion.indexOf('/'), 0));

/** Any served version of an entry's kind. */
export const typeOf = (
  types: readonly ResourceType[],
  { apiVersion, kind }: InventoryEntry,
): ResourceType | undefined => types.find((type) => type.kind === kind && type.group === groupOf(apiVersion));

/** The same for every version of a kind, and for every way to write an object's namespace. */
export function keyOf(types: readonly ResourceType[], entry: InventoryEntry): string {
  const namespace = typeOf(types, entry)?.namespaced === false ? '' : (entry.namespace ?? 'default');
  return JSON.stringify([groupOf(entry.apiVersion), entry.kind, namespace, entry.name]);
}

/** Many files repeat their Namespace with nothing but its name. */
const isBareNamespace = ({ kind, apiVersion, metadata: { labels, annotations } }: ApiObject): boolean =>
  apiVersion === 'v1' && kind === 'Namespace' && !labels && !annotations;

export interface Definitions {
  /** One for each object whose definitions agree, in their order. */
  readonly chosen: readonly Manifest[];
  /** None of these is applied, because whichever came last would win. */
  readonly conflicting: readonly { readonly manifest: Manifest; readonly other: Manifest }[];
}

export function chooseDefinitions(types: readonly ResourceType[], manifests: readonly Manifest[]): Definitions {
  const chosen: Manifest[] = [];
  const conflicting: { manifest: Manifest; other: Manifest }[] = [];
  for (const all of Map.groupBy(manifests, ({ object }) => keyOf(types, entryOf(object))).values()) {
    const full = all.filter(({ object }) => !isBareNamespace(object));
    const first = full[0] ?? all[0]!;
    const differing = full.find(({ object }) => !deepEqual(object, first.object));
    if (!differing) chosen.push(first);
    else for (const manifest of full) conflicting.push({ manifest, other: manifest === first ? differing : first });
  }
  return { chosen, conflicting };
}
