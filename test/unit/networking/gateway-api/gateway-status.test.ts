import test from 'ava';
import type { GatewayItem, PolicyItem } from '../../../../schemas/messages/gateway-objects.js';
import {
  classStatus,
  type GatewayStatus,
  gatewayStatus,
  routeStatus,
} from '../../../../networking/gateway-api/gateway-status.js';
import {
  aGateway,
  aRoute,
  conditionsOf,
  item,
  outcomesOf,
  plain,
  planOf,
  toWeb,
  type World,
} from '../../../harness/fixtures/gateway-fixtures.js';

const saying = { generation: 1, now: '2026-01-01T00:00:00Z' };
const certificate = 'certificateRefs: [{ name: tls }]';

function statusOf(gateway: GatewayItem, before?: GatewayStatus): GatewayStatus {
  const { gateways, resolvedListeners } = planOf({ gateways: { 'shop/gw': gateway } });
  return gatewayStatus(gateways.get('shop/gw')!, resolvedListeners, ['192.0.2.1'], 0, before, saying);
}

const summarize = ({ conditions = [] }: Pick<GatewayStatus, 'conditions'>): string[] =>
  conditions.map(({ type, status, reason }) => `${type}=${status} ${reason}`);

test('GatewayClass supportedFeatures are unique and sorted, as the schema requires', (t) => {
  const names = classStatus(undefined, { generation: 1, now: '2026-01-01T00:00:00Z' }).supportedFeatures.map(
    ({ name }) => name,
  );
  t.deepEqual(names, [...new Set(names)].toSorted());
});

test('a GatewayClass with parameters is not accepted', (t) => {
  t.deepEqual(summarize(classStatus(undefined, saying, { kind: 'ConfigMap' })), ['Accepted=False InvalidParameters']);
  t.deepEqual(summarize(classStatus(undefined, saying)), ['Accepted=True Accepted']);
});

test('a UDP listener is rejected without affecting the TCP listener on the same port', (t) => {
  const gateway = aGateway('[{ name: tcp, port: 53, protocol: TCP }, { name: udp, port: 53, protocol: UDP }]');
  t.deepEqual(
    planOf({ gateways: { 'shop/gw': gateway } }).listeners.map(({ id }) => id),
    ['tcp-53'],
  );
  t.like(statusOf(gateway).conditions![0], {
    status: 'True',
    reason: 'ListenersNotValid',
    message: 'listeners that are not accepted: udp',
  });
});

test('a Gateway without an accepted listener is not programmed', (t) => {
  t.deepEqual(summarize(statusOf(aGateway('[{ name: udp, port: 53, protocol: UDP }]'))).slice(0, 2), [
    'Accepted=False ListenersNotValid',
    'Programmed=False Invalid',
  ]);
});

