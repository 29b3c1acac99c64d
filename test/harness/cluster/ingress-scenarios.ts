/**
 * The scenarios of Kubernetes' archived ingress-controller-conformance suite: default backend, host rules, class, load
 * balancing and path rules. They run against the routing table and against HAProxy.
 */
import type { RoutingTable } from '../../../networking/proxy/routing-table.js';
import type { RouteQuery } from '../../../networking/proxy/find-route.js';
import {
  anIngress,
  aService,
  routingTableOf,
  type IngressObjects,
  anEndpointSlice,
  tlsData,
} from '../fixtures/ingress-fixtures.js';

const backend = (name: string, port = 'number: 8080') => `{ service: { name: ${name}, port: { ${port} } } }`;
const path = (value: string, pathType: string, name: string) =>
  `{ path: ${value}, pathType: ${pathType}, backend: ${backend(name)} }`;

const serving = (...names: string[]): IngressObjects['services'] =>
  Object.fromEntries(names.map((name) => [`t/${name}`, aService()]));

export const PODS = 10;

export const defaultBackendTable = routingTableOf({
  ingresses: { 't/default-backend': anIngress(`{ ingressClassName: troupe, defaultBackend: ${backend('echo')} }`) },
  services: serving('echo'),
  ends: [anEndpointSlice('t/echo', PODS)],
});

export const unknownClassTable = routingTableOf({
  ingresses: {
    't/a': anIngress(`{ ingressClassName: some-invalid-class-name, defaultBackend: ${backend('echo')} }`),
  },
  services: serving('echo'),
});

export const hostRulesTable = routingTableOf({
  ingresses: {
    't/host-rules': anIngress(`
ingressClassName: troupe
tls: [{ hosts: [foo.bar.com], secretName: tls }]
rules:
  - { host: '*.foo.com', http: { paths: [${path('/', 'Prefix', 'wildcard')}] } }
  - { host: foo.bar.com, http: { paths: [{ path: /, pathType: Prefix, backend: ${backend('foo-bar', 'name: http')} }] } }`),
  },
  services: serving('wildcard', 'foo-bar'),
  secrets: { 't/tls': tlsData('foo.bar.com') },
});

const byPath = routingTableOf({
  ingresses: {
    't/path-rules': anIngress(`
ingressClassName: troupe
rules:
  - { host: exact, http: { paths: [${path('/foo', 'Exact', 'foo-exact')}] } }
  - host: prefix
    http: { paths: [${path('/foo', 'Prefix', 'foo')}, ${path('/aaa/bbb', 'Prefix', 'aaa-bbb')}, ${path('/aaa', 'Prefix', 'aaa')}] }
  - { host: mixed, http: { paths: [${path('/foo', 'Prefix', 'foo')}, ${path('/foo', 'Exact', 'foo-exact')}] } }
  - host: trailing
    http: { paths: [${path('/aaa/bbb/', 'Prefix', 'aaa-bbb')}, ${path('/foo/', 'Exact', 'foo-exact')}] }`),
  },
  services: serving('foo', 'foo-exact', 'aaa', 'aaa-bbb'),
});

const NOWHERE = '404 no-route';

export interface Scenario {
  readonly table: RoutingTable;
  readonly request: Partial<RouteQuery>;
  /** In the format of `outcomeOf`. */
  readonly outcome: string;
}

export const scenarios: readonly Scenario[] = [
  ...(
    [
      ['GET', 'my-host', '/'],
      ['GET', 'my-host', '/sub-path'],
      ['POST', 'some-host', '/'],
      ['PUT', '', '/resource'],
      ['DELETE', 'some-host', '/resource'],
      ['PATCH', 'my-host', '/resource'],
    ] as const
  ).map(([method, host, at]) => ({
    table: defaultBackendTable,
    request: { method, host, path: at },
    outcome: 't/echo:8080',
  })),
  { table: hostRulesTable, request: { port: 443, host: 'foo.bar.com' }, outcome: 't/foo-bar:8080' },
  ...(
    [
      ['foo.bar.com', '308 https'], // The suite's client follows the redirect.
      ['subdomain.bar.com', NOWHERE],
      ['bar.foo.com', 't/wildcard:8080'],
      ['baz.bar.foo.com', NOWHERE],
      ['foo.com', NOWHERE],
    ] as const
  ).map(([host, outcome]) => ({ table: hostRulesTable, request: { host }, outcome })),
  ...(
    [
      ['exact', '/foo', 't/foo-exact:8080'],
      ['exact', '/foo/', NOWHERE],
      ['exact', '/FOO', NOWHERE],
      ['exact', '/bar', NOWHERE],
      ['prefix', '/foo', 't/foo:8080'],
      ['prefix', '/foo/', 't/foo:8080'],
      ['prefix', '/FOO', NOWHERE],
      ['prefix', '/aaa/bbb', 't/aaa-bbb:8080'],
      ['prefix', '/aaa/bbb/ccc', 't/aaa-bbb:8080'],
      ['prefix', '/aaa/ccc', 't/aaa:8080'],
      ['prefix', '/aaaccc', NOWHERE],
      ['mixed', '/foo', 't/foo-exact:8080'],
      ['trailing', '/aaa/bbb', 't/aaa-bbb:8080'],
      ['trailing', '/aaa/bbb/', 't/aaa-bbb:8080'],
      ['trailing', '/foo', NOWHERE],
    ] as const
  ).map(([host, at, outcome]) => ({ table: byPath, request: { host, path: at }, outcome })),
];

export const scenarioTitle = ({ request: { method = 'GET', port, host, path: at = '/' }, outcome }: Scenario): string =>
  `${method} ${port === 443 ? 'https' : 'http'}://${host}${at} gets ${outcome}`;
