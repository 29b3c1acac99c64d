/** Unaggregated discovery: APIVersions, APIGroupList, APIGroup and APIResourceList. */
import { createHash } from 'node:crypto';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import type { GroupVersion, KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { servedSubresources } from './own-subresources.js';

export function apiVersions(catalog: KindCatalog, address: string): object {
  const versions = catalog.groupVersions.filter(({ group }) => group === '').map(({ version }) => version);
  const serverAddressByClientCIDRs = [{ clientCIDR: '0.0.0.0/0', serverAddress: address }];
  return { kind: 'APIVersions', versions, serverAddressByClientCIDRs };
}

function groupBody(served: readonly GroupVersion[], name: string): object {
  const versions = served
    .filter(({ group }) => group === name)
    .map((entry) => ({ groupVersion: apiVersionOf(entry), version: entry.version }));
  return { name, versions, preferredVersion: versions[0] };
}

export function apiGroupList(served: readonly GroupVersion[]): object {
  const names = new Set(served.map(({ group }) => group).filter((group) => group !== ''));
  return { kind: 'APIGroupList', apiVersion: 'v1', groups: [...names].map((name) => groupBody(served, name)) };
}

/** Undefined for a group that isn't served. */
export function apiGroup(served: readonly GroupVersion[], name: string): object | undefined {
  if (name === '' || !served.some(({ group }) => group === name)) return undefined;
  return { kind: 'APIGroup', apiVersion: 'v1', ...groupBody(served, name) };
}

const whileTerminating: readonly string[] = ['delete', 'deletecollection', 'get', 'list', 'watch'];

/** The verbs that discovery lists. While a CRD is terminating, these are only the read and delete verbs. */
export function verbsOf(catalog: KindCatalog, { type, verbs }: KindDefinition): readonly string[] {
  return catalog.customType(type)?.isTerminating ? whileTerminating : [...verbs].sort();
}

function storageVersionHash({ group, version, kind }: KindDefinition): string {
  return createHash('sha256').update(`${group}/${version}/${kind}`).digest().subarray(0, 8).toString('base64');
}

/** A bundled type that is not stored yet is only among the group versions. */
const storageKindOf = (catalog: KindCatalog, { type }: KindDefinition): KindDefinition | undefined =>
  catalog.byType(type) ??
  catalog.groupVersions.flatMap(({ kinds }) => kinds).find((kind) => kind.type === type && !kind.conversion);

function rowsOf(catalog: KindCatalog, definition: KindDefinition): object[] {
  const { plural, singular, namespaced, kind, shortNames, categories, stored } = definition;
  const main = {
    name: plural,
    singularName: singular,
    namespaced,
    kind,
    verbs: verbsOf(catalog, definition),
    ...(shortNames.length > 0 ? { shortNames } : {}),
    ...(categories.length > 0 ? { categories } : {}),
    ...(stored ? { storageVersionHash: storageVersionHash(storageKindOf(catalog, definition) ?? definition) } : {}),
  };
  const subresources = servedSubresources(definition).map((sub) => ({
    name: `${plural}/${sub.name}`,
    singularName: '',
    namespaced,
    ...(sub.group === undefined ? {} : { group: sub.group }),
    ...(sub.version === undefined ? {} : { version: sub.version }),
    kind: sub.kind,
    verbs: [...sub.verbs].sort(),
  }));
  return [main, ...subresources];
}

/** Undefined for a group version that isn't served. */
export function apiResourceList(catalog: KindCatalog, group: string, version: string): object | undefined {
  const entry = catalog.groupVersions.find((candidate) => candidate.group === group && candidate.version === version);
  if (!entry) return undefined;
  const head = { kind: 'APIResourceList', ...(group === '' ? {} : { apiVersion: 'v1' }) };
  return {
    ...head,
    groupVersion: apiVersionOf(entry),
    resources: entry.kinds.flatMap((kind) => rowsOf(catalog, kind)),
  };
}
