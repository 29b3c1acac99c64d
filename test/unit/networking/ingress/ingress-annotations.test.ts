import test from 'ava';
import type { ProxyRule } from '../../../../networking/proxy/routing-table.js';
import { findDefects } from '../../../harness/routing-table-defects.js';
import {
  anIngress,
  aService,
  routingTableOf,
  type IngressObjects,
  outcomeOf,
  planOf,
} from '../../../harness/fixtures/ingress-fixtures.js';

const services = { 'shop/web': aService(), 'shop/next': aService() };
const base64 = (text: string) => Buffer.from(text).toString('base64');

function ingress(annotations: Readonly<Record<string, string>>, { path = '/', to = 'web', more = '' } = {}) {
  const named = Object.entries(annotations).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]);
  const backend = `{ service: { name: ${to}, port: { name: http } } }`;
  const rule = `{ host: a.example, http: { paths: [{ path: '${path}', pathType: ImplementationSpecific, backend: ${backend} }] } }`;
  return anIngress(`{ ingressClassName: troupe, rules: [${rule}]${more} }`, { annotations: Object.fromEntries(named) });
}

const worldOf = (annotations: Readonly<Record<string, string>>, more = {}): IngressObjects => ({
  ingresses: { 'shop/a': ingress(annotations, more) },
  services,
  secrets: { 'shop/users': { auth: base64('ann:$2y$05$abcdefghijklmnopqrstuv\nbob:$apr1$x$y\n') } },
});

/** The rules of the host `a.example`. */
function rulesOf(world: IngressObjects): readonly ProxyRule[] {
  const table = routingTableOf(world);
  const { serves } = table.listeners[0]!;
  return serves.protocol === 'HTTP' ? serves.hosts.find(({ name }) => name === 'a.example')!.rules : [];
}

const filtersOf = (annotations: Readonly<Record<string, string>>) => rulesOf(worldOf(annotations))[0]?.filters;
const poolOf = (annotations: Readonly<Record<string, string>>) =>
  Object.values(routingTableOf(worldOf(annotations)).pools)[0]!;
const reasonsOf = (world: IngressObjects) => planOf(world).notes.map(({ message }) => message);

test('source range, rate limit, body size and basic auth annotations become filters', (t) => {
  t.deepEqual(filtersOf({ 'whitelist-source-range': '10.0.0.0/8, 192.0.2.1' }), {
    allowedSources: ['10.0.0.0/8', '192.0.2.1/32'],
  });
  t.is(filtersOf({ 'whitelist-source-range': '0.0.0.0/0,::/0' }), undefined);
  t.deepEqual(filtersOf({ 'limit-rps': '10' }), {
    rate: { requestsMax: 10, perSeconds: 1, burst: 50, zone: 'shop.a' },
  });
  t.deepEqual(filtersOf({ 'proxy-body-size': '8m' }), { bodyBytesMax: 8_388_608 });
  t.is(filtersOf({ 'proxy-body-size': '0' }), undefined);
  t.deepEqual(filtersOf({ 'auth-type': 'basic', 'auth-secret': 'users', 'auth-realm': 'Ann\nonly' }), {
    users: { realm: 'Ann?only', users: [{ name: 'ann', hash: '$2y$05$abcdefghijklmnopqrstuv' }] },
  });
});

test('an unsupported or invalid access annotation fails closed with 503 and an event', (t) => {
  const all: readonly Readonly<Record<string, string>>[] = [
    { 'auth-url': 'auth.example' },
    { 'auth-url': 'http://web:8080/', 'auth-proxy-set-headers': 'shop/headers' },
    { 'auth-url': 'http://web:8080/', 'auth-snippet': 'rewrite ^ /other;' },
    { 'whitelist-source-range': '' },
    { 'whitelist-source-ranges': '10.0.0.0/8' },
    { 'enable-modsecurity': 'true' },
    { 'auth-tls-verify-client': 'on' },
    { 'configuration-snippet': 'allow 10.0.0.0/8;\ndeny all;' },
    { 'server-snippet': 'location /admin { return 403; }' },
    { 'ssl-passthrough': 'true', 'allowlist-source-range': '10.0.0.0/8' },
    { 'whitelist-source-range': 'everybody' },
    { 'auth-type': 'digest', 'auth-secret': 'users' },
    { 'auth-type': 'basic', 'auth-secret': 'other/users' },
    { 'auth-type': 'basic' },
  ];
  for (const annotations of all) {
    const world = worldOf(annotations);
    t.is(outcomeOf(routingTableOf(world), { host: 'a.example' }), '503 closed', JSON.stringify(annotations));
    t.regex(reasonsOf(world).join(), /(?:so all|so the) paths of .+ return 503/);
  }
});

