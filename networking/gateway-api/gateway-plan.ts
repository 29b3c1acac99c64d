/** Compiles Gateways and their routes into a routing plan, together with the data for their statuses. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { RoutingPlan, PlannedPool } from '../proxy/routing-plan.js';
import type {
  ProxyCertificate,
  VirtualHost,
  ProxyListener,
  ProxyRule,
  ServerName,
  WeightedTarget,
} from '../proxy/routing-table.js';
import { type BackendCertificate, resolveBackendCertificate, withCertificate } from './backend-certificate.js';
import { BackendPolicies, type PolicyStatus } from './backend-policies.js';
import { isInsecure } from './client-validation.js';
import {
  type ConditionCause,
  GATEWAY_GROUP,
  type GatewayCondition,
  type ParentReference,
  type RouteItem,
} from '../../schemas/messages/gateway-objects.js';
import { wireProtocolOf } from './gateway-addresses.js';
import { byAge, type GatewaySources, isAllowed, namespaceOf } from './gateway-sources.js';
import { intersectHostnames, matchingPatterns } from '../proxy/hostnames.js';
import { type OwnSet, ownGateways, ownSets } from './listener-sets.js';
import { isServed, type ResolvedListener, resolveListeners } from './listeners.js';
import { type RankedRule, sortByPrecedence, dropShadowedRules } from './precedence.js';
import { isInvalid, routeConditions } from './route-conditions.js';
import { compileRoute } from './route-rules.js';

export interface ParentStatus {
  readonly parentRef: ParentReference;
  readonly conditions: readonly GatewayCondition[];
}

export interface GatewayPlan extends RoutingPlan {
  readonly gateways: ReadonlyMap<ObjectKey, OwnGateway>;
  readonly sets: ReadonlyMap<ObjectKey, OwnSet>;
  readonly policies: ReadonlyMap<ObjectKey, PolicyStatus>;
  readonly resolvedListeners: readonly (ResolvedListener & { readonly attachedRoutes: number })[];
  /** The route statuses for parents that Troupe serves, keyed by `HTTPRoute/namespace/name`. */
  readonly parents: ReadonlyMap<string, readonly ParentStatus[]>;
}

/** A Gateway's settings other than its listeners. */
export interface OwnGateway {
  /** The client certificate for backends that request one. */
  readonly backendCertificate: BackendCertificate | undefined;
  /** The Gateway admits clients without a valid certificate. */
  readonly isInsecure: boolean;
}

/** The rules attached to one listener, by hostname. */
type Attached = Map<string, RankedRule[]>;

