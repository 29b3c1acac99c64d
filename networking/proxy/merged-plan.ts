/** One plan of that of Ingresses and that of Gateways, which share the ports of a node. A host that a Gateway names is the Gateway's. Pure. */
import type { EdgePlan } from './edge-plan.js';
import type { EdgeListener, EdgeName, EdgeServerName, EdgeTable, EdgeTls } from './edge-table.js';
import { takersOf } from '../gateway-api/hostnames.js';

export function mergedPlan(gateways: EdgePlan, ingresses: EdgePlan): EdgePlan {
  const others = new Map(ingresses.listeners.map((one) => [one.port, one]));
  const shared = gateways.listeners.map((one) => {
    const other = one.address === undefined ? others.get(one.port) : undefined;
    if (!other) return one;
    others.delete(one.port);
    return mergedListener(one, other);
  });
  return {
    listeners: [...shared, ...others.values()],
    pools: { ...ingresses.pools, ...gateways.pools },
    certificates: { ...ingresses.certificates, ...gateways.certificates },
    notes: [...ingresses.notes, ...gateways.notes],
  };
}

/** No Gateway is placed where Ingresses have another protocol. If one were, everybody's Ingresses would stay. */
function mergedListener(own: EdgeListener, other: EdgeListener): EdgeTable['listeners'][number] {
  const [a, b] = [own.serves, other.serves];
  if (a.protocol === 'HTTP' && b.protocol === 'HTTP')
    return { ...own, serves: { ...a, hosts: joined(a.hosts, b.hosts) } };
  if (a.protocol !== 'TLS' || b.protocol !== 'TLS') return other;
  const [hosts, names] = [joined(a.hosts, b.hosts), joined(a.names, [...b.names, ...keptNames(a, b)])];
  return { ...own, serves: { protocol: 'TLS', hosts, names, otherNames: 'serve' } };
}

function joined<Name extends EdgeName>(own: readonly Name[], others: readonly Name[]): Name[] {
  const taken = new Set(own.map(({ name }) => name));
  return [...own, ...others.filter(({ name }) => !taken.has(name))];
}

/** Hosts of Ingresses without a certificate of their own have no server name, so a Gateway that passes on connections for any name would get theirs, too. */
function keptNames({ names: passing }: EdgeTls, { names, hosts }: EdgeTls): EdgeServerName[] {
  const [ofGateways, ofIngresses] = [passing, names].map((all) => new Map(all.map((one) => [one.name, one])));
  const wayOf = (host: string) => takersOf(host).flatMap((name) => ofGateways!.get(name) ?? [])[0];
  return hosts
    .filter(({ name }) => name !== '' && !ofIngresses!.has(name) && (wayOf(name)?.mode ?? 'http') !== 'http')
    .map(({ name, labels }) => {
      // What the Ingresses have for all names below a domain, or for any, goes on being shown.
      const shown = ofIngresses!.get(name.replace(/^[^.]*/, '*')) ?? ofIngresses!.get('');
      return { mode: 'http', ...shown, name, labels };
    });
}
