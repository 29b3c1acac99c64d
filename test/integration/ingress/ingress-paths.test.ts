/** Access rules hold for every spelling of a path or host that a common backend treats as the same. */
import { canonicalPath } from '../../../networking/proxy/canonical-path.js';
import { echoOf, proxyTest, serveSite } from '../../harness/cluster/ingress-site.js';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';

const guard = { 'allowlist-source-range': '192.0.2.0/24' };
const request = (target: string, ...headers: string[]) =>
  [`GET ${target} HTTP/1.1`, ...headers, 'Connection: close', '', ''].join('\r\n');
const statusOf = (response: string) => Number(response.slice(9, 12));

proxyTest('no spelling of a protected path is served by the unprotected rule', async (t) => {
  const { raw } = await serveSite(t, {
    ingresses: [
      {},
      { path: '/admin', annotations: guard },
      { path: '/metrics', pathType: 'Exact', annotations: guard },
      { path: '/café au lait', annotations: guard },
      { path: '/wp-login', pathType: 'ImplementationSpecific', annotations: guard },
    ],
  });
  const status = async (target: string) => statusOf(await raw(request(target, 'Host: a.example')));
  const routed = '/admin /%61dmin/page /x/%2e%2e/admin/page /admin%2Fpage //admin /./admin /x/..%2fadmin /wp-login.php';
  for (const path of [
    ...routed.split(' '),
    '/caf%c3%a9%20au%20lait',
    '/caf\xc3\xa9%20au%20lait/x',
    'http://a.example/admin',
  ])
    t.is(await status(path), 403, path);
  const ambiguous = String.raw`/ADMIN/page /admin;x/page /x/..;/admin /;/admin /admin\page /x%5c..%5cadmin /%2561dmin
    /admin/../x /admin//../page /x%2Fy/../admin /admin./page /admin%20/page /metrics/ /metrics%09 /metrics%a0
    //host/admin /admin%3Fx /admin#x /../admin /%zz /admin%00 admin/page *`;
  for (const path of [...ambiguous.split(/\s+/), '/\x7f']) t.is(await status(path), 400, path);
  for (const path of ['/', '/administrator', '/Wiki/Page', '/a;b=c', '/a%2Fb', '/x/../y', '/metrics/x', '/?q=/admin'])
    t.is(await status(path), 200, path);
});

proxyTest('a public path under a protected root gives no access to the protected paths', async (t) => {
  const { status, ask } = await serveSite(t, {
    ingresses: [{ annotations: guard }, { path: '/Public' }, { path: '/health', pathType: 'Exact' }],
  });
  for (const path of ['/Public', '/Public/', '/Public/A;b', '/Public/a%2Fb', '/Public/x.', '/health'])
    t.is(await status(path), 200, path);
  for (const path of ['/Public/..;/x', '/Public/..%5cx', '/x/../Public', '/Public/%252e%252e/x'])
    t.is(await status(path), 400, path);
  t.is(await status('/Public/../x'), 403);
  t.is(await status(`/Public/${'%25'.repeat(3)}${'25'.repeat(4_000)};/./\\//a.`), 400, 'the work is bounded');
  const { headers } = echoOf(await ask('/Public', { headers: { 'x-original-url': '/x', 'x-rewrite-url': '/x' } }));
  t.deepEqual([headers['x-original-url'], headers['x-rewrite-url']], [undefined, undefined]);
});

proxyTest('no spelling of a protected host reaches the catch-all rules', async (t) => {
  const { raw } = await serveSite(t, { ingresses: [{ host: '' }, { annotations: guard }] });
  const status = async (...headers: string[]) => statusOf(await raw(request('/', ...headers)));
  for (const host of ['A.Example', 'a.example.', 'a.example.:80']) t.is(await status(`Host: ${host}`), 403, host);
  for (const host of [
    'a.example:',
    'a.example:x',
    'a.example,b',
    'b@a.example',
    'a.example..',
    'a.example/',
    'a.%65xample',
    '',
  ])
    t.is(await status(`Host: ${host}`), 400, host);
  t.is(await status(), 400);
  t.is(statusOf(await raw(request('http://a.example/', 'Host: b.example'))), 403);
  t.is(await status('Host: b.example', 'X Y: z'), 400);
  t.is(await status('Host: b.example', 'X-Y : z'), 400);
  t.is(await status('Host: [::1]:80'), 200);
  t.is(statusOf(await raw('GET / HTTP/1.0\r\n\r\n')), 200);
});

proxyTest('a protected rule that cannot be served returns 503 for its paths', async (t) => {
  const { status, refused } = await serveSite(t, {
    ingresses: [
      {},
      { path: '/admin/(', pathType: 'ImplementationSpecific', annotations: { ...guard, 'use-regex': 'true' } },
      { path: `/ops/${'x'.repeat(2_000)}\n`, pathType: 'ImplementationSpecific', annotations: guard },
      { path: '/shop', annotations: { 'auth-type': 'digest' } },
      { path: '/shop', to: 'other', annotations: { canary: 'true', 'canary-by-header': 'x-next' } },
    ],
  });
  t.deepEqual(refused, ['Ingress/shop/i01']);
  t.deepEqual(
    [await status('/'), await status('/admin/x'), await status(`/ops/${'x'.repeat(2_000)}`)],
    [200, 503, 503],
  );
  t.is(await status('/shop', { headers: { 'x-next': 'always' } }), 503);
});

proxyTest('the proxy and the compiler agree on the canonical form of a path', async (t) => {
  const { raw } = await serveSite(t, { ingresses: [{ annotations: { 'upstream-vhost': '$uri' } }] });
  const random = new SeededRandom(1);
  const pieces = String.raw`/ / . .. a B %2e %2F %25 %20 %c3%A9 %3f ; + [ \ %7e ~ : @`.split(' ');
  for (let round = 0; round < 200; round++) {
    const path = `/a/b/c/d/${Array.from({ length: 7 }, () => pieces[Math.floor(random.next() * pieces.length)]).join('')}`;
    const body = (await raw(request(path, 'Host: a.example'))).split('\r\n\r\n')[1]!;
    t.is(JSON.parse(body).headers.host, canonicalPath(path), path);
  }
});

proxyTest('the client cannot switch the connection to HTTP/2 behind the proxy', async (t) => {
  const { ask } = await serveSite(t, { ingresses: [{}] });
  const answer = await ask('/', { headers: { connection: 'upgrade', upgrade: 'h2c' } });
  t.deepEqual([answer.status, echoOf(answer).headers['upgrade']], [200, undefined]);
});
