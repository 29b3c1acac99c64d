/** Tests which Ingresses and Gateway API objects a site receives, and that no access rule is lost on the way. */
import test from 'ava';
import { filings } from '../../../../actors/node-links/feeds/sites/filings.js';
import { computeSiteContent } from '../../../../actors/node-links/feeds/sites/site-content.js';
import { groups, SiteTables, TableQuery } from '../../../../actors/node-links/feeds/sites/site-tables.js';
import { TableReader } from '../../../../actors/node-links/feeds/sites/tracked-table.js';
import { planIngresses } from '../../../../networking/ingress/ingress-plan.js';
import { backendPolicyFeed, gatewayFeed, grantFeed, routeFeeds } from '../../../../schemas/messages/gateway-feeds.js';
import type { GatewayItem, RouteRule } from '../../../../schemas/messages/gateway-objects.js';
import { type IngressItem, ingressFeed } from '../../../../schemas/messages/ingress-feeds.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import { type ServiceItem, serviceFeed } from '../../../../schemas/messages/service-feeds.js';

const AGE = { created: '2026-01-01T00:00:00Z', generation: 1 };
const SERVICE: ServiceItem = { type: 'ClusterIP', clusterIPs: [], ports: [{ name: '', protocol: 'TCP', port: 80 }] };
const ALLOW_LIST = { 'whitelist-source-range': '10.0.0.0/8' };
const httpRoutes = routeFeeds[0]!;