test('a listener serves its supported route kinds and reports the others', (t) => {
  const withKinds = (kinds: string) =>
    aGateway(`[{ name: http, port: 80, protocol: HTTP, allowedRoutes: { kinds: [${kinds}] } }]`);
  const gateway = withKinds('{ kind: HTTPRoute }, { kind: FooRoute }');
  const routes = { 'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`) };
  t.is(outcomesOf({ gateways: { 'shop/gw': gateway }, routes }).outcome('a'), 'shop/web:8080');
  const status = statusOf(gateway);
  t.deepEqual(summarize(status.listeners![0]!).slice(1, 3), [
    'Programmed=True Programmed',
    'ResolvedRefs=False InvalidRouteKinds',
  ]);
  t.is(summarize(status)[2], 'ResolvedRefs=False ListenersNotResolved');
  t.is(summarize(statusOf(withKinds('{ kind: HTTPRoute }, { kind: HTTPRoute }')))[2], 'ResolvedRefs=True ResolvedRefs');
});

test('TLS listeners with overlapping hostnames are marked only while they overlap', (t) => {
  const withHosts = (...hosts: string[]) =>
    aGateway(
      `[${hosts.map((host, i) => `{ name: l${i}, port: 443, protocol: HTTPS, hostname: '${host}', tls: { ${certificate} } }`).join(', ')}]`,
    );
  const marked = ({ listeners = [] }: GatewayStatus) =>
    listeners
      .filter((one) => summarize(one).includes('OverlappingTLSConfig=True OverlappingHostnames'))
      .map(({ name }) => name);
  const before = statusOf(withHosts('foo.example.com', 'foo.example.org', '*.example.com'));
  t.deepEqual(marked(before), ['l0', 'l2']);
  t.deepEqual(marked(statusOf(withHosts('foo.example.com', 'foo.example.org', '*.example.net'), before)), []);
});

test('conditions that can only be True are removed when their cause is gone', (t) => {
  const validation = { mode: 'AllowInsecureFallback', caCertificateRefs: [{ name: 'ca' }] };
  const insecure = statusOf({ ...plain, tls: { frontend: { default: { validation } } } });
  t.is(summarize(insecure).at(-1), 'InsecureFrontendValidationMode=True ConfigurationChanged');
  t.deepEqual(summarize(statusOf(plain, insecure)), summarize(statusOf(plain)));
  const parentsOf = (rules: string) =>
    planOf({ gateways: { 'shop/gw': plain }, routes: { 'shop/r': aRoute(`{ rules: [${rules}] }`) } }).parents.get(
      'HTTPRoute/shop/r',
    )!;
  const partial = routeStatus(parentsOf(`{ ${toWeb} }, { filters: [{ type: RequestMirror }] }`), undefined, saying);
  t.is(summarize(partial.parents![0]!).at(-1), 'PartiallyInvalid=True UnsupportedValue');
  t.is(routeStatus(parentsOf(`{ ${toWeb} }`), partial, saying).parents![0]!.conditions.length, 2);
});

const withPolicy = (policy: Partial<PolicyItem>): World => ({
  gateways: { 'shop/gw': plain },
  routes: { 'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`) },
  policies: {
    'shop/p': {
      ...item,
      targetRefs: [{ kind: 'Service', name: 'web' }],
      validation: { hostname: 'a.example', wellKnownCACertificates: 'System' },
      ...policy,
    },
  },
});
const acceptanceOf = (policy: Partial<PolicyItem>) => planOf(withPolicy(policy)).policies.get('shop/p')!.conditions[0];

test('a listener or BackendTLSPolicy with TLS options is not accepted, and serves nothing', (t) => {
  const gateway = aGateway(
    `[{ name: a, port: 443, protocol: HTTPS, tls: { ${certificate}, options: { example.com/min: '1.3' } } }]`,
  );
  t.like(statusOf(gateway).listeners![0]!.conditions[0], {
    status: 'False',
    reason: 'UnsupportedValue',
    message: 'tls.options are not supported: remove example.com/min',
  });
  t.like(statusOf(gateway).listeners![0]!.conditions[1], { type: 'Programmed', status: 'False' });
  t.like(acceptanceOf({ options: { 'example.com/min': '1.3' } }), {
    status: 'False',
    message: 'spec.options are not supported: remove example.com/min',
  });
  t.is(outcomesOf(withPolicy({ options: { 'example.com/min': '1.3' } })).outcome('a'), '500 no-authority');
});

test('a BackendTLSPolicy with unknown CAs or an unknown port is not accepted', (t) => {
  const unknown = { validation: { hostname: 'a.example', wellKnownCACertificates: 'example.com/own' } };
  t.like(acceptanceOf(unknown), { status: 'False', reason: 'Invalid' });
  t.is(outcomesOf(withPolicy(unknown)).outcome('a'), '500 no-authority');
  t.like(acceptanceOf({ targetRefs: [{ kind: 'Service', name: 'web', sectionName: 'htps' }] }), {
    status: 'False',
    reason: 'TargetNotFound',
  });
});

test('a TLSRoute never sends decrypted bytes to a Service that has a BackendTLSPolicy', (t) => {
  const served = (tls: string) => {
    const world: World = {
      ...withPolicy({}),
      gateways: { 'shop/gw': aGateway(`[{ name: a, port: 443, protocol: TLS, tls: { ${tls} } }]`) },
      routes: { 'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`, { kind: 'TLSRoute' }) },
    };
    return [Object.keys(planOf(world).pools), conditionsOf(world, 'TLSRoute/shop/r')[1]];
  };
  t.deepEqual(served(`mode: Terminate, ${certificate}`), [[], 'ResolvedRefs=False UnsupportedProtocol']);
  t.deepEqual(served('mode: Passthrough'), [['shop.web.8080.tcp'], 'ResolvedRefs=True ResolvedRefs']);
});