export function planGateways(sources: GatewaySources): GatewayPlan {
  const sets = ownSets(sources);
  const listeners = resolveListeners(sources, sets);
  const policies = new BackendPolicies(sources);
  const gateways = new Map(
    ownGateways(sources).map(([key, item]): [ObjectKey, OwnGateway] => [
      key,
      { backendCertificate: resolveBackendCertificate(sources, key, item), isInsecure: isInsecure(item) },
    ]),
  );
  const owners = new Set([
    ...Array.from(gateways.keys(), (key) => `Gateway/${key}`),
    ...Array.from(sets.keys(), (key) => `ListenerSet/${key}`),
  ]);
  const attached = new Map(listeners.map((listener): [ResolvedListener, Attached] => [listener, new Map()]));
  const counts = new Map<ResolvedListener, Set<string>>();
  const parents = new Map<string, ParentStatus[]>();
  const pools: Record<string, PlannedPool> = {};
  for (const [name, route] of [...sources.routes].sort(byAge)) {
    const key = name.slice(name.indexOf('/') + 1);
    const own = route.parentRefs.filter((parentRef) => owners.has(ownerOf(parentRef, key)));
    if (own.length === 0) continue;
    const context = { sources, policies, key, kind: route.kind };
    const compiled = compileRoute({ ...context, terminatesTls: false }, route);
    const compileFor = ({ listener }: ResolvedListener) =>
      listener.protocol === 'TLS' && listener.tls?.mode !== 'Passthrough'
        ? compileRoute({ ...context, terminatesTls: true }, route)
        : compiled;
    const statuses = own.map((parentRef) => {
      const found = hostsFor(sources, listeners, parentRef, key, route);
      if ('reason' in found) return { parentRef, conditions: routeConditions(found, compiled) };
      let reported = compiled;
      for (const [listener, hosts] of found) {
        const read = compileFor(listener);
        if (read.unresolved.length > 0) reported = read;
        for (const service of servicesOf(key, route)) policies.recordGateway(service, listener.gateway);
        const shown = gateways.get(listener.gateway)?.backendCertificate;
        const own =
          shown && 'certificate' in shown ? withCertificate(read.rules, read.pools, shown.certificate.id) : read;
        Object.assign(pools, read.pools, own.pools);
        // An invalid route does not count as attached, but its rules stay so that their requests receive an error.
        if (!isInvalid(read)) counts.set(listener, (counts.get(listener) ?? new Set()).add(name));
        const rules = attached.get(listener)!;
        for (const host of hosts) rules.set(host, [...(rules.get(host) ?? []), ...own.rules]);
      }
      return { parentRef, conditions: routeConditions(undefined, reported) };
    });
    parents.set(name, statuses);
  }
  const served = listeners.filter(isServed);
  const shown = [...gateways.values()].flatMap(({ backendCertificate: certificate }) =>
    certificate && 'certificate' in certificate ? [certificate.certificate] : [],
  );
  const certificates = [...served.flatMap((resolved) => resolved.certificates), ...shown];
  return {
    listeners: Array.from(Map.groupBy(served, socketAddressOf).values(), (all) => tableListener(all, attached)),
    pools,
    certificates: Object.fromEntries(
      certificates.map(({ id, chain, key }): [string, ProxyCertificate] => [id, { chain, key }]),
    ),
    notes: [],
    gateways,
    sets,
    policies: policies.statuses,
    resolvedListeners: listeners.map((resolved) => ({ ...resolved, attachedRoutes: counts.get(resolved)?.size ?? 0 })),
    parents,
  };
}

const servicesOf = (key: ObjectKey, { rules }: RouteItem): ObjectKey[] =>
  rules.flatMap(({ backendRefs = [] }) =>
    backendRefs.map(({ name, namespace = namespaceOf(key) }) => `${namespace}/${name}`),
  );

/** Converts a parentRef to the `owner` key of the listeners that it refers to. */
function ownerOf(
  { group = GATEWAY_GROUP, kind = 'Gateway', name, namespace }: ParentReference,
  route: ObjectKey,
): string {
  return group === GATEWAY_GROUP ? `${kind}/${namespace ?? namespaceOf(route)}/${name}` : '';
}

/** Returns the listeners that accept the route, each with the intersection of its hostname and the route's. */
function hostsFor(
  { labelsOf }: GatewaySources,
  listeners: readonly ResolvedListener[],
  parent: ParentReference,
  key: ObjectKey,
  { kind, hostnames }: RouteItem,
): Map<ResolvedListener, readonly string[]> | ConditionCause {
  const { sectionName, port } = parent;
  const named = listeners.filter(
    ({ owner, listener }) =>
      owner === ownerOf(parent, key) &&
      (sectionName ?? listener.name) === listener.name &&
      (port ?? listener.port) === listener.port,
  );
  if (named.length === 0)
    return { reason: 'NoMatchingParent', message: 'the parent has no listener that matches the sectionName and port' };
  const open = named.filter(({ owner, listener, kinds }) => {
    const allowed = { from: 'Same', ...listener.allowedRoutes?.namespaces };
    return kinds.includes(kind) && isAllowed(allowed, owner.split('/')[1]!, namespaceOf(key), labelsOf);
  });
  if (open.length === 0)
    return { reason: 'NotAllowedByListeners', message: 'no listener allows routes of this kind from this namespace' };
  const hosts = open.map((resolved) => {
    const all = (hostnames.length > 0 ? hostnames : ['']).flatMap(
      (name) => intersectHostnames(name, resolved.hostname) ?? [],
    );
    return [resolved, [...new Set(all)]] as const;
  });
  const matching = hosts.filter(([, all]) => all.length > 0);
  return matching.length > 0
    ? new Map(matching)
    : { reason: 'NoMatchingListenerHostname', message: "no listener matches any of the route's hostnames" };
}

