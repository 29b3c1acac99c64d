/** Caches the values that a pool's nodes have for each topology key, until the pool or any node changes. */
import type { PoolDomains } from './live-rules.js';
import type { PodLocations } from './pod-locations.js';

interface Pool {
  readonly nodes: ReadonlySet<string>;
  readonly version: number;
}

interface CacheEntry {
  readonly version: string;
  readonly perKey: Map<string, ReadonlySet<string>>;
}

const KEYS_MAX = 64;

export type PoolDomainsCache = (pool: Pool) => PoolDomains;

export function createDomainsCache(locations: PodLocations): PoolDomainsCache {
  const known = new WeakMap<Pool, CacheEntry>();
  return (pool) => {
    const version = `${pool.version} ${locations.nodesVersion}`;
    let entry = known.get(pool);
    if (entry?.version !== version) known.set(pool, (entry = { version, perKey: new Map() }));
    const { perKey } = entry;
    return (key) => {
      let domains = perKey.get(key);
      if (!domains) {
        if (perKey.size >= KEYS_MAX) perKey.clear();
        perKey.set(key, (domains = domainsIn(locations, pool, key)));
      }
      return domains;
    };
  };
}

function domainsIn(locations: PodLocations, { nodes }: Pool, key: string): Set<string> {
  const domains = new Set<string>();
  for (const node of nodes) {
    const domain = locations.nodes.get(node)?.labels[key];
    if (domain !== undefined) domains.add(domain);
  }
  return domains;
}