test('a disabled or default access check neither blocks requests nor warns', (t) => {
  const all: readonly Readonly<Record<string, string>>[] = [
    { 'enable-modsecurity': 'false', 'enable-owasp-core-rules': 'False', 'enable-global-auth': '0' },
    { 'auth-tls-verify-client': 'off', 'auth-tls-secret': 'shop/ca' },
    { satisfy: 'all', 'auth-url': '', 'proxy-buffering': 'off', 'server-snippet': '' },
  ];
  for (const annotations of all) {
    t.is(outcomeOf(routingTableOf(worldOf(annotations)), { host: 'a.example' }), 'shop/web:8080');
    t.deepEqual(reasonsOf(worldOf(annotations)), []);
  }
  const snippet = '# deny all;\nmore_set_headers "X-Frame-Options: deny; deny all";';
  t.is(
    outcomeOf(routingTableOf(worldOf({ 'configuration-snippet': snippet })), { host: 'a.example' }),
    'shop/web:8080',
  );
});

test('access annotations of other controllers fail closed, and their other annotations warn', (t) => {
  const outcome = (line: string) => {
    const [name = '', value = 'x'] = line.split('=');
    const rules = `[{ http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { name: http } } } }] } }]`;
    const item = anIngress(`{ ingressClassName: troupe, rules: ${rules} }`, { annotations: { [name]: value } });
    const world = { ingresses: { 'shop/a': item }, services };
    return [outcomeOf(routingTableOf(world), {}), ...reasonsOf(world).map((text) => text.includes(' return 503'))];
  };
  const closing = `traefik.ingress.kubernetes.io/router.middlewares traefik.ingress.kubernetes.io/router.tls.options
    traefik.ingress.kubernetes.io/router.entrypoints=internal traefik.frontend.auth.basic ingress.kubernetes.io/auth-type
    ingress.kubernetes.io/whitelist-source-range haproxy.org/allow-list haproxy.org/deny-list haproxy.org/client-ca
    haproxy-ingress.github.io/oauth haproxy.router.openshift.io/ip_whitelist konghq.com/plugins nginx.org/basic-auth-secret
    nginx.com/jwt-key alb.ingress.kubernetes.io/inbound-cidrs alb.ingress.kubernetes.io/scheme=internal
    k8s.apisix.apache.org/allowlist-source-range ingress.pomerium.io/allowed_domains zalando.org/skipper-filter`;
  for (const line of closing.split(/\s+/)) t.deepEqual(outcome(line), ['503 closed', true], line);
  const warning = `traefik.ingress.kubernetes.io/router.entrypoints=websecure traefik.ingress.kubernetes.io/router.tls=true
    konghq.com/strip-path=true haproxy.org/timeout-server alb.ingress.kubernetes.io/ssl-policy konghq.com/plugins=`;
  for (const line of warning.split(/\s+/)) t.deepEqual(outcome(line), ['shop/web:8080', false], line);
  for (const line of [
    'cert-manager.io/issuer',
    'acme.cert-manager.io/http01-ingress-class',
    'meta.helm.sh/release-name',
  ])
    t.deepEqual(outcome(line), ['shop/web:8080'], line);
});

test('an annotation without the one that it depends on is reported', (t) => {
  t.deepEqual(reasonsOf(worldOf({ 'auth-secret': 'users', 'canary-weight': '10', 'upstream-vhost': '$proxy_host' })), [
    'annotation nginx.ingress.kubernetes.io/auth-secret has no effect without auth-type',
    'annotation nginx.ingress.kubernetes.io/upstream-vhost uses the variable $proxy_host, which is not supported',
    'annotation nginx.ingress.kubernetes.io/canary-weight has no effect without canary',
  ]);
});

