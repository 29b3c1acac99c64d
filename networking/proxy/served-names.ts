/** Finds the hostnames that a routing table serves at the nodes' own addresses. Catch-all rules do not count. */
import type { RoutingTable } from './routing-table.js';

/** Returns a predicate for lower-case names, whose cost does not depend on the number of hosts. */
export function servedNames({ listeners }: Pick<RoutingTable, 'listeners'>): (name: string) => boolean {
  const [exact, wildcards, any] = Array.from({ length: 3 }, () => new Set<string>());
  for (const { address, serves } of listeners) {
    if (address !== undefined || serves.protocol === 'TCP') continue;
    for (const { name, labels } of [...serves.hosts, ...(serves.protocol === 'TLS' ? serves.names : [])])
      if (name.startsWith('*.')) (labels === 'one' ? wildcards! : any!).add(name.slice(2));
      else if (name) exact!.add(name);
  }
  return (name) => {
    const above = name.split('.').map((_, i, labels) => labels.slice(i + 1).join('.'));
    return exact!.has(name) || wildcards!.has(above[0]!) || above.some((suffix) => any!.has(suffix));
  };
}
