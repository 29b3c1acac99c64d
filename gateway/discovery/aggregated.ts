/** Aggregated discovery (apidiscovery.k8s.io), which describes all resources in two responses: `/api` and `/apis`. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { verbsOf } from './groups.js';
import { servedSubresources } from './own-subresources.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { DiscoveredVersion } from '../aggregation/remote-discovery.js';
import type { ServedVersion } from '../aggregation/served-versions.js';

export type AggregatedVersion = 'v2' | 'v2beta1';

function resourceOf(catalog: KindCatalog, kind: KindDefinition): object {
  const { group, version, plural, singular, namespaced, shortNames, categories } = kind;
  const subresources = servedSubresources(kind);
  return {
    resource: plural,
    responseKind: { group, version, kind: kind.kind },
    scope: namespaced ? 'Namespaced' : 'Cluster',
    singularResource: singular,
    verbs: verbsOf(catalog, kind),
    ...(shortNames.length > 0 ? { shortNames } : {}),
    ...(categories.length > 0 ? { categories } : {}),
    ...(subresources.length > 0 ? { subresources: subresources.map((sub) => subresourceOf(kind, sub)) } : {}),
  };
}

function subresourceOf({ group, version }: KindDefinition, sub: KindDefinition['subresources'][number]): object {
  const responseKind = { group: sub.group ?? group, version: sub.version ?? version, kind: sub.kind };
  return { subresource: sub.name, responseKind, verbs: [...sub.verbs].sort() };
}

/** All served versions, and the discovery results of aggregated APIs by apiVersion. */
export interface Discovered {
  readonly versions: readonly ServedVersion[];
  readonly remote: ReadonlyMap<string, DiscoveredVersion>;
}

function versionItem(
  catalog: KindCatalog,
  { version, kinds, remote: api }: ServedVersion,
  remote: Discovered['remote'],
) {
  const own = { resources: kinds.map((kind) => resourceOf(catalog, kind)), freshness: 'Current' };
  return { version, ...((api && remote.get(api.apiVersion)) ?? own) };
}

/** The core group for `/api`, all others for `/apis`. */
export function aggregatedBody(
  catalog: KindCatalog,
  { versions, remote }: Discovered,
  isCore: boolean,
  version: AggregatedVersion,
): object {
  const groups = Map.groupBy(
    versions.filter(({ group }) => (group === '') === isCore),
    ({ group }) => group,
  );
  const items = [...groups].map(([name, some]) => {
    const metadata = { name, creationTimestamp: null };
    return { metadata, versions: some.map((groupVersion) => versionItem(catalog, groupVersion, remote)) };
  });
  return { kind: 'APIGroupDiscoveryList', apiVersion: `apidiscovery.k8s.io/${version}`, metadata: {}, items };
}
