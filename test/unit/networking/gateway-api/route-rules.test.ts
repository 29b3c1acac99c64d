import test from 'ava';
import type { ProxyRule } from '../../../../networking/proxy/routing-table.js';
import type { RouteKind } from '../../../../schemas/messages/gateway-objects.js';
import { findDefects } from '../../../harness/routing-table-defects.js';
import {
  aRoute,
  conditionsOf,
  outcomesOf,
  plain,
  planOf,
  toNext,
  toWeb,
  type World,
} from '../../../harness/fixtures/gateway-fixtures.js';

const withRules = (rules: string, kind: RouteKind = 'HTTPRoute'): World => ({
  gateways: { 'shop/gw': plain },
  routes: { 'shop/r': aRoute(`{ rules: [${rules}] }`, { kind }) },
});

function compiled(rule: string): ProxyRule {
  const { table } = outcomesOf(withRules(rule));
  const { serves } = table.listeners[0]!;
  return (serves.protocol === 'HTTP' ? serves.hosts : [])[0]!.rules[0]!;
}

const filtersOf = (filter: string) => compiled(`{ filters: [${filter}], ${toWeb} }`).filters;
const messagesOf = (world: World) =>
  planOf(world)
    .parents.get('HTTPRoute/shop/r')![0]!
    .conditions.map(({ message }) => message);
const onAdmin = 'matches: [{ path: { value: /admin } }]';
const login = '{ type: ExtensionRef, extensionRef: { group: traefik.io, kind: Middleware, name: login } }';
const rewrite = (path: string) => `{ type: URLRewrite, urlRewrite: { path: ${path} } }`;
const modify = (headers: string) => `{ type: RequestHeaderModifier, requestHeaderModifier: { ${headers} } }`;

test('the shorter timeout applies, and 0s disables a timeout instead of leaving the default', (t) => {
  const cases = {
    '': undefined,
    'request: 0s': 0,
    'backendRequest: 0ms': 0,
    'request: 0s, backendRequest: 5s': 5_000,
    'request: 10s, backendRequest: 0s': 10_000,
    'request: 10s, backendRequest: 2s': 2_000,
    'request: 1m30s': 90_000,
    'request: 99999h': 0,
  };
  for (const [timeouts, expected] of Object.entries(cases)) {
    const { pools } = planOf(withRules(`{ timeouts: { ${timeouts} }, ${toWeb} }`));
    t.is(Object.values(pools)[0]!.timeouts?.requestMs, expected, timeouts);
  }
  const { pools } = planOf(withRules(`{ ${onAdmin}, timeouts: { request: 0s }, ${toWeb} }, { ${toWeb} }`));
  t.is(Object.keys(pools).length, 2, 'a rule without timeouts keeps the default');
});

test('requests for a rule with a filter that cannot be applied receive an error, not the broader rule', (t) => {
  const onBackend = (filter: string, more = '') =>
    `backendRefs: [{ name: web, port: 8080, filters: [${filter}] }${more}]`;
  const toRoot = rewrite('{ type: ReplaceFullPath, replaceFullPath: / }');
  const ofRule = [
    login,
    '{ type: ExternalAuth, externalAuth: {} }',
    '{ type: RequestMirror, requestMirror: {} }',
    modify('set: [{ name: X-User, value: "a\\nb" }]'),
    modify('remove: ["X User"]'),
    modify('set: [{ name: X-User, value: a }], remove: [x-user]'),
    rewrite('{ type: ReplaceFullPath, replaceFullPath: relative }'),
    rewrite('{ type: ReplaceRegex }'),
    '{ type: RequestRedirect, requestRedirect: { scheme: ftp } }',
    '{ type: RequestRedirect, requestRedirect: { statusCode: 200 } }',
    `${toRoot}, { type: RequestRedirect, requestRedirect: {} }`,
  ].map((filter) => `filters: [${filter}], ${toWeb}`);
  for (const rule of [
    ...ofRule,
    onBackend(login),
    onBackend('{ type: CORS, cors: {} }', ', { name: next, port: 8080 }'),
  ]) {
    const world = withRules(`{ ${onAdmin}, ${rule} }, { ${toWeb} }`);
    const { outcome } = outcomesOf(world);
    t.deepEqual([outcome('a', '/admin/x'), outcome('a', '/')], ['500 invalid-filter', 'shop/web:8080'], rule);
    const [accepted, , partial] = conditionsOf(world);
    t.deepEqual([accepted, partial], ['Accepted=True Accepted', 'PartiallyInvalid=True UnsupportedValue'], rule);
    t.regex(messagesOf(world)[2]!, /^Dropped Rule spec\.rules\[0\]: /);
  }
});

