/** The Ingresses that both proxies serve. Each has one path and its own backend, which identifies the rule. */

export interface Site {
  /** Also the name of its Service. */
  readonly name: string;
  /** Empty for an Ingress without a host. */
  readonly host: string;
  readonly path: string;
  readonly pathType: 'Exact' | 'Prefix' | 'ImplementationSpecific';
  /** Without the prefix `nginx.ingress.kubernetes.io/`. */
  readonly annotations: Readonly<Record<string, string>>;
  /** Paths from which requests are generated. */
  readonly examples: readonly string[];
}

/** The password is `secret`, hashed by `openssl passwd -apr1`. */
export const HTPASSWD = 'ann:$apr1$troupe$cRbkR2Prx1s04W5gyCqew.\n';
export const CREDENTIALS = Buffer.from('ann:secret').toString('base64');

const othersOnly = { 'allowlist-source-range': '192.0.2.0/24' };
const notLoopback = { 'denylist-source-range': '127.0.0.0/8' };
const password = { 'auth-type': 'basic', 'auth-secret': 'users', 'auth-realm': 'staff' };
const regex = { 'use-regex': 'true' };

type Rule = Omit<Site, 'name' | 'host'>;

const prefix = (path: string, annotations = {}): Rule => {
  const base = path.replace(/\/$/, '');
  return { path, pathType: 'Prefix', annotations, examples: [base || '/', `${base}/`, `${base}/page`, `${base}/a/b`] };
};
const exact = (path: string, annotations = {}): Rule => ({ path, pathType: 'Exact', annotations, examples: [path] });
const specific = (path: string, annotations: Site['annotations'], ...examples: string[]): Rule => ({
  path,
  pathType: 'ImplementationSpecific',
  annotations,
  examples,
});

const hosts: Readonly<Record<string, Readonly<Record<string, Rule>>>> = {
  '': { fallback: prefix('/') },
  'allow.test': {
    'allow-open': prefix('/'),
    'allow-admin': prefix('/admin', othersOnly),
    'allow-public': prefix('/admin/public'),
    'allow-metrics': exact('/metrics', notLoopback),
    'allow-internal': prefix('/api/v1/Internal', othersOnly),
    'allow-office': prefix('/office', { 'allowlist-source-range': '10.0.0.0/8, 127.0.0.1' }),
    'allow-debug': specific('/debug', othersOnly, '/debug', '/debug/vars', '/debugger'),
  },
  'login.test': {
    'login-open': prefix('/'),
    'login-admin': prefix('/admin', password),
    'login-file': exact('/report.txt', password),
    'login-directory': prefix('/staff/', password),
  },
  'closed.test': {
    'closed-all': prefix('/', othersOnly),
    'closed-health': exact('/health'),
    'closed-static': prefix('/static'),
  },
  '*.wild.test': { 'wild-all': prefix('/', password) },
  'open.wild.test': { 'wild-open': prefix('/') },
  'paths.test': {
    'paths-exact': exact('/exact'),
    'paths-prefix': prefix('/prefix'),
    'paths-deep': prefix('/prefix/deep'),
    'paths-same': exact('/prefix/deep'),
    'paths-slash': prefix('/slash/'),
    'paths-specific': specific('/plain', {}, '/plain', '/plain/page', '/plainer'),
  },
  'regex.test': {
    'regex-open': specific('/', regex, '/', '/v1/page'),
    'regex-admin': specific('/v[0-9]+/admin', { ...regex, ...othersOnly }, '/v1/admin', '/v22/admin/page'),
    'regex-file': specific('/files/.*\\.key$', { ...regex, ...password }, '/files/a.key', '/files/a/b.key'),
  },
  'mixed.test': {
    'mixed-open': prefix('/'),
    'mixed-regex': specific('/shop/[a-z]+', regex, '/shop/cart'),
    'mixed-admin': prefix('/admin', othersOnly),
    'mixed-exact': exact('/shop/administration', password),
  },
  'rewrite.test': {
    'rewrite-app': specific('/app(/|$)(.*)', { 'rewrite-target': '/$2' }, '/app', '/app/', '/app/a/b'),
    'rewrite-admin': specific('/app/admin(/|$)(.*)', { 'rewrite-target': '/admin/$2', ...othersOnly }, '/app/admin/a'),
    'rewrite-query': specific('/item/([0-9]+)', { 'rewrite-target': '/show?id=$1' }, '/item/7', '/item/7/more'),
    'rewrite-search': specific('/find/(.*)', { 'rewrite-target': '/search?q=$1' }, '/find/word'),
    'rewrite-fixed': prefix('/fixed', { 'rewrite-target': '/' }),
  },
  'redirect.test': {
    'redirect-root': prefix('/', { 'app-root': '/ui' }),
    'redirect-permanent': prefix('/old', { 'permanent-redirect': 'https://new.test/x' }),
    'redirect-uri': prefix('/keep', { 'permanent-redirect': 'https://new.test$request_uri' }),
    'redirect-temporary': prefix('/away', { 'temporal-redirect': 'https://new.test/y?from=away' }),
    'redirect-tls': prefix('/secure', { 'force-ssl-redirect': 'true' }),
  },
  'body.test': {
    'body-small': prefix('/', { 'proxy-body-size': '1k' }),
    'body-large': prefix('/large', { 'proxy-body-size': '64k' }),
    'body-any': prefix('/any', { 'proxy-body-size': '0' }),
    'body-vhost': prefix('/vhost', { 'upstream-vhost': 'inner.test' }),
  },
};

export const SITES: readonly Site[] = Object.entries(hosts).flatMap(([host, rules]) =>
  Object.entries(rules).map(([name, rule]) => ({ name, host, ...rule })),
);

export const hasPassword = ({ annotations }: Site): boolean => 'auth-secret' in annotations;

/** Whether its source ranges exclude the test's client, which connects from 127.0.0.1. */
export const excludesClient = ({ annotations }: Site): boolean =>
  'denylist-source-range' in annotations ||
  annotations['allowlist-source-range'] === othersOnly['allowlist-source-range'];

export const hasAccessRule = ({ annotations }: Site): boolean =>
  Object.keys(annotations).some((name) => name === 'auth-secret' || name.endsWith('-source-range'));

export const usesRegex = ({ annotations }: Site): boolean =>
  'use-regex' in annotations || 'rewrite-target' in annotations;
