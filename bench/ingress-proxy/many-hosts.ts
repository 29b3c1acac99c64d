/** Measures HAProxy's memory and the time to apply a change, with 5,000 hosts that each have their own certificate. */
import type { ProxyFilters } from '../../networking/proxy/proxy-filters.js';
import type { VirtualHost, RoutingTable } from '../../networking/proxy/routing-table.js';
import { certificateFor, type IngressProxyFixture } from '../../test/harness/cluster/ingress-proxy-fixture.js';
import { memoryOf } from '../harness/process-facts.js';

export interface ManyHosts {
  readonly memoryMb: number;
  /** Time to add a host and its certificate through HAProxy's runtime API. */
  readonly hostMs: number;
  /** Time to add a host that routes to a new Service. */
  readonly serviceMs: number;
  /** Time to add a pod. */
  readonly podMs: number;
  /** Time for a change that needs a reload, such as the first path rewrite rule. */
  readonly reloadedMs: number;
}

export async function manyHosts(
  stand: IngressProxyFixture,
  count: number,
  workerOf: (folder: string) => Promise<number>,
): Promise<ManyHosts> {
  const certificates = Object.fromEntries(
    Array.from({ length: count + 1 }, (_, i) => [`c${i}`, certificateFor(`h${i}.example`)] as const),
  );
  const tableOf = (hosts: number, pools: number, filters?: ProxyFilters): RoutingTable => {
    const names = Array.from({ length: hosts }, (_, i) => `h${i}.example`);
    const served = names.map((name, i): VirtualHost => {
      const action = { kind: 'forward', targets: [{ weight: 1, pool: `p${i % pools}` }] } as const;
      const rule = { id: `r${i}`, source: 'Ingress/a/b', path: { kind: 'prefix', value: '/' }, action } as const;
      return { name, rules: [i === 0 && filters ? { ...rule, filters } : rule] };
    });
    const tls = names.map((name, i) => ({ name, mode: 'http' as const, certificates: [`c${i}`] }));
    return {
      listeners: [
        { id: 'http-80', port: 80, serves: { protocol: 'HTTP', hosts: served } },
        { id: 'tls-443', port: 443, serves: { protocol: 'TLS', names: tls, hosts: served, otherNames: 'serve' } },
      ],
      pools: Object.fromEntries(
        Array.from({ length: pools }, (_, i) => [
          `p${i}`,
          { source: 'a/b', protocol: 'http' as const, ends: [{ address: '127.0.0.1', port: 1 }] },
        ]),
      ),
      certificates: Object.fromEntries(Object.entries(certificates).slice(0, hosts)),
    };
  };
  const timed = async (table: RoutingTable, expected: string): Promise<number> => {
    const startMs = performance.now();
    const { applied } = await stand.serve(table);
    if (applied !== expected) throw new Error(`the change was ${applied}, not ${expected}`);
    return performance.now() - startMs;
  };
  await stand.serve(tableOf(count - 1, 500));
  const hostMs = await timed(tableOf(count, 500), 'told');
  const last = tableOf(count + 1, 501);
  const serviceMs = await timed(last, 'told');
  const pool = last.pools['p0']!;
  const ends = [...pool.ends, { address: '127.0.0.1', port: 2 }];
  const podMs = await timed({ ...last, pools: { ...last.pools, p0: { ...pool, ends } } }, 'told');
  const reloadedMs = await timed(tableOf(count + 1, 501, { path: { kind: 'prefix', value: '/a' } }), 'reloaded');
  return { hostMs, serviceMs, podMs, reloadedMs, memoryMb: memoryOf(await workerOf(stand.folder)).pssMb };
}