test("cert-manager's solver path needs no login", (t) => {
  const login = { 'auth-type': 'basic', 'auth-secret': 'users' };
  t.is(rulesOf(worldOf(login, { path: '/.well-known/acme-challenge/token' }))[0]?.filters, undefined);
  t.truthy(rulesOf(worldOf(login, { path: '/.well-known/acme-challenge/../../x' }))[0]?.filters?.users);
});

test('an unsupported or invalid annotation is reported by name', (t) => {
  t.deepEqual(reasonsOf(worldOf({ 'server-snippet': 'return 200;', 'proxy-read-timeout': 'long', affinity: 'ip' })), [
    'annotation nginx.ingress.kubernetes.io/proxy-read-timeout must be a whole number, such as "60"',
    'annotation nginx.ingress.kubernetes.io/affinity must be cookie',
    'annotation nginx.ingress.kubernetes.io/server-snippet is not supported',
  ]);
});

test('annotations set the backend protocol, timeouts and session affinity', (t) => {
  t.is(poolOf({ 'backend-protocol': 'GRPC' }).protocol, 'h2c');
  t.deepEqual(poolOf({ 'proxy-read-timeout': '3600', 'proxy-connect-timeout': '5s' }).timeouts, {
    connectMs: 5_000,
    readMs: 3_600_000,
  });
  t.deepEqual(poolOf({ affinity: 'cookie', 'session-cookie-samesite': 'lax' }).affinity, {
    cookie: 'INGRESSCOOKIE',
    sameSite: 'Lax',
  });
});

test('rewrite-target turns the path into a regular expression, for that Ingress only', (t) => {
  const world = worldOf({ 'rewrite-target': '/$2' }, { path: '/app(/|$)(.*)' });
  const [rule] = rulesOf({ ...world, ingresses: { ...world.ingresses, 'shop/b': ingress({}, { path: '/plain' }) } });
  t.deepEqual(rule?.path, { kind: 'regex', value: '/app(/|$)(.*)', ignoresCase: true });
  t.deepEqual(rule?.filters, { path: { kind: 'regex', value: '/${2}' } });
  const table = routingTableOf({
    ...world,
    ingresses: { ...world.ingresses, 'shop/b': ingress({}, { path: '/plain' }) },
  });
  t.is(outcomeOf(table, { host: 'a.example', path: '/APP/x' }), 'shop/web:8080');
  t.is(outcomeOf(table, { host: 'a.example', path: '/PLAIN' }), '404 no-route');
});

test('permanent-redirect, app-root, from-to-www-redirect and force-ssl-redirect return redirects', (t) => {
  const [rule] = rulesOf(worldOf({ 'permanent-redirect': 'https://b.example:8443/x' }));
  t.deepEqual(rule?.action, {
    kind: 'redirect',
    location: 'https://b.example:8443/x',
    keepsQuery: true,
    status: 301,
  });
  const table = routingTableOf(
    worldOf({ 'app-root': '/ui', 'from-to-www-redirect': 'true', 'force-ssl-redirect': 'true' }),
  );
  t.is(outcomeOf(table, { host: 'a.example', port: 443 }), '302 undefined');
  t.is(outcomeOf(table, { host: 'a.example', port: 443, path: '/ui' }), 'shop/web:8080');
  t.is(outcomeOf(table, { host: 'www.a.example', port: 443 }), '308 undefined');
  t.is(outcomeOf(table, { host: 'a.example' }), '308 https');
});

