/** Finds the hostnames that a routing table serves at the nodes' own addresses. Catch-all rules do not count. */
import type { RoutingTable } from './routing-table.js';

/** Returns a predicate for lower-case names, whose cost does not depend on the number of hosts. */
export const servedNames = (table: Pick<RoutingTable, 'listeners'>): ((name: string) => boolean) =>
  matchHosts(servedHostsOf(table));

interface Host {
  readonly name: string;
  readonly labels?: string | undefined;
}

/** The same names as data, with the address at which pods reach them. */
export interface ServedHosts {
  readonly address: string | undefined;
  readonly hosts: readonly Host[];
}

export const servedHostsOf = ({ listeners }: Pick<RoutingTable, 'listeners'>): Host[] =>
  listeners.flatMap(({ address, serves }) => {
    if (address !== undefined || serves.protocol === 'TCP') return [];
    const hosts = [...serves.hosts, ...(serves.protocol === 'TLS' ? serves.names : [])];
    return hosts.map(({ name, labels }) => ({ name, labels }));
  });

export function matchHosts(hosts: readonly Host[]): (name: string) => boolean {
  const [exact, wildcards, any] = Array.from({ length: 3 }, () => new Set<string>());
  for (const { name, labels } of hosts)
    if (name.startsWith('*.')) (labels === 'one' ? wildcards! : any!).add(name.slice(2));
    else if (name) exact!.add(name);
  return (name) => {
    const above = name.split('.').map((_, i, labels) => labels.slice(i + 1).join('.'));
    return exact!.has(name) || wildcards!.has(above[0]!) || above.some((suffix) => any!.has(suffix));
  };
}
