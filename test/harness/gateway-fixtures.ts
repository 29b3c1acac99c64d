/** Builds Gateways and routes in the form in which the Gateway API compiler receives them. */
import { parse } from 'yaml';
import { buildRoutingTable } from '../../networking/proxy/routing-plan.js';
import type {
  GatewayItem,
  GrantItem,
  ListenerSetItem,
  PolicyItem,
  RouteItem,
} from '../../schemas/messages/gateway-objects.js';
import { planGateways } from '../../networking/gateway-api/gateway-plan.js';
import { parseSecret } from '../../networking/ingress/ingress-sources.js';
import { readCaBundle } from '../../networking/proxy/read-ca-bundle.js';
import { aService, outcomeOf, tlsData } from './ingress-fixtures.js';

export const item = { created: '2026-01-01T00:00:00Z', generation: 1 };
export const aGateway = (listeners: string, more: Partial<GatewayItem> = {}): GatewayItem => ({
  ...item,
  className: 'troupe',
  listeners: parse(listeners),
  ...more,
});
export const aRoute = (spec: string, more: Partial<RouteItem> = {}): RouteItem => ({
  ...item,
  kind: 'HTTPRoute',
  parentRefs: [{ name: 'gw' }],
  hostnames: [],
  rules: [],
  ...parse(spec),
  ...more,
});

export interface World {
  readonly gateways: Readonly<Record<string, GatewayItem>>;
  readonly routes?: Readonly<Record<string, RouteItem>>;
  readonly grants?: Readonly<Record<string, GrantItem>>;
  readonly sets?: Readonly<Record<string, ListenerSetItem>>;
  readonly policies?: Readonly<Record<string, PolicyItem>>;
  /** The nodes' addresses. */
  readonly addresses?: readonly string[];
}

const secrets = new Map([['shop/tls', parseSecret(tlsData('a.example'))]]);
const trusted = { 'ca.crt': Buffer.from(tlsData('ca.example')['tls.crt']!, 'base64').toString() };
const authorities = new Map([
  ['shop/ca', readCaBundle(trusted)],
  ['shop/empty', readCaBundle({})],
]);
const services = new Map(['shop/web', 'shop/next', 'other/web'].map((key) => [key, aService()]));

export function planOf({
  gateways,
  routes = {},
  grants = {},
  sets = {},
  policies = {},
  addresses = ['192.0.2.1'],
}: World) {
  return planGateways({
    gateways: Object.entries(gateways),
    classes: new Set(['troupe']),
    routes: Object.entries(routes).map(([key, route]) => [`${route.kind}/${key}`, route]),
    grants: Object.entries(grants),
    sets: Object.entries(sets),
    addresses,
    labelsOf: (namespace) => ({ team: namespace }),
    services,
    secrets,
    policies: Object.entries(policies),
    caBundles: authorities,
  });
}

export function outcomesOf(world: World) {
  const table = buildRoutingTable(planOf(world), services, () => [], { node: 'a' });
  return { table, outcome: (host: string, path = '/', more = {}) => outcomeOf(table, { host, path, ...more }) };
}

/** Returns the conditions of the route's only parent, such as `Accepted=True`. */
export function conditionsOf(world: World, route = 'HTTPRoute/shop/r'): string[] {
  const [parent] = planOf(world).parents.get(route) ?? [];
  return (parent?.conditions ?? []).map(({ type, status, reason }) => `${type}=${status} ${reason}`);
}

export const plain = aGateway('[{ name: http, port: 80, protocol: HTTP }]');
export const toWeb = 'backendRefs: [{ name: web, port: 8080 }]';
export const toNext = 'backendRefs: [{ name: next, port: 8080 }]';
