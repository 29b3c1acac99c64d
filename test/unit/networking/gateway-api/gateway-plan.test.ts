import test from 'ava';
import { parse } from 'yaml';
import type { RoutingTable } from '../../../../networking/proxy/routing-table.js';
import type {
  GatewayItem,
  ListenerSetItem,
  PolicyItem,
  RouteItem,
} from '../../../../schemas/messages/gateway-objects.js';
import { listenerConditions } from '../../../../networking/gateway-api/listeners.js';
import { anIngress, routingTableOf } from '../../../harness/fixtures/ingress-fixtures.js';
import { findDefects } from '../../../harness/routing-table-defects.js';
import {
  aGateway,
  aRoute,
  conditionsOf,
  item,
  outcomesOf,
  plain,
  planOf,
  toNext,
  toWeb,
  type World,
} from '../../../harness/fixtures/gateway-fixtures.js';

test('a route sends the hostnames that it shares with the listener to its Service', (t) => {
  const world: World = {
    gateways: { 'shop/gw': aGateway("[{ name: http, port: 80, protocol: HTTP, hostname: '*.example' }]") },
    routes: { 'shop/r': aRoute(`{ hostnames: [a.example, b.other], rules: [{ ${toWeb} }] }`) },
  };
  const { table, outcome } = outcomesOf(world);
  t.deepEqual(findDefects(table), []);
  t.is(outcome('a.example'), 'shop/web:8080');
  t.is(outcome('b.example'), '404 no-route');
  t.is(outcome('b.other'), '404 no-route');
  t.deepEqual(conditionsOf(world), ['Accepted=True Accepted', 'ResolvedRefs=True ResolvedRefs']);
  t.is(planOf(world).resolvedListeners[0]!.attachedRoutes, 1);
});

