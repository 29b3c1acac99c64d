/** The value forms of the annotations that rewrite and redirect: variables, URLs and queries. */
import { echoOf, proxyTest, serveSite } from '../../harness/cluster/ingress-site.js';

type Case = readonly [path: string, annotations: Record<string, string>, request: string, expected: string];

const rewrite = (target: string) => ({ 'rewrite-target': target });
const moved = (url: string, more = {}) => ({ 'permanent-redirect': url, ...more });

/** Expected: the target that the endpoint receives, or a status and location. `HOST` is the request's host. */
const cases: readonly Case[] = [
  ['/', rewrite('/'), '/a/b?c', '/a/b?c'],
  ['/app', rewrite('/'), '/app/x?c', '/?c'],
  ['/app(/|$)(.*)', rewrite('/$2'), '/%61pp/a%2Fb%20c%0d%0a%3F', '/a%2Fb%20c%0D%0A%3F'],
  ['/app(/.*)', rewrite('$1'), '/app/x', '/x'],
  ['/app/(.*)', rewrite('$1'), '/app/x', '/x'],
  ['/(a)/(b)?', rewrite('/${1}x$2$3'), '/a/', '/ax'],
  ['/app(.*)', rewrite('/public/$1'), '/app../secret', '400'],
  ['/app/(.*)', rewrite('/public/$1'), '/app/..%2Fapp%2Fx', '/public/x'],
  ['/item', rewrite('/show?id=7'), '/item?lang=de', '/show?id=7&lang=de'],
  ['/item', rewrite('/show?id=7'), '/item', '/show?id=7'],
  ['/item/(.*)', rewrite('/show?id=$1?'), '/item/a%26b?lang=de', '/show?id=a%26b'],
  ['/', rewrite('/base$uri'), '/x?y', '/base/x?y'],
  ['/', rewrite('/$namespace/$service_name/café %[src]'), '/', '/shop/web/caf%C3%A9%20%[src]'],
  ['/old/(.*)', rewrite('https://new.example/$1'), '/old/x?y', '302 https://new.example/x?y'],
  ['/', moved('https://new.example$request_uri'), '/a%2F\\1?b', '301 https://new.example/a%2F\\1?b'],
  ['/', moved('$scheme://www.$host$uri$is_args$args'), '/a?b', '301 http://www.HOST/a?b'],
  ['/', moved('$scheme://www.$host$uri$is_args$args'), '/a%0d%0aX:y', '301 http://www.HOST/a%0D%0AX:y'],
  ['/', moved('https://new.example/?from=old'), '/a?b', '301 https://new.example/?from=old'],
  ['/', moved('https://new.example:8443/#/top'), '/a?b', '301 https://new.example:8443/?b#/top'],
  ['/', moved('/new', { 'permanent-redirect-code': '300' }), '/a', '300 http://HOST/new'],
  ['/', moved('/new', { 'relative-redirects': '1' }), '/a', '301 /new'],
  ['/docs/(.*)', moved('https://docs.example/$1', { 'use-regex': 'True' }), '/docs/x', '301 https://docs.example/x'],
  [
    '/',
    { 'temporal-redirect': 'https://new.example', 'temporal-redirect-code': '307' },
    '/',
    '307 https://new.example',
  ],
  ['/', { 'app-root': '/#/login' }, '/', '302 http://HOST/#/login'],
];

proxyTest('rewrites and redirects behave as in nginx', async (t) => {
  const { ask, warnings, refused } = await serveSite(t, {
    ingresses: cases.map(([path, annotations], index) => ({ host: `h${index}.example`, path, annotations })),
  });
  t.deepEqual([...warnings, ...refused], []);
  for (const [index, [, annotations, request, expected]] of cases.entries()) {
    const host = `h${index}.example`;
    const answer = await ask(request, { host });
    const found =
      answer.status === 200 ? echoOf(answer).url : `${answer.status} ${answer.headers.location ?? ''}`.trim();
    t.is(found, expected.replace('HOST', host), JSON.stringify(annotations));
  }
});

proxyTest('upstream-vhost expands variables, and timeouts of 0 and of many years are accepted', async (t) => {
  const timeouts = { 'proxy-read-timeout': '0', 'proxy-send-timeout': '99999999999', 'proxy-connect-timeout': '0' };
  const { ask, refused } = await serveSite(t, {
    ingresses: [
      { annotations: { 'upstream-vhost': '$service_name.$namespace.svc:$service_port', ...timeouts } },
      {
        path: '/(\\w+)/x',
        annotations: { 'upstream-vhost': '$1.$host', 'rewrite-target': '/', 'x-forwarded-prefix': '/p' },
      },
    ],
  });
  t.deepEqual(refused, []);
  t.is(echoOf(await ask()).headers['host'], 'web.shop.svc:http');
  t.like(echoOf(await ask('/blue/x')).headers, { host: 'blue.a.example', 'x-forwarded-prefix': '/p' });
});

proxyTest('a host without paths is redirected, except where another Ingress serves it', async (t) => {
  const spec = { rules: [{ host: 'old.example' }, { host: 'taken.example' }] };
  const { ask, warnings } = await serveSite(t, {
    ingresses: [
      { spec, annotations: moved('https://new.example$request_uri') },
      { host: 'old.example', path: '/kept' },
      { host: 'taken.example', path: '/' },
    ],
  });
  t.like(await ask('/a', { host: 'old.example' }), { status: 301, headers: { location: 'https://new.example/a' } });
  t.like(await ask('/kept', { host: 'old.example' }), { status: 200 });
  t.like(await ask('/a', { host: 'taken.example' }), { status: 200 });
  t.like(await ask('/a', { host: 'other.example' }), { status: 404 });
  t.regex(JSON.stringify(warnings), /taken.example\/ is already served/);
});