test('a route without a valid rule is not accepted, and another route does not receive its requests', (t) => {
  const closed = withRules(`{ ${onAdmin}, filters: [${login}], ${toWeb} }`);
  const world = { ...closed, routes: { ...closed.routes, 'shop/open': aRoute(`{ rules: [{ ${toWeb} }] }`) } };
  t.is(outcomesOf(world).outcome('a', '/admin'), '500 invalid-filter');
  t.deepEqual(conditionsOf(world), ['Accepted=False UnsupportedValue', 'ResolvedRefs=False InvalidKind']);
  t.is(planOf(world).resolvedListeners[0]!.attachedRoutes, 1);
});

test('the filters of a single backendRef are applied', (t) => {
  const filters = `{ type: CORS, cors: { maxAge: 9 } }, ${rewrite('{ type: ReplaceFullPath, replaceFullPath: /b }')}`;
  t.like(compiled(`{ backendRefs: [{ name: web, port: 8080, filters: [${filters}] }] }`), {
    filters: { cors: { maxAgeSeconds: 9 } },
    action: { targets: [{ filters: { path: { kind: 'full', value: '/b' } } }] },
  });
});

test('empty values in filters follow the specification', (t) => {
  t.deepEqual(filtersOf(rewrite("{ type: ReplaceFullPath, replaceFullPath: '' }")), {
    path: { kind: 'full', value: '/' },
  });
  t.deepEqual(filtersOf(rewrite("{ type: ReplacePrefixMatch, replacePrefixMatch: '' }")), {
    path: { kind: 'prefix', value: '/' },
  });
  t.is(compiled(`{ filters: [{ type: URLRewrite, urlRewrite: {} }], ${toWeb} }`).action.kind, 'forward');
  t.deepEqual(filtersOf('{ type: CORS, cors: { allowMethods: [] } }')?.cors?.methods, ['GET', 'HEAD', 'POST']);
});

test('a rewritten path is percent-encoded, and the first of equivalent header names wins', (t) => {
  t.is(filtersOf(rewrite("{ type: ReplaceFullPath, replaceFullPath: '/a b/é%20' }"))?.path?.value, '/a%20b/%C3%A9%20');
  t.deepEqual(filtersOf(modify('set: [{ name: Foo, value: a }, { name: foo, value: b }]'))?.requestHeaders?.set, [
    { name: 'Foo', value: 'a' },
  ]);
});

test('CORS origins match without their default port, and credentials exclude the wildcard of exposed headers', (t) => {
  const origins = "['https://a.example:443', 'http://*.example:80', 'http://a.example:443']";
  const { cors } = filtersOf(
    `{ type: CORS, cors: { allowOrigins: ${origins}, exposeHeaders: ['*', a], allowCredentials: true } }`,
  )!;
  t.deepEqual(cors?.origins, ['https://a.example', 'http://*.example', 'http://a.example:443']);
  t.deepEqual(cors?.exposed, ['a']);
});

test('names of query parameters are case-sensitive, and names of headers are not', (t) => {
  const both = "[{ name: id, value: '1' }, { name: ID, value: '2' }]";
  const { headers, query } = compiled(`{ matches: [{ headers: ${both}, queryParams: ${both} }], ${toWeb} }`);
  t.deepEqual(
    [headers, query].map((all) => all?.map(({ name }) => name)),
    [['id'], ['id', 'ID']],
  );
});