/** The site's only Service is `a/web`. */
function cluster() {
  const tables = new SiteTables();
  const counts = { invalidations: 0 };
  const reader = new TableReader(() => counts.invalidations++);
  const add = <Item>(feed: NodeFeed<Item>, key: string, item: Item) => {
    const more = filings.find((filing) => filing.feed === feed)?.groupsOf(item, key) ?? [];
    const all = [groups.key(key), groups.namespace(key.split('/')[0]!), ...more];
    tables.of(feed).set(key, new Map(all.map((group) => [group, item])));
  };
  const content = () => computeSiteContent(new TableQuery(tables, reader), 'a', ['a/web']);
  const items = <Item>(feed: NodeFeed<Item>) => content().feeds.get(feed.name) as ReadonlyMap<string, Item>;
  const ingress = (key: string, url: string, name: string, annotations?: Record<string, string>) => {
    const [host, path] = [url.slice(0, url.indexOf('/')), url.slice(url.indexOf('/'))];
    const paths = [{ path, pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
    const tls = [{ hosts: [host], secretName: `${key.split('/')[1]}-tls` }];
    const item = { ...AGE, className: 'troupe', rules: [{ host, http: { paths } }], tls, annotations };
    add(ingressFeed, key, item as IngressItem);
  };
  const route = (key: string, sectionName: string, hostname: string, rules: RouteRule[]) => {
    const parentRefs = [{ name: 'main', namespace: 'infra', sectionName }];
    add(httpRoutes, key, { ...AGE, kind: 'HTTPRoute', parentRefs, hostnames: [hostname], rules });
  };
  /** Returns the first path of each rule that the site's proxy has for the host, and the kind of its action. */
  const served = (host: string) => {
    const sources = { classes: new Set(['troupe']), secrets: new Map(), ports: { http: 80, https: 443 } };
    const { listeners } = planIngresses({ ...sources, ingresses: items(ingressFeed), services: items(serviceFeed) });
    const { serves } = listeners[0]!;
    const rules = 'hosts' in serves ? serves.hosts.find(({ name }) => name === host)?.rules : [];
    return rules?.map(
      ({ source, action }) => `${source} ${JSON.stringify(action).includes('"pool"') ? 'web' : 'closed'}`,
    );
  };
  add(serviceFeed, 'a/web', SERVICE);
  return { add, content, items, ingress, route, served, counts };
}

test("another Ingress's access rule for the site's host arrives closed, without its Secrets", (t) => {
  const { ingress, served, content, items } = cluster();
  ingress('a/shop', 'shop.example/', 'web');
  ingress('b/admin', 'shop.example/admin', 'admin', { 'auth-type': 'basic', 'auth-secret': 'users' });
  ingress('b/open', 'shop.example/open', 'other');
  ingress('b/elsewhere', 'other.example/', 'other', ALLOW_LIST);
  t.deepEqual([...items(ingressFeed).keys()], ['a/shop', 'b/admin']);
  t.deepEqual([...new Set(served('shop.example'))], ['Ingress/b/admin closed', 'Ingress/a/shop web']);
  t.deepEqual([...content().secrets], ['a/shop-tls']);
  t.notRegex(JSON.stringify(items(ingressFeed).get('b/admin')), /users|admin-tls/);
});

test('a client certificate that another Ingress requires for the whole host closes it', (t) => {
  const { ingress, served } = cluster();
  ingress('a/shop', 'shop.example/', 'web', ALLOW_LIST);
  ingress('b/mutual', 'shop.example/', 'other', { 'auth-tls-secret': 'b/ca' });
  t.deepEqual([...new Set(served('shop.example'))], ['Ingress/a/shop closed']);
});

test("a guarded host stays guarded under the site's wildcard", (t) => {
  const { ingress, served } = cluster();
  ingress('a/shop', '*.example/', 'web');
  ingress('b/admin', 'admin.example/', 'admin', ALLOW_LIST);
  t.deepEqual([...new Set(served('admin.example'))], ['Ingress/b/admin closed']);
});

test("other sites' copies of the same guarded Ingress are left out", (t) => {
  const { ingress, items } = cluster();
  for (const site of ['a', 'b', 'c']) {
    ingress(`${site}/shop`, 'shop.local/', 'web');
    ingress(`${site}/admin`, 'shop.local/admin', 'web', ALLOW_LIST);
  }
  t.deepEqual([...items(ingressFeed).keys()], ['a/shop', 'a/admin']);
});

test('the Service in auth-url is sent, so that its name is not resolved outside the cluster', (t) => {
  const { add, ingress, items } = cluster();
  add(serviceFeed, 'dev/login', SERVICE);
  ingress('a/shop', 'shop.example/', 'web', { 'auth-url': 'http://login.dev/check' });
  t.deepEqual([...items(serviceFeed).keys()], ['a/web', 'dev/login']);
});

test("a change of another site's Ingress does not invalidate the site's view", (t) => {
  const { ingress, content, counts } = cluster();
  ingress('a/shop', 'a.example/', 'web');
  content();
  ingress('b/shop', 'b.example/', 'web', ALLOW_LIST);
  t.is(counts.invalidations, 0);
  ingress('a/shop', 'a.example/new', 'web');
  t.not(counts.invalidations, 0);
});

test("a Gateway arrives with the listeners, certificates, redirects and guards of the site's routes", (t) => {
  const { add, route, items, content } = cluster();
  const allowedRoutes = { namespaces: { from: 'All' } };
  const listeners = ['a', 'b'].map((name) => {
    const tls = { certificateRefs: [{ name, namespace: 'certificates' }] };
    return { name, hostname: `${name}.example`, port: 443, protocol: 'HTTPS', allowedRoutes, tls };
  });
  const plain = { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes };
  const gateway: GatewayItem = { ...AGE, className: 'c', listeners: [plain, ...listeners], addresses: ['192.0.2.1'] };
  add(gatewayFeed, 'infra/main', gateway);
  add(gatewayFeed, 'infra/other', gateway);
  const from = ['infra', 'b'].map((namespace) => ({ group: 'gateway.networking.k8s.io', kind: 'Gateway', namespace }));
  add(grantFeed, 'certificates/grant', { from, to: [{ group: '', kind: 'Secret' }] });
  const validation = { hostname: 'web', caCertificateRefs: [{ name: 'ca' }] };
  for (const site of ['a', 'b']) {
    route(`${site}/web`, site, `${site}.example`, [{ backendRefs: [{ name: 'web', port: 80 }] }]);
    add(backendPolicyFeed, `${site}/tls`, { ...AGE, targetRefs: [{ kind: 'Service', name: 'web' }], validation });
  }
  route('infra/redirect', 'http', '*.example', [{ filters: [{ type: 'RequestRedirect' }] }]);
  const guard = { matches: [{ path: { value: '/admin' } }], filters: [{ type: 'ExtensionRef' }] };
  const backendRefs = [{ name: 'admin', port: 80 }];
  route('infra/admin', 'a', 'a.example', [{ ...guard, backendRefs }, { backendRefs }]);
  route('infra/admin-b', 'b', 'b.example', [{ ...guard, backendRefs }]);
  t.deepEqual([...items(httpRoutes).keys()], ['a/web', 'infra/redirect', 'infra/admin']);
  t.is(items(httpRoutes).get('infra/admin')!.rules.length, 1);
  t.deepEqual([...items(gatewayFeed)], [['infra/main', { ...AGE, className: 'c', listeners: [plain, listeners[0]] }]]);
  t.deepEqual(items(grantFeed).get('certificates/grant')!.from, [from[0]]);
  t.deepEqual([...items(backendPolicyFeed).keys()], ['a/tls']);
  t.deepEqual([[...content().secrets], [...content().caBundles]], [['certificates/a'], ['a/ca']]);
});
