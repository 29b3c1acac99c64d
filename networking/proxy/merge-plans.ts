/**
 * Merges the routing plans of Gateways and Ingresses, which share a node's ports. If both name a host, the Gateway
 * wins.
 */
import type { RoutingPlan } from './routing-plan.js';
import type { ProxyListener, HostPattern, ServerName, RoutingTable, TlsService } from './routing-table.js';
import { matchingPatterns } from './hostnames.js';

export function mergePlans(gateways: RoutingPlan, ingresses: RoutingPlan): RoutingPlan {
  const others = new Map(ingresses.listeners.map((listener) => [listener.port, listener]));
  const shared = gateways.listeners.map((listener) => {
    const other = listener.address === undefined ? others.get(listener.port) : undefined;
    if (!other) return listener;
    others.delete(listener.port);
    return mergedListener(listener, other);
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
function mergedListener(own: ProxyListener, other: ProxyListener): RoutingTable['listeners'][number] {
  const [a, b] = [own.serves, other.serves];
  if (a.protocol === 'HTTP' && b.protocol === 'HTTP')
    return { ...own, serves: { ...a, hosts: mergeNames(a.hosts, b.hosts) } };
  if (a.protocol !== 'TLS' || b.protocol !== 'TLS') return other;
  const [hosts, names] = [mergeNames(a.hosts, b.hosts), mergeNames(a.names, [...b.names, ...protectedNames(a, b)])];
  return { ...own, serves: { protocol: 'TLS', hosts, names, otherNames: 'serve' } };
}

function mergeNames<Name extends HostPattern>(own: readonly Name[], others: readonly Name[]): Name[] {
  const taken = new Set(own.map(({ name }) => name));
  return [...own, ...others.filter(({ name }) => !taken.has(name))];
}

/**
 * Adds server names for Ingress hosts that have no certificate of their own. Otherwise a Gateway's wildcard passthrough
 * listener would capture their connections.
 */
function protectedNames({ names: passing }: TlsService, { names, hosts }: TlsService): ServerName[] {
  const [ofGateways, ofIngresses] = [passing, names].map((all) => new Map(all.map((entry) => [entry.name, entry])));
  const gatewayNameOf = (host: string) => matchingPatterns(host).flatMap((name) => ofGateways!.get(name) ?? [])[0];
  return hosts
    .filter(({ name }) => name !== '' && !ofIngresses!.has(name) && (gatewayNameOf(name)?.mode ?? 'http') !== 'http')
    .map(({ name, labels }) => {
      // Keep presenting the Ingresses' wildcard or default certificate.
      const shown = ofIngresses!.get(name.replace(/^[^.]*/, '*')) ?? ofIngresses!.get('');
      return { mode: 'http', ...shown, name, labels };
    });
}