const socketAddressOf = ({ address = '', listener }: ResolvedListener): string => `${address} ${listener.port}`;

/** Returns the id of the routing table listener that serves a Gateway's listener. */
export const listenerIdOf = ({ address, listener: { protocol, port } }: ResolvedListener): string =>
  [wireProtocolOf(protocol).toLowerCase(), port, ...(address ? [address] : [])].join('-');

/** Merges the Gateway listeners that share an address and port into one. */
function tableListener(
  listeners: readonly ResolvedListener[],
  attached: ReadonlyMap<ResolvedListener, Attached>,
): ProxyListener {
  const [first] = listeners;
  const { address, listener } = first!;
  const { port } = listener;
  const protocol = wireProtocolOf(listener.protocol);
  const at = { id: listenerIdOf(first!), port, ...(address && { address }) };
  if (protocol === 'TCP')
    return { ...at, serves: { protocol: 'TCP', targets: targetsOf(attached.get(first!)!.get('')) } };
  const ofRequests = listeners.filter((resolved) => resolved.listener.protocol !== 'TLS');
  const names = new Set(ofRequests.flatMap((resolved) => [resolved.hostname, ...attached.get(resolved)!.keys()]));
  const hosts = Array.from(names, (name) => hostOf(name, ofRequests, attached));
  if (protocol === 'HTTP') return { ...at, serves: { protocol: 'HTTP', hosts } };
  const terminated = ofRequests.map(
    ({ hostname, certificates, clients, invited }): ServerName => ({
      ...nameOf(hostname),
      mode: 'http',
      certificates: certificates.map(({ id }) => id),
      scope: hostname || '*',
      ...(clients && { clients }),
      ...(invited && { invited }),
    }),
  );
  const passed = listeners
    .filter((resolved) => !ofRequests.includes(resolved))
    .flatMap((resolved) => tlsRouteNames(resolved, attached.get(resolved)!));
  const otherNames = ofRequests.some(({ hostname }) => hostname === '') ? 'serve' : 'refuse';
  return { ...at, serves: { protocol: 'TLS', names: [...terminated, ...passed], hosts, otherNames } };
}

/** Only the oldest route receives connections. */
function targetsOf(rules: readonly ProxyRule[] = []): readonly WeightedTarget[] {
  const action = rules[0]?.action;
  return action?.kind === 'forward' ? action.targets : [];
}

/**
 * A name that matches the listener but none of its routes has no target. It does not fall through to other listeners.
 */
function tlsRouteNames({ hostname, listener, certificates }: ResolvedListener, attached: Attached): ServerName[] {
  const isPassed = listener.tls?.mode === 'Passthrough';
  return Array.from(new Set([hostname, ...attached.keys()]), (name) => ({
    ...nameOf(name),
    mode: isPassed ? 'passthrough' : 'tcp',
    ...(!isPassed && { certificates: certificates.map(({ id }) => id) }),
    targets: targetsOf(attached.get(name)),
  }));
}

const nameOf = (name: string) => ({ name, ...(name.startsWith('*') && { labels: 'any' as const }) });

/**
 * A request belongs to the listener with the most specific hostname. Within it, routes with more specific hostnames
 * come first.
 */
function hostOf(
  name: string,
  listeners: readonly ResolvedListener[],
  attached: ReadonlyMap<ResolvedListener, Attached>,
): VirtualHost {
  const patterns = matchingPatterns(name);
  const hostname = patterns.find((pattern) => listeners.some((resolved) => resolved.hostname === pattern))!;
  const owner = listeners.find((resolved) => resolved.hostname === hostname)!;
  const groups = patterns.map((pattern) => sortByPrecedence(attached.get(owner)!.get(pattern) ?? []));
  return { ...nameOf(name), scope: hostname || '*', rules: dropShadowedRules(groups.flat()) };
}
