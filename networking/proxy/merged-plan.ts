/**
 * Merges the routing plans of Gateways and Ingresses, which share a node's ports. If both name a host, the Gateway
 * wins.
 */
import type { EdgePlan } from './edge-plan.js';
import type { EdgeListener, EdgeName, EdgeServerName, EdgeTable, EdgeTls } from './edge-table.js';
import { takersOf } from './hostnames.js';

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

/**
 * A Gateway is never assigned a port on which Ingresses use another protocol. If that happened, the Ingresses would
 * win.
 */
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

/**
 * Adds server names for Ingress hosts that have no certificate of their own. Otherwise a Gateway's wildcard passthrough
 * listener would capture their connections.
 */
function keptNames({ names: passing }: EdgeTls, { names, hosts }: EdgeTls): EdgeServerName[] {
  const [ofGateways, ofIngresses] = [passing, names].map((all) => new Map(all.map((one) => [one.name, one])));
  const wayOf = (host: string) => takersOf(host).flatMap((name) => ofGateways!.get(name) ?? [])[0];
  return hosts
    .filter(({ name }) => name !== '' && !ofIngresses!.has(name) && (wayOf(name)?.mode ?? 'http') !== 'http')
    .map(({ name, labels }) => {
      // Keep presenting the Ingresses' wildcard or default certificate.
      const shown = ofIngresses!.get(name.replace(/^[^.]*/, '*')) ?? ofIngresses!.get('');
      return { mode: 'http', ...shown, name, labels };
    });
}
