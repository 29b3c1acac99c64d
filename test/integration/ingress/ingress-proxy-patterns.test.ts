/** Users' regular expressions share a budget for each request, on a real HAProxy. */
import { echoOf, proxyTest, serveSite, type SiteIngress } from '../../harness/cluster/ingress-site.js';

const regex = (path: string, annotations = {}, host = 'a.example'): SiteIngress => ({
  host,
  path,
  pathType: 'ImplementationSpecific',
  annotations: { 'use-regex': 'true', ...annotations },
});
const many = (pathOf: (index: number) => string) => Array.from({ length: 200 }, (_, i) => regex(pathOf(i)));
const run = (length: number) => 'a'.repeat(length);
const GUARD = { 'whitelist-source-range': '192.0.2.0/24' };

proxyTest('costly patterns fail only the request, also if each is affordable alone', async (t) => {
  const alone = regex('/(a|a|x1)+$', {}, 'b.example');
  const { ask, status } = await serveSite(t, { ingresses: [...many((i) => `/(a|a|x${i})+$`), alone] });
  t.like(await ask(`/${run(60)}-`), { status: 503, headers: { 'x-troupe-edge': 'costly-pattern' } });
  t.is(await status(`/${run(12)}-`), 503);
  t.is(await status(`/${run(12)}-`, { host: 'b.example' }), 404);
  t.is(await status('/aax7'), 200);
});

proxyTest('work that PCRE does not count is bounded too', async (t) => {
  const paths = [
    '/.*.*.*+x',
    '/.*(?:(?!.*x)a)*+y',
    `/(?<n>a*)${'(?=\\1)'.repeat(40)}[xy]`,
    `/.*?[${'\\p{Greek}'.repeat(50)}\\pL]*+x`,
    '/.*?\\X*+x',
    `/${'(?=a)?'.repeat(12)}[xy]`,
    `/.*${'(a|a)'.repeat(12)}[xy]`,
    `/${'()'.repeat(400)}(a|a)+x`,
  ];
  const { status, refused } = await serveSite(t, {
    ingresses: paths.map((path, i) => regex(path, {}, `h${i}.example`)),
  });
  t.deepEqual(refused, []);
  // PCRE may see the mismatch at once.
  for (const [i, path] of paths.entries())
    t.true([404, 503].includes(await status(`/${run(30_000)}`, { host: `h${i}.example` })), path);
});

proxyTest('a guarded pattern that does not finish never leaves its request to an open path', async (t) => {
  const { status } = await serveSite(t, { ingresses: [regex('/x/(?:(a|a)+$|a+-)', GUARD), regex('/.*'), {}] });
  t.is(await status('/x/aa-'), 403);
  t.is(await status(`/x/${run(60)}-`), 503);
  t.is(await status(`/x;y/${run(60)}-`), 400);
  t.is(await status('/open'), 200);
});

proxyTest('a pattern without a bound is refused, and closes its paths if they are guarded', async (t) => {
  const { refused, status } = await serveSite(t, {
    ingresses: [regex('/x)|((a|a)+$'), regex(`/own${'(a|a)'.repeat(50)}$`, GUARD), {}],
  });
  t.regex(refused.join(), /shop\/i01.*shop\/i00/);
  t.is(await status('/own'), 503);
  t.is(await status(`/${run(60)}-`), 200);
});

proxyTest('header patterns have the same budget, and ordinary ones search long values', async (t) => {
  const canary = (host: string, pattern: string): SiteIngress[] => [
    { host },
    {
      host,
      to: 'none',
      annotations: { canary: 'true', 'canary-by-header': 'x-v', 'canary-by-header-pattern': pattern },
    },
  ];
  const { ask } = await serveSite(t, {
    ingresses: [...canary('a.example', '(a|a)+$'), ...canary('b.example', '.*beta=1.*')],
  });
  const reasonOf = async (host: string, value: string) =>
    (await ask('/', { host, headers: { 'x-v': value } })).headers['x-troupe-edge'];
  t.is(await reasonOf('a.example', `${run(60)}-`), 'costly-pattern');
  t.is(await reasonOf('b.example', ''), undefined);
  t.is(await reasonOf('b.example', run(12_000)), undefined);
  t.is(await reasonOf('b.example', `${run(12_000)}beta=1;`), 'no-service');
});

proxyTest('hundreds of ordinary patterns route and rewrite long paths', async (t) => {
  const rewrite = regex('/(?!no)(v)?(b)/(.*)', { 'rewrite-target': '/$3/$1$2' });
  const ingresses = [...many((i) => `/(some)-service-${i}(/|$)(.*)`), rewrite, regex('/.*\\.(css|js)$')];
  const { ask, status } = await serveSite(t, { ingresses });
  t.is(echoOf(await ask(`/b/${run(8_000)}`)).url, `/${run(8_000)}/b`);
  t.is(await status(`/${run(8_000)}.js`), 200);
  t.is(await status(`/${run(4_000)}`), 404);
});
