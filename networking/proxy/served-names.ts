/** Which hosts an edge table names at the nodes' own addresses. Rules for any host name nobody. Pure. */
import type { EdgeTable } from './edge-table.js';

/** Answers a test for names in lower case, which looks a name up however many there are. */
export function servedNames({ listeners }: Pick<EdgeTable, 'listeners'>): (name: string) => boolean {
  const [exact, one, any] = Array.from({ length: 3 }, () => new Set<string>());
  for (const { address, serves } of listeners) {
    if (address !== undefined || serves.protocol === 'TCP') continue;
    for (const { name, labels } of [...serves.hosts, ...(serves.protocol === 'TLS' ? serves.names : [])])
      if (name.startsWith('*.')) (labels === 'one' ? one! : any!).add(name.slice(2));
      else if (name) exact!.add(name);
  }
  return (name) => {
    const above = name.split('.').map((_, i, labels) => labels.slice(i + 1).join('.'));
    return exact!.has(name) || one!.has(above[0]!) || above.some((suffix) => any!.has(suffix));
  };
}