test('a canary gets requests with its header or cookie, and its weighted share of the rest', (t) => {
  const canary = { canary: 'true', 'canary-by-header': 'x-next', 'canary-by-cookie': 'next', 'canary-weight': '20' };
  const ingresses = { 'shop/a': ingress({}), 'shop/b': ingress(canary, { to: 'next' }) };
  const table = routingTableOf({ ingresses, services });
  t.deepEqual(findDefects(table), []);
  const outcome = (more: object) => outcomeOf(table, { host: 'a.example', ...more });
  t.is(outcome({ headers: { 'x-next': 'always' } }), 'shop/next:8080');
  t.is(outcome({ headers: { 'x-next': 'never' }, cookies: { next: 'always' } }), 'shop/web:8080');
  t.is(outcome({ cookies: { next: 'always' } }), 'shop/next:8080');
  const { action } = rulesOf({ ingresses, services }).at(-1)!;
  t.deepEqual(action.kind === 'forward' && action.targets.map(({ weight }) => weight), [80, 20]);
});

test('ssl-passthrough forwards TLS to the endpoints', (t) => {
  const { serves } = routingTableOf(worldOf({ 'ssl-passthrough': 'true' })).listeners[1]!;
  t.deepEqual(serves.protocol === 'TLS' && serves.names.map(({ name, mode }) => `${name} ${mode}`), [
    'a.example passthrough',
  ]);
});

test("ssl-passthrough does not bypass another Ingress's access rules", (t) => {
  const guarded = ingress({ 'allowlist-source-range': '10.0.0.0/8' }, { path: '/admin' });
  const world = { ingresses: { 'shop/a': ingress({ 'ssl-passthrough': 'true' }), 'shop/b': guarded }, services };
  const { serves } = routingTableOf(world).listeners[1]!;
  t.deepEqual(serves.protocol === 'TLS' && serves.names, []);
  t.regex(reasonsOf(world).join(), /ssl-passthrough is not applied to a\.example/);
});

test('an annotation value cannot inject a line break into the configuration', (t) => {
  const evil = 'x\nbind :81';
  for (const name of ['upstream-vhost', 'app-root', 'rewrite-target', 'session-cookie-name', 'cors-allow-origin']) {
    const annotations = { [name]: `/${evil}`, affinity: 'cookie', 'enable-cors': 'true' };
    t.deepEqual(findDefects(routingTableOf(worldOf(annotations))), [], name);
  }
});

test('a password hash that would stall the proxy admits nobody, and is reported', (t) => {
  const worldWith = (hashes: readonly string[]): IngressObjects => ({
    ...worldOf({ 'auth-type': 'basic', 'auth-secret': 'users' }),
    secrets: { 'shop/users': { auth: base64(hashes.map((hash, i) => `user${i}:${hash}`).join('\n')) } },
  });
  const cheap = ['$2y$12$x', '$6$salt$x', '$5$rounds=200000$salt$x', '$y$j9T$salt$x'];
  const costly = ['$2b$31$x', '$6$rounds=999999999$salt$x', '$y$jFT$salt$x', '$y$j9T/zz$salt$x'];
  const mixed = worldWith([...cheap, ...costly]);
  t.deepEqual(
    rulesOf(mixed)[0]!.filters!.users!.users.map(({ hash }) => hash),
    cheap,
  );
  t.regex(reasonsOf(mixed).join(), /4 of the password hashes .* cannot log in/);
  t.regex(reasonsOf(worldWith(costly)).join(), /too long to verify .* return 503/);
});

test('a namespace whose paths multiply a large Secret loses its further paths, and no other does', (t) => {
  const login = { 'auth-type': 'basic', 'auth-secret': 'users' };
  const many = Array.from({ length: 50 }, (_, i) => [`shop/a${i}`, ingress(login, { path: `/${i}` })]);
  const world: IngressObjects = {
    ingresses: { ...Object.fromEntries(many), 'zoo/a': ingress({}) },
    services: { ...services, 'zoo/web': aService() },
    secrets: { 'shop/users': { auth: base64(`ann:{PLAIN}${'x'.repeat(1_000_000)}`) } },
  };
  const { forward = [], answer = [] } = Object.groupBy(rulesOf(world), ({ action }) => action.kind);
  t.deepEqual([forward.length, answer.length], [10, 41]);
  t.is(forward.at(-1)!.source, 'Ingress/zoo/a');
  t.regex(reasonsOf(world).join(), /exceed 8 MiB, so further paths return 503/);
});