test('Ingress rule IDs never collide with route rule IDs, whatever the namespace is called', (t) => {
  const backend = '{ service: { name: web, port: { number: 8080 } } }';
  const spec = `{ ingressClassName: troupe, rules: [{ http: { paths: [{ path: /, pathType: Prefix, backend: ${backend} }] } }] }`;
  const ofIngress = routingTableOf({ ingresses: { 'httproute/shop.r': anIngress(spec) } });
  const { table } = outcomesOf({
    gateways: { 'shop/gw': plain },
    routes: { 'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`) },
  });
  const idsOf = ({ listeners: [listener] }: RoutingTable) =>
    listener?.serves.protocol === 'HTTP' ? listener.serves.hosts.flatMap(({ rules }) => rules.map(({ id }) => id)) : [];
  t.deepEqual([idsOf(ofIngress), idsOf(table)], [['httproute.shop.r.0.0'], ['httproute..shop.r.0.0']]);
});

test('rule precedence is most specific host, then exact path, longest path and additional matches', (t) => {
  const match = (path: string, more = '', type = 'PathPrefix') =>
    `matches: [{ path: { type: ${type}, value: ${path} }${more} }]`;
  const { outcome } = outcomesOf({
    gateways: { 'shop/gw': plain },
    routes: {
      'shop/any': aRoute(
        `{ rules: [{ ${match('/deep/path')}, ${toNext} }, { ${match('/one', '', 'Exact')}, ${toNext} }] }`,
      ),
      'shop/a': aRoute(`{ hostnames: [a.example], rules: [
        { ${match('/deep')}, ${toWeb} },
        { ${match('/x')}, ${toWeb} },
        { ${match('/x', ', headers: [{ name: Version, value: two }]')}, ${toNext} },
        { ${match('/x/y', ', method: POST')}, ${toNext} }] }`),
    },
  });
  t.is(outcome('a.example', '/deep/path'), 'shop/web:8080');
  t.is(outcome('b.example', '/deep/path'), 'shop/next:8080');
  t.is(outcome('a.example', '/one'), 'shop/next:8080');
  t.is(outcome('a.example', '/x'), 'shop/web:8080');
  t.is(outcome('a.example', '/x', { headers: { version: 'two' } }), 'shop/next:8080');
  t.is(outcome('a.example', '/x/y', { method: 'POST' }), 'shop/next:8080');
});

test('a request goes to the listener with the most specific hostname, even if that has no routes', (t) => {
  const { outcome } = outcomesOf({
    gateways: {
      'shop/gw': aGateway(`[{ name: all, port: 80, protocol: HTTP, hostname: '*.example' },
                            { name: one, port: 80, protocol: HTTP, hostname: a.example }]`),
    },
    routes: { 'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`, { parentRefs: [{ name: 'gw', sectionName: 'all' }] }) },
  });
  t.is(outcome('a.example'), '404 no-route');
  t.is(outcome('b.c.example'), 'shop/web:8080');
});

test('an invalid backendRef returns 500 for its share of the traffic, and the status gives the reason', (t) => {
  const world = (backends: string, grants = {}): World => ({
    gateways: { 'shop/gw': plain },
    routes: { 'shop/r': aRoute(`{ rules: [{ backendRefs: [${backends}] }] }`) },
    grants,
  });
  const away = '{ name: web, namespace: other, port: 8080 }';
  const grant = {
    from: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', namespace: 'shop' }],
    to: [{ group: '', kind: 'Service' }],
  };
  t.is(outcomesOf(world(away)).outcome('a'), '500 no-backend');
  t.is(conditionsOf(world(away))[1], 'ResolvedRefs=False RefNotPermitted');
  t.is(outcomesOf(world(away, { 'other/g': grant })).outcome('a'), 'other/web:8080');
  const mixed = world('{ name: web, port: 8080, weight: 3 }, { name: gone, port: 1 }');
  t.is(outcomesOf(mixed).outcome('a'), 'shop/web:8080, 500 no-backend');
  t.is(conditionsOf(mixed)[1], 'ResolvedRefs=False BackendNotFound');
  t.is(conditionsOf(world('{ kind: Bucket, name: b }'))[1], 'ResolvedRefs=False InvalidKind');
});

test('listeners select routes by namespace, kind and hostname', (t) => {
  const world = (allowed: string, route: Partial<RouteItem> = {}): World => ({
    gateways: {
      'infra/gw': aGateway(
        `[{ name: http, port: 80, protocol: HTTP, hostname: a.example, allowedRoutes: ${allowed} }]`,
      ),
    },
    routes: {
      'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`, { parentRefs: [{ name: 'gw', namespace: 'infra' }], ...route }),
    },
  });
  t.is(conditionsOf(world('{}'))[0], 'Accepted=False NotAllowedByListeners');
  t.is(conditionsOf(world('{ namespaces: { from: All } }'))[0], 'Accepted=True Accepted');
  const selector = (team: string) => `{ namespaces: { from: Selector, selector: { matchLabels: { team: ${team} } } } }`;
  t.is(conditionsOf(world(selector('shop')))[0], 'Accepted=True Accepted');
  t.is(conditionsOf(world(selector('other')))[0], 'Accepted=False NotAllowedByListeners');
  t.is(
    conditionsOf(world('{ namespaces: { from: All }, kinds: [{ kind: GRPCRoute }] }'))[0],
    'Accepted=False NotAllowedByListeners',
  );
  t.is(
    conditionsOf(world('{ namespaces: { from: All } }', { hostnames: ['b.example'] }))[0],
    'Accepted=False NoMatchingListenerHostname',
  );
  const parentRefs = [{ name: 'gw', namespace: 'infra', sectionName: 'gone' }];
  t.is(conditionsOf(world('{ namespaces: { from: All } }', { parentRefs }))[0], 'Accepted=False NoMatchingParent');
});

test('listener conditions report problems, and a newer Gateway that conflicts with an older is Pending', (t) => {
  const saidOf = (gateways: World['gateways']) =>
    planOf({ gateways }).resolvedListeners.map(
      (one) =>
        `${one.gateway} ${one.listener.name}: ${listenerConditions(one)
          .filter(({ type, status }) => (status === 'False') !== (type === 'Conflicted'))
          .map(({ type, reason }) => `${type} ${reason}`)
          .join(', ')}`,
    );
  const tls = (name: string) =>
    `[{ name: tls, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: ${name} }] } }]`;
  t.deepEqual(saidOf({ 'shop/gw': aGateway(tls('tls')) }), ['shop/gw tls: ']);
  t.deepEqual(saidOf({ 'shop/gw': aGateway(tls('gone')) }), [
    'shop/gw tls: Programmed Invalid, ResolvedRefs InvalidCertificateRef',
  ]);
  t.deepEqual(
    saidOf({ 'shop/gw': aGateway('[{ name: a, port: 80, protocol: HTTP }, { name: b, port: 80, protocol: HTTP }]') }),
    [
      'shop/gw a: Accepted HostnameConflict, Programmed HostnameConflict, Conflicted HostnameConflict',
      'shop/gw b: Accepted HostnameConflict, Programmed HostnameConflict, Conflicted HostnameConflict',
    ],
  );
  t.deepEqual(saidOf({ 'shop/b': plain, 'shop/a': { ...plain, created: '2026-02-01T00:00:00Z' } }), [
    'shop/b http: ',
    'shop/a http: Programmed Pending',
  ]);
});

test('a Gateway whose hostnames overlap those of another gets its own address, and keeps it', (t) => {
  const younger = { ...plain, created: '2026-02-01T00:00:00Z' };
  const named = aGateway('[{ name: http, port: 80, protocol: HTTP, hostname: a.example }]', { created: '2026-03' });
  const placesOf = (gateways: World['gateways'], own = '127.0.0.1') =>
    planOf({ gateways, addresses: [own] }).resolvedListeners.map((one) => [
      one.gateway,
      one.address ?? one.holder ?? one.misplaced?.reason,
    ]);
  const all = { 'shop/a': plain, 'shop/b': younger, 'shop/c': named };
  t.deepEqual(placesOf(all), [
    ['shop/a', undefined],
    ['shop/b', '127.0.0.2'],
    ['shop/c', '127.0.0.3'],
  ]);
  const kept = { ...named, addresses: ['127.0.0.2'] };
  t.deepEqual(placesOf({ ...all, 'shop/c': kept }), [
    ['shop/a', undefined],
    ['shop/b', '127.0.0.3'],
    ['shop/c', '127.0.0.2'],
  ]);
  t.deepEqual(
    placesOf(all, '192.0.2.1'),
    [
      ['shop/a', undefined],
      ['shop/b', 'shop/a'],
      ['shop/c', undefined],
    ],
    'without a spare address, Gateways share one if their hostnames differ',
  );
  const wide = aGateway("[{ name: http, port: 80, protocol: HTTP, hostname: '*.example' }]", { created: '2026-04' });
  const other = aGateway('[{ name: http, port: 80, protocol: HTTP, hostname: b.other }]', { created: '2026-05' });
  t.deepEqual(
    placesOf({ 'shop/c': named, 'shop/d': wide, 'shop/e': other, 'shop/f': { ...named, created: '2026-06' } }),
    [
      ['shop/c', undefined],
      ['shop/d', '127.0.0.2'],
      ['shop/e', undefined],
      ['shop/f', '127.0.0.3'],
    ],
    'a wildcard overlaps a hostname that it matches',
  );
  const asking = (...values: string[]) => ({ 'shop/a': { ...plain, wanted: values.map((value) => ({ value })) } });
  t.deepEqual(placesOf(asking('127.0.0.9')), [['shop/a', '127.0.0.9']]);
  t.deepEqual(placesOf(asking('192.0.2.9')), [['shop/a', 'AddressNotUsable']]);
});

test('a Gateway with a different protocol on an Ingress port never uses the node address', (t) => {
  const certificate = 'tls: { certificateRefs: [{ name: tls }] }';
  for (const listener of [
    'port: 443, protocol: TCP',
    'port: 80, protocol: TCP',
    'port: 443, protocol: HTTP',
    `port: 80, protocol: HTTPS, ${certificate}`,
  ]) {
    const gateway = aGateway(`[{ name: own, ${listener} }]`);
    const placesOf = (address: string, more: Partial<GatewayItem> = {}) => {
      const { listeners, resolvedListeners } = planOf({
        gateways: { 'shop/gw': { ...gateway, ...more } },
        addresses: [address],
      });
      return [listeners.map((one) => one.address), resolvedListeners[0]?.misplaced?.reason];
    };
    t.deepEqual(placesOf('127.0.0.1'), [['127.0.0.2'], undefined], listener);
    t.deepEqual(placesOf('127.0.0.1', { wanted: [{ value: '127.0.0.1' }] }), [[], 'AddressNotUsable'], listener);
    t.deepEqual(placesOf('192.0.2.1'), [[], 'AddressNotUsable'], listener);
  }
  const usual = aGateway(
    `[{ name: a, port: 80, protocol: HTTP }, { name: b, port: 443, protocol: HTTPS, ${certificate} }, { name: c, port: 5432, protocol: TCP }]`,
  );
  t.deepEqual(
    planOf({ gateways: { 'shop/gw': usual } }).listeners.map(({ id }) => id),
    ['http-80', 'tls-443', 'tcp-5432'],
  );
});

test('a ListenerSet from an allowed namespace adds its non-conflicting listeners to a Gateway', (t) => {
  const setOf = (listeners: string): ListenerSetItem => ({
    ...item,
    parentRef: { name: 'gw', namespace: 'shop' },
    listeners: parse(listeners),
  });
  const named = (host: string) => `{ name: ${host}, port: 80, protocol: HTTP, hostname: ${host}.example }`;
  const gateway = aGateway(`[${named('a')}]`, { allowedListeners: { namespaces: { from: 'All' } } });
  const world: World = {
    gateways: { 'shop/gw': gateway },
    sets: { 'other/s': setOf(`[${named('a')}, ${named('b')}]`) },
    routes: { 'other/r': aRoute(`{ rules: [{ ${toWeb} }] }`, { parentRefs: [{ kind: 'ListenerSet', name: 's' }] }) },
  };
  t.deepEqual(
    planOf(world).resolvedListeners.map(({ owner, conflict }) => [owner, conflict?.reason]),
    [
      ['Gateway/shop/gw', undefined],
      ['ListenerSet/other/s', 'HostnameConflict'],
      ['ListenerSet/other/s', undefined],
    ],
  );
  const { outcome } = outcomesOf(world);
  t.is(outcome('a.example'), '404 no-route');
  t.is(outcome('b.example'), 'other/web:8080');
  const closed = { ...world, gateways: { 'shop/gw': { ...gateway, allowedListeners: undefined } } };
  t.is(planOf(closed).sets.get('other/s')?.problem?.reason, 'NotAllowed');
  t.deepEqual(conditionsOf(closed, 'HTTPRoute/other/r')[0], 'Accepted=False NoMatchingParent');
});

test('TLSRoute and TCPRoute connections are passed through to the oldest matching route', (t) => {
  const listeners = `[
    { name: tls, port: 443, protocol: TLS, hostname: '*.example', tls: { mode: Passthrough } },
    { name: https, port: 443, protocol: HTTPS, hostname: a.example, tls: { certificateRefs: [{ name: tls }] } },
    { name: tcp, port: 5432, protocol: TCP }]`;
  const world: World = {
    gateways: { 'shop/gw': aGateway(listeners) },
    routes: {
      'shop/b': aRoute(`{ hostnames: [b.example], rules: [{ ${toWeb} }] }`, { kind: 'TLSRoute' }),
      'shop/db': aRoute(`{ rules: [{ ${toNext} }] }`, { kind: 'TCPRoute' }),
      'shop/db2': aRoute(`{ rules: [{ ${toWeb} }] }`, { kind: 'TCPRoute' }),
    },
  };
  const { table } = outcomesOf(world);
  t.deepEqual(findDefects(table), []);
  const [tls, tcp] = table.listeners.map(({ serves }) => serves);
  t.deepEqual(tls?.protocol === 'TLS' && tls.names.map(({ name, mode, targets }) => [name, mode, targets?.length]), [
    ['a.example', 'http', undefined],
    ['*.example', 'passthrough', 0],
    ['b.example', 'passthrough', 1],
  ]);
  t.deepEqual(tcp, { protocol: 'TCP', targets: [{ weight: 1, pool: 'shop.next.8080.tcp' }] });
  t.deepEqual(
    planOf(world).resolvedListeners.map(({ attachedRoutes }) => attachedRoutes),
    [1, 0, 2],
  );
  t.is(conditionsOf(world, 'TCPRoute/shop/db2')[0], 'Accepted=True Accepted');
});

test('filters rewrite or redirect requests, and an invalid filter is rejected', (t) => {
  const world = (filters: string): World => ({
    gateways: { 'shop/gw': plain },
    routes: {
      'shop/r': aRoute(`{ rules: [{ matches: [{ path: { value: /a } }], filters: [${filters}], ${toWeb} }] }`),
    },
  });
  const ruleOf = (filters: string) => {
    const { serves } = planOf(world(filters)).listeners[0]!;
    return serves.protocol === 'HTTP' ? serves.hosts[0]?.rules[0] : undefined;
  };
  t.deepEqual(
    ruleOf(
      '{ type: URLRewrite, urlRewrite: { hostname: in.example, path: { type: ReplacePrefixMatch, replacePrefixMatch: /b } } }',
    )?.filters,
    {
      host: 'in.example',
      path: { kind: 'prefix', value: '/b' },
    },
  );
  t.deepEqual(ruleOf('{ type: RequestRedirect, requestRedirect: { scheme: https, statusCode: 301 } }')?.action, {
    kind: 'redirect',
    status: 301,
    scheme: 'https',
  });
  const mirror = world('{ type: RequestMirror, requestMirror: {} }');
  t.is(conditionsOf(mirror)[0], 'Accepted=False UnsupportedValue');
  t.is(outcomesOf(mirror).outcome('x', '/a'), '500 invalid-filter');
});

test('a GRPCRoute matches by service and method, and uses HTTP/2', (t) => {
  const rule =
    '{ matches: [{ method: { service: shop.Cart, method: Add } }], backendRefs: [{ name: web, port: 8080 }] }';
  const { table, outcome } = outcomesOf({
    gateways: { 'shop/gw': plain },
    routes: { 'shop/r': aRoute(`{ rules: [${rule}] }`, { kind: 'GRPCRoute' }) },
  });
  t.is(outcome('a', '/shop.Cart/Add'), 'shop/web:8080');
  t.is(outcome('a', '/shop.Cart/Remove'), '404 no-route');
  t.deepEqual(
    Object.values(table.pools).map(({ protocol }) => protocol),
    ['h2c'],
  );
});

test('the oldest BackendTLSPolicy of a target wins, and a per-port policy overrides a Service-wide one', (t) => {
  const aPolicy = (name: string, hostname: string, more = '', ca = 'ca'): PolicyItem => ({
    ...item,
    ...parse(`{ targetRefs: [{ kind: Service, name: ${name}${more} }],
                validation: { hostname: ${hostname}, caCertificateRefs: [{ kind: ConfigMap, name: ${ca} }] } }`),
  });
  const world: World = {
    gateways: { 'shop/gw': plain },
    routes: { 'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`) },
    policies: {
      'shop/all': aPolicy('web', 'all.example'),
      'shop/late': aPolicy('web', 'late.example'),
      'shop/port': aPolicy('web', 'port.example', ', sectionName: http'),
      'shop/unused': aPolicy('next', 'next.example'),
    },
  };
  const trustIn = (one: World) =>
    Object.values(planOf(one).pools).map(({ protocol, trust }) => [protocol, trust?.name]);
  const saidIn = (one: World) =>
    Array.from(planOf(one).policies, ([key, { gateways, conditions }]) =>
      [key, ...gateways, ...conditions.map(({ reason }) => reason)].join(' '),
    );
  t.deepEqual(trustIn(world), [['https', 'port.example']]);
  t.deepEqual(saidIn(world), [
    'shop/all shop/gw Accepted ResolvedRefs',
    'shop/late shop/gw Conflicted ResolvedRefs',
    'shop/port shop/gw Accepted ResolvedRefs',
    'shop/unused Accepted ResolvedRefs',
  ]);
  const { 'shop/all': all, 'shop/late': late } = world.policies!;
  t.deepEqual(trustIn({ ...world, policies: { 'shop/all': all!, 'shop/late': late! } }), [['https', 'all.example']]);
  for (const ca of ['empty', 'none']) {
    const untrusted = { ...world, policies: { 'shop/all': aPolicy('web', 'a.example', '', ca) } };
    t.deepEqual(saidIn(untrusted), ['shop/all shop/gw NoValidCACertificate InvalidCACertificateRef']);
    t.is(outcomesOf(untrusted).outcome('a.example'), '500 no-authority');
  }
});

test('a Gateway requests client certificates per port, and rejects a listener without a valid CA', (t) => {
  const certificate = 'tls: { certificateRefs: [{ name: tls }] }';
  const listeners = `[{ name: a, port: 443, protocol: HTTPS, ${certificate} }, { name: b, port: 8443, protocol: HTTPS, ${certificate} },
                      { name: c, port: 80, protocol: HTTP }]`;
  const asking = (name: string, mode = 'AllowValidOnly') => ({
    validation: { mode, caCertificateRefs: [{ kind: 'ConfigMap', name }] },
  });
  const seenIn = (gateway: GatewayItem) => {
    const { resolvedListeners, gateways } = planOf({ gateways: { 'shop/gw': gateway } });
    const seen = resolvedListeners.map(({ clients, refused, unresolved }) => [
      clients !== undefined,
      refused?.reason,
      unresolved?.reason,
    ]);
    return { seen, isInsecure: gateways.get('shop/gw')!.isInsecure };
  };
  const open = [false, undefined, undefined];
  t.deepEqual(seenIn(aGateway(listeners, { tls: { frontend: { default: asking('ca') } } })), {
    seen: [[true, undefined, undefined], [true, undefined, undefined], open],
    isInsecure: false,
  });
  const perPort = [{ port: 8_443, tls: asking('ca', 'AllowInsecureFallback') }];
  t.deepEqual(seenIn(aGateway(listeners, { tls: { frontend: { default: asking('none'), perPort } } })), {
    seen: [[false, 'NoValidCACertificate', 'InvalidCACertificateRef'], open, open],
    isInsecure: true,
  });
  const { listeners: served } = planOf({
    gateways: { 'shop/gw': aGateway(listeners, { tls: { frontend: { perPort } } }) },
  });
  const inviting = served.filter(
    ({ serves }) => serves.protocol === 'TLS' && serves.names.some(({ invited }) => invited),
  );
  t.deepEqual(
    inviting.map(({ port }) => port),
    [8_443],
  );
});

test('a backend client certificate is used only by the Gateway that references it', (t) => {
  const policy: PolicyItem = {
    ...item,
    targetRefs: [{ kind: 'Service', name: 'web' }],
    validation: { hostname: 'a.example', wellKnownCACertificates: 'System' },
  };
  const listeners = '[{ name: http, port: 80, protocol: HTTP, hostname: NAME }]';
  const tls = { backend: { clientCertificateRef: { name: 'tls' } } };
  const { pools, certificates, gateways } = planOf({
    gateways: {
      'shop/gw': aGateway(listeners.replace('NAME', 'a.example'), { tls }),
      'shop/other': aGateway(listeners.replace('NAME', 'b.example')),
      'shop/wrong': aGateway(listeners.replace('NAME', 'c.example'), {
        tls: { backend: { clientCertificateRef: { name: 'tls', namespace: 'other' } } },
      }),
    },
    routes: { 'shop/r': aRoute(`{ rules: [{ ${toWeb} }] }`, { parentRefs: [{ name: 'gw' }, { name: 'other' }] }) },
    policies: { 'shop/web': policy },
  });
  const [id] = Object.keys(certificates);
  t.deepEqual(
    Object.values(pools).map(({ trust }) => trust?.certificate),
    [undefined, id],
  );
  t.like(gateways.get('shop/wrong')!.backendCertificate, { problem: { reason: 'RefNotPermitted' } });
});