test('values outside ASCII are matched by their bytes', (t) => {
  const world = withRules(`{ matches: [{ queryParams: [{ name: q, value: 'é.' }] }], ${toWeb} }`);
  const { table, outcome } = outcomesOf(world);
  const asking = (text: string) => outcome('a', '/', { query: { q: Buffer.from(text).toString('latin1') } });
  t.deepEqual(findDefects(table), []);
  t.deepEqual(['é.', 'éx', 'é.x'].map(asking), ['shop/web:8080', '404 no-route', '404 no-route']);
});

test('every alternative of a regular expression must match the whole path', (t) => {
  const { outcome } = outcomesOf(
    withRules(`{ matches: [{ path: { type: RegularExpression, value: '/a|/b c' } }], ${toWeb} }`),
  );
  t.deepEqual(
    ['/a', '/b c', '/admin'].map((path) => outcome('a', path)),
    ['shop/web:8080', 'shop/web:8080', '404 no-route'],
  );
});

test('a match that cannot be applied selects no request and is reported', (t) => {
  for (const match of [
    "path: { type: RegularExpression, value: '/a)|(.*' }",
    'path: { type: Glob, value: /a }',
    "headers: [{ type: RegularExpression, name: a, value: '(' }]",
    'queryParams: [{ type: Prefix, name: a, value: b }]',
  ]) {
    const world = withRules(`{ matches: [{ ${match} }], ${toWeb} }`);
    t.is(outcomesOf(world).outcome('a', '/a', { query: { a: 'b' } }), '404 no-route', match);
    t.is(conditionsOf(world)[0], 'Accepted=False UnsupportedValue', match);
    t.regex(messagesOf(world)[0]!, /^spec\.rules\[0\]\.matches\[0\]: /);
  }
  const lookahead = withRules(`{ matches: [{ path: { type: RegularExpression, value: '/(?!admin).*' } }], ${toWeb} }`);
  t.is(conditionsOf(lookahead)[0], 'Accepted=True Accepted');
});

test('ignored fields of the experimental channel are listed in the status', (t) => {
  const world = withRules(`{ retry: {}, sessionPersistence: {}, ${toWeb} }`);
  t.is(outcomesOf(world).outcome('a'), 'shop/web:8080');
  t.is(messagesOf(world)[0], 'not supported and ignored: spec.rules[0].retry; spec.rules[0].sessionPersistence');
});

test('a gRPC service takes precedence over a method, and an empty service matches any', (t) => {
  const rules = `{ matches: [{ method: { service: '', method: Add } }], ${toNext} }, { matches: [{ method: { service: a.Cart } }], ${toWeb} }`;
  const { outcome } = outcomesOf(withRules(rules, 'GRPCRoute'));
  t.deepEqual(
    ['/a.Cart/Add', '/a.List/Add', '/a.List/AddAll'].map((path) => outcome('a', path)),
    ['shop/web:8080', 'shop/next:8080', '404 no-route'],
  );
});

test('patterns for a gRPC service and method each match their own part of the path', (t) => {
  const method = "{ type: RegularExpression, service: '^Cart|List$', method: 'Add|Get' }";
  const { outcome } = outcomesOf(withRules(`{ matches: [{ method: ${method} }], ${toWeb} }`, 'GRPCRoute'));
  t.deepEqual(
    ['/Cart/Get', '/List/Add', '/Cart/Delete'].map((path) => outcome('a', path)),
    ['shop/web:8080', 'shop/web:8080', '404 no-route'],
  );
});

test('a GRPCRoute with a missing backend answers 503, which clients read as UNAVAILABLE', (t) => {
  t.is(outcomesOf(withRules('{ backendRefs: [{ name: gone, port: 1 }] }', 'GRPCRoute')).outcome('a'), '503 no-backend');
});
