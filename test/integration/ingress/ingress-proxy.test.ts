import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { findUnavailableAddresses } from '../../../node-agent/ingress-proxy/unavailable-addresses.js';
import type {
  ProxyCertificate,
  VirtualHost,
  ProxyRule,
  ServerName,
  RoutingTable,
  WeightedTarget,
} from '../../../networking/proxy/routing-table.js';
import type { BackendPool, BackendTls } from '../../../networking/proxy/backend-pool.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { defaultBackendTable, PODS, scenarios, scenarioTitle } from '../../harness/cluster/ingress-scenarios.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { rsaCertificate, weakCertificate } from '../../harness/fixtures/rsa-certificate.js';
import {
  type ProxyRequest,
  certificateFor,
  IngressProxyFixture,
  type EchoEndpoint,
} from '../../harness/cluster/ingress-proxy-fixture.js';

const found = findServer('haproxy');
if (found.binary === undefined) test.skip(`HAProxy serves a routing table: ${found.why}`, () => {});
else run(found.binary);

const rule = (id: string, path: string, pool: string, more: Partial<ProxyRule> = {}): ProxyRule => ({
  id,
  source: `Ingress/default/${id}`,
  path: { kind: 'prefix', value: path },
  action: { kind: 'forward', targets: [{ weight: 1, pool }] },
  ...more,
});

const host = (name: string, ...rules: ProxyRule[]): VirtualHost => ({
  name,
  rules,
  ...(name.startsWith('*') && { labels: 'one' }),
});

/** The crypt(3) hash of `secret`. */
const ANNS_HASH = '$6$abcdefgh$ltjgWl6579NluT/Vi1nwEvcil.G5Nbc4NiXZaNGStk8PSwGfQv72N2CKPPrVACtLtip/cZ/1GM/O6IND4WQhG.';

interface Parts {
  readonly hosts: readonly VirtualHost[];
  readonly ends: Readonly<Record<string, readonly EchoEndpoint[]>>;
  readonly names?: readonly ServerName[];
  readonly certificates?: RoutingTable['certificates'];
}

const tableOf = ({ hosts, ends, names = [], certificates = {} }: Parts): RoutingTable => ({
  listeners: [
    { id: 'http-80', port: 80, serves: { protocol: 'HTTP', hosts } },
    { id: 'tls-443', port: 443, serves: { protocol: 'TLS', names, hosts, otherNames: 'serve' } },
  ],
  pools: Object.fromEntries(
    Object.entries(ends).map(([id, some]) => [
      id,
      { source: `default/${id}`, protocol: 'http', ends: some.map(({ address, port }) => ({ address, port })) },
    ]),
  ),
  certificates,
});

/** One HAProxy serves all cases, one after another. */
function run(program: string): void {
  let stand: IngressProxyFixture;
  let [a, b]: EchoEndpoint[] = [];
  const answers = async (t: ExecutionContext, cases: readonly (readonly [ProxyRequest, string | number])[]) => {
    for (const [asked, expected] of cases) {
      const { status, headers } = await stand.ask(asked);
      t.is(status === 200 ? headers['x-end'] : status, expected, `${JSON.stringify(asked)} ${JSON.stringify(headers)}`);
    }
  };

  test.before(async () => {
    stand = await IngressProxyFixture.open(program);
    [a, b] = [await stand.end('a'), await stand.end('b')];
  });
  test.after.always(() => stand?.close());

  test.serial('hosts and paths are routed as the table specifies', async (t) => {
    const exact = { path: { kind: 'exact', value: '/foo' } } as const;
    const hosts = [
      host('a.example', rule('r1', '/foo', 'b', exact), rule('r2', '/foo/bar', 'b'), rule('r3', '/', 'a')),
      host('*.wild.example', rule('r4', '/', 'b')),
      host('bare.example', rule('r5', '/only', 'a')),
      host('', rule('r6', '/rest', 'a')),
      host('empty.example', rule('r7', '/', 'none')),
    ];
    t.deepEqual(await stand.serve(tableOf({ hosts, ends: { a: [a!], b: [b!], none: [] } })), {
      applied: 'started',
      refused: [],
    });
    await answers(t, [
      [{ host: 'a.example', path: '/foo' }, 'b'],
      [{ host: 'A.Example:8080', path: '/foo?x=/y' }, 'b'],
      [{ host: 'a.example', path: '/foo/' }, 'a'],
      [{ host: 'a.example', path: '/foo/bar' }, 'b'],
      [{ host: 'a.example', path: '/foo/bar/x' }, 'b'],
      [{ host: 'a.example', path: '/foo/barx' }, 'a'],
      [{ host: 'a.example', path: '/x/../foo' }, 'b'],
      [{ host: 'x.wild.example' }, 'b'],
      [{ host: 'wild.example' }, 404],
      [{ host: 'x.y.wild.example' }, 404],
      [{ host: 'bare.example', path: '/only' }, 'a'],
      [{ host: 'bare.example', path: '/rest' }, 404],
      [{ host: 'other.example', path: '/rest/x' }, 'a'],
      [{ host: 'a.example', path: '/foo', isTls: true }, 'b'],
    ]);
    const { status, headers } = await stand.ask({ host: 'empty.example' });
    t.deepEqual([status, headers['x-troupe-edge']], [503, 'no-endpoints']);
    const seen = JSON.parse((await stand.ask({ host: 'a.example', path: '/x/../foo' })).body);
    t.is(seen.url, '/x/../foo');
  });

  test.serial('forwarding headers sent by a client are replaced', async (t) => {
    const claims = {
      'x-forwarded-for': '10.1.2.3',
      'x-real-ip': '10.1.2.3',
      'x-forwarded-proto': 'https',
      'x-forwarded-host': 'other',
      forwarded: 'for=10.1.2.3',
      x_forwarded_for: '10.1.2.3',
    };
    const { headers } = JSON.parse((await stand.ask({ host: 'a.example', headers: claims })).body);
    t.like(headers, {
      'x-forwarded-for': '127.0.0.1',
      'x-real-ip': '127.0.0.1',
      'x-forwarded-proto': 'http',
      'x-forwarded-host': 'a.example',
      'x-forwarded-port': String(stand.ports.http),
    });
    t.deepEqual([headers.forwarded, headers.x_forwarded_for], [undefined, undefined]);
  });

  test.serial('user input stays data, and values that could inject configuration are omitted', async (t) => {
    const paths = ['/q"\'`$HOME${HOME}', '/;show', '/%[src]%%', '/back\\slash', '/{}', "/'a'"];
    const exact = (value: string, index: number) => rule(`r${index}`, '/', 'b', { path: { kind: 'exact', value } });
    const bad = [
      rule('x1', '/x\na.example/ x2|pool.b', 'b'),
      rule('x2', '/x y', 'b'),
      rule('x3', '/x\r\n', 'b'),
      rule('x 4', '/', 'b'),
    ];
    const hosts = [
      host('a.example', ...bad, ...paths.map(exact), rule('r', '/', 'a')),
      host('x.example\na.example', rule('y', '/', 'b')),
      host('#.example', rule('z', '/', 'b')),
    ];
    const { refused } = await stand.serve(tableOf({ hosts, ends: { a: [a!], b: [b!] } }));
    t.is(refused.length, 2 * (bad.length + 2));
    await answers(t, [
      ...paths.map((path) => [{ host: 'a.example', path: path.replaceAll('%', '%25') }, 'b'] as const),
      [{ host: 'a.example', path: '/#x' }, 400],
      [{ host: 'a.example' }, 'a'],
      [{ host: 'a.example', path: '/x' }, 'a'],
    ]);
    // The same again, applied through HAProxy's runtime API.
    const more = [...hosts, host('c.example', rule('r9', '/;x', 'b'))];
    t.is((await stand.serve(tableOf({ hosts: more, ends: { a: [a!], b: [b!] } }))).applied, 'told');
    await answers(t, [
      ...paths.map((path) => [{ host: 'a.example', path: path.replaceAll('%', '%25') }, 'b'] as const),
      [{ host: 'c.example', path: '/;x' }, 'b'],
    ]);
    t.is((await stand.serve(tableOf({ hosts, ends: { a: [a!], b: [b!] } }))).applied, 'told');
    await answers(t, [
      [{ host: 'a.example' }, 'a'],
      [{ host: 'c.example', path: '/;x' }, 404],
    ]);
  });

  test.serial('a new Service and a traffic split between two need no reload', async (t) => {
    const [c, d] = [await stand.end('c'), await stand.end('d')];
    const hostOf = (...targets: WeightedTarget[]) =>
      host('a.example', rule('r1', '/', 'c', { action: { kind: 'forward', targets } }), rule('r2', '/d', 'd'));
    const [toC, toD] = [
      { weight: 1, pool: 'c' },
      { weight: 1, pool: 'd' },
    ];
    const split = host('split.example', rule('s', '/', 'c', { action: { kind: 'forward', targets: [toC, toD] } }));
    await stand.serve(tableOf({ hosts: [split, hostOf(toC)], ends: { c: [c], d: [d] } }));
    const others = Object.fromEntries(Array.from({ length: 10 }, (_, i) => [`more${i}`, [d]]));
    const hosts = [split, hostOf(toC), ...Object.keys(others).map((id) => host(`${id}.example`, rule(id, '/', id)))];
    t.is((await stand.serve(tableOf({ hosts, ends: { c: [c], d: [d], ...others } }))).applied, 'told');
    await answers(t, [
      [{ host: 'a.example' }, 'c'],
      [{ host: 'more3.example' }, 'd'],
    ]);
    const shared = [split, hostOf({ ...toC, weight: 0 }, toD)];
    t.is((await stand.serve(tableOf({ hosts: shared, ends: { c: [c], d: [d] } }))).applied, 'told');
    await answers(t, [[{ host: 'a.example' }, 'd']]);
  });

  test.serial('a client gets the certificate for the name it requests, even one that was just added', async (t) => {
    const hosts = ['a.example', 'b.example', 'x.wild.example'].map((name) => host(name, rule(name, '/', 'a')));
    const certificates: Record<string, RoutingTable['certificates'][string]> = {
      c1: certificateFor('a.example'),
      c2: certificateFor('*.wild.example'),
    };
    const names: ServerName[] = [
      { name: 'a.example', mode: 'http', certificates: ['c1'] },
      { name: '*.wild.example', labels: 'one', mode: 'http', certificates: ['c2'] },
    ];
    const seen = async (name: string) => (await stand.ask({ host: name, isTls: true })).certificate;
    await stand.serve(tableOf({ hosts, ends: { a: [a!] }, names, certificates }));
    t.deepEqual(
      [await seen('a.example'), await seen('x.wild.example'), await seen('b.example')],
      ['a.example', '*.wild.example', '*.localhost'],
    );
    const more = {
      names: [
        { name: 'a.example', mode: 'http', certificates: ['c3'] } as const,
        names[1]!,
        { name: 'b.example', mode: 'http', certificates: ['c4'] } as const,
      ],
      certificates: { c2: certificates['c2']!, c3: certificateFor('new.a.example'), c4: certificateFor('b.example') },
    };
    t.is((await stand.serve(tableOf({ hosts, ends: { a: [a!] }, ...more }))).applied, 'told');
    t.deepEqual(
      [await seen('a.example'), await seen('x.wild.example'), await seen('b.example')],
      ['new.a.example', '*.wild.example', 'b.example'],
    );
  });

  test.serial("a host's own certificate is preferred to one for more names, regardless of key type", async (t) => {
    const hosts = ['rsa.example', 'rsa.localhost', 'x.example'].map((name) => host(name, rule(name, '/', 'a')));
    const names: ServerName[] = [
      { name: '*.example', labels: 'one', mode: 'http', certificates: ['wide'] },
      { name: 'rsa.example', mode: 'http', certificates: ['rsa'] },
      { name: 'rsa.localhost', mode: 'http', certificates: ['rsa'] },
      { name: 'x.example', mode: 'http', certificates: ['wide'] },
    ];
    const certificates = { wide: certificateFor('*.example'), rsa: rsaCertificate };
    await stand.serve(tableOf({ hosts, ends: { a: [a!] }, names, certificates }));
    const seen = async (name: string) => (await stand.ask({ host: name, isTls: true })).certificate;
    t.deepEqual(
      [await seen('rsa.example'), await seen('rsa.localhost'), await seen('x.example'), await seen('other.localhost')],
      ['rsa.example', 'rsa.example', '*.example', '*.localhost'],
    );
  });

  test.serial('a certificate that HAProxy rejects is omitted, and the others can be added and removed', async (t) => {
    const hosts = ['weak.example', 'b.example'].map((name) => host(name, rule(name, '/', 'a')));
    const weak: ServerName = { name: 'weak.example', mode: 'http', certificates: ['weak'] };
    const seen = async (name: string) => (await stand.ask({ host: name, isTls: true })).certificate;
    for (const name of ['one.example', 'two.example']) {
      const names: ServerName[] = [weak, { name: 'b.example', mode: 'http', certificates: [name] }];
      const certificates = { weak: weakCertificate, [name]: certificateFor(name) };
      const { refused, applied } = await stand.serve(tableOf({ hosts, ends: { a: [a!] }, names, certificates }));
      t.deepEqual(refused, ['certificate of weak.example']);
      if (name === 'two.example') t.is(applied, 'told', 'the rejected certificate is not retried on every change');
      t.deepEqual([await seen('b.example'), await seen('weak.example')], [name, '*.localhost']);
    }
  });

  test.serial('no request fails and no WebSocket closes while pods, rules and the configuration change', async (t) => {
    const agent = new http.Agent({ keepAlive: true, maxSockets: 4 });
    const upgraded = await openWebSocket(stand, a!);
    let isOver = false;
    const counts: Record<string, number> = {};
    const client = async () => {
      while (!isOver) {
        const { status, headers } = await stand.ask({ host: 'a.example', path: '/x', agent });
        const kind = `${status} ${String(headers['x-end'])}`;
        counts[kind] = (counts[kind] ?? 0) + 1;
      }
    };
    const clients = Promise.all([client(), client(), client(), client()]);
    const ways = new Set<string>();
    for (let round = 0; round < 12; round++) {
      const ends = { a: [[a!], [a!, b!], [b!]][round % 3]! };
      const hosts = [host('a.example', rule('r1', '/', 'a')), host(`h${round}.example`, rule('r2', '/', 'a'))];
      // A fixed response from the ingress proxy needs a new backend, and therefore a reload.
      const more =
        round % 4 === 3
          ? [{ ...host('new.example'), otherwise: { kind: 'answer', status: 500, reason: `r${round}` } as const }]
          : [];
      ways.add((await stand.serve(tableOf({ hosts: [...hosts, ...more], ends }))).applied);
    }
    isOver = true;
    await clients;
    agent.destroy();
    t.deepEqual(Object.keys(counts).sort(), ['200 a', '200 b']);
    t.deepEqual([...ways].sort(), ['reloaded', 'told']);
    t.is(await upgraded.echo('still here'), 'still here');
    upgraded.end();
  });

  test.serial('rules can match on more than the path, and modify the forwarded request', async (t) => {
    const value = 'a "b" ; # %[src] \\ $HOME {x}';
    const token = { name: 'x-token', kind: 'exact', value } as const;
    const filters = {
      requestHeaders: { set: [{ name: 'x-set', value }], remove: ['x-old'] },
      responseHeaders: { add: [{ name: 'x-answer', value }] },
      host: 'inner.example',
      path: { kind: 'prefix', value: '/v2' },
    } as const;
    const regex = { path: { kind: 'regex', value: '/r/(\\w+)/x' } } as const;
    const redirect = {
      kind: 'redirect',
      status: 302,
      host: 'new.example',
      path: { kind: 'full', value: '/%new' },
    } as const;
    const rules = [
      rule('r1', '/', 'b', { headers: [token] }),
      rule('r2', '/', 'b', { method: 'DELETE', query: [{ name: 'force', kind: 'regex', value: '^(1|yes)$' }] }),
      rule('r3', '/api', 'a', { filters }),
      rule('r4', '/', 'a', { ...regex, filters: { path: { kind: 'regex', value: '/to/$1' } } }),
      rule('r5', '/old', 'a', { action: redirect }),
      rule('r6', '/closed', 'a', { filters: { allowedSources: ['10.0.0.0/8', '::1/128'] } }),
      rule('r7', '/safe', 'a', { toHttps: { status: 308, port: 443 } }),
      rule('r8', '/', 'a'),
    ];
    const others = host('', rule('r9', '/', 'b', { headers: [token] }), rule('r10', '/', 'a'));
    const { refused } = await stand.serve(
      tableOf({ hosts: [host('a.example', ...rules), others], ends: { a: [a!], b: [b!] } }),
    );
    t.deepEqual(refused, []);
    await answers(t, [
      [{ host: 'a.example', headers: { 'x-token': value } }, 'b'],
      [{ host: 'other.example', headers: { 'x-token': value } }, 'b'],
      [{ host: 'other.example' }, 'a'],
      [{ host: 'a.example', headers: { 'x-token': 'a' } }, 'a'],
      [{ host: 'a.example', method: 'DELETE', path: '/x?force=yes' }, 'b'],
      [{ host: 'a.example', method: 'DELETE', path: '/x?force=no' }, 'a'],
      [{ host: 'a.example', path: '/closed' }, 403],
      [{ host: 'a.example', path: '/safe', isTls: true }, 'a'],
    ]);
    const changed = await stand.ask({ host: 'a.example', path: '/api/x?y=1', headers: { 'x-old': '1' } });
    t.is(changed.headers['x-answer'], value);
    const { url, headers } = JSON.parse(changed.body);
    t.deepEqual(
      [url, headers.host, headers['x-set'], headers['x-old']],
      ['/v2/x?y=1', 'inner.example', value, undefined],
    );
    t.is(JSON.parse((await stand.ask({ host: 'a.example', path: '/r/one/x/more' })).body).url, '/to/one');
    const locationOf = async (path: string) => (await stand.ask({ host: 'A.example', path })).headers.location;
    t.is(await locationOf('/old/x?y=1'), `http://new.example:${stand.ports.http}/%new?y=1`);
    t.is(await locationOf('/safe/x?y=1'), `https://a.example:${stand.ports.https}/safe/x?y=1`);
  });

  test.serial('access, rate limits and origins are checked before a request reaches a pod', async (t) => {
    const users = { realm: 'the "shop"', users: [{ name: 'ann', hash: ANNS_HASH }] };
    const cors = {
      origins: ['https://*.shop.example', 'http://one.example'],
      methods: ['GET', 'PUT'],
      headers: ['*'],
      allowsCredentials: true,
      maxAgeSeconds: 60,
    } as const;
    const rules = [
      rule('r1', '/users', 'a', { filters: { users } }),
      rule('r2', '/rate', 'a', { filters: { rate: { requestsMax: 1, perSeconds: 60, burst: 2, status: 429 } } }),
      rule('r3', '/body', 'a', { filters: { bodyBytesMax: 10 } }),
      rule('r4', '/cors', 'a', { filters: { cors, users } }),
    ];
    const { refused } = await stand.serve(tableOf({ hosts: [host('a.example', ...rules)], ends: { a: [a!] } }));
    t.deepEqual(refused, []);
    const authorization = `Basic ${Buffer.from('ann:secret').toString('base64')}`;
    const wrong = `Basic ${Buffer.from('ann:other').toString('base64')}`;
    await answers(t, [
      [{ host: 'a.example', path: '/users' }, 401],
      [{ host: 'a.example', path: '/users', headers: { authorization: wrong } }, 401],
      [{ host: 'a.example', path: '/users', headers: { authorization } }, 'a'],
      [{ host: 'a.example', path: '/rate' }, 'a'],
      [{ host: 'a.example', path: '/rate' }, 'a'],
      [{ host: 'a.example', path: '/rate' }, 'a'],
      [{ host: 'a.example', path: '/rate' }, 429],
      [{ host: 'a.example', path: '/body', method: 'POST', headers: { 'content-length': '0' } }, 'a'],
      [{ host: 'a.example', path: '/body', method: 'POST', body: 'x'.repeat(11) }, 413],
    ]);
    const preflight = (origin: string) =>
      stand.ask({
        host: 'a.example',
        path: '/cors',
        method: 'OPTIONS',
        headers: { origin, 'access-control-request-method': 'PUT', 'access-control-request-headers': 'x-a, x-b' },
      });
    const allowed = await preflight('https://www.shop.example');
    t.is(allowed.status, 204);
    t.like(allowed.headers, {
      'access-control-allow-origin': 'https://www.shop.example',
      'access-control-allow-methods': 'GET, PUT',
      'access-control-allow-headers': 'x-a, x-b',
      'access-control-allow-credentials': 'true',
      'access-control-max-age': '60',
    });
    t.is((await preflight('https://shop.example.other')).headers['access-control-allow-origin'], undefined);
    const headers = { origin: 'http://one.example', authorization };
    const answered = await stand.ask({ host: 'a.example', path: '/cors', headers });
    t.deepEqual([answered.status, answered.headers['access-control-allow-origin']], [200, 'http://one.example']);
  });

  test.serial(
    'traffic is split by weight, a cookie keeps a client on its pod, and endpoints can use TLS',
    async (t) => {
      const forward = (...targets: WeightedTarget[]) => ({ action: { kind: 'forward', targets } }) as const;
      const none = { weight: 0, pool: 'b' };
      const rules = [
        rule('r1', '/split', 'a', forward({ weight: 1, pool: 'a' }, { weight: 1, pool: 'b' }, none)),
        rule('r2', '/none', 'a', forward(none)),
        rule('r3', '/kept', 'kept'),
        rule('r4', '/tls', 'tls'),
        rule('r5', '/missing', 'a', forward({ weight: 1, answer: { status: 503, reason: 'no-service' } })),
      ];
      const secured = await stand.end('secured', true);
      const table = tableOf({
        hosts: [host('a.example', ...rules)],
        ends: { a: [a!], b: [b!], kept: [a!, b!], tls: [secured] },
      });
      const { kept, tls } = table.pools;
      const affinity = { cookie: 'route', path: '/kept', sameSite: 'Lax', maxAgeSeconds: 60 } as const;
      const pools = { ...table.pools, kept: { ...kept!, affinity }, tls: { ...tls!, protocol: 'https' as const } };
      t.deepEqual((await stand.serve({ ...table, pools })).refused, []);
      await answers(t, [
        [{ host: 'a.example', path: '/none' }, 500],
        [{ host: 'a.example', path: '/tls' }, 'secured'],
      ]);
      t.is((await stand.ask({ host: 'a.example', path: '/missing' })).headers['x-troupe-edge'], 'no-service');
      const seen = new Set<unknown>();
      for (let tries = 0; tries < 200 && seen.size < 2; tries++)
        seen.add((await stand.ask({ host: 'a.example', path: '/split' })).headers['x-end']);
      t.is(seen.size, 2);
      const first = await stand.ask({ host: 'a.example', path: '/kept' });
      const cookie = first.headers['set-cookie']![0]!;
      t.regex(cookie, /^route=[^;]+; .*SameSite=Lax/);
      for (let again = 0; again < 4; again++) {
        const { headers } = await stand.ask({
          host: 'a.example',
          path: '/kept',
          headers: { cookie: cookie.split(';')[0]! },
        });
        t.is(headers['x-end'], first.headers['x-end']);
      }
    },
  );

  test.serial(
    'TLS is passed through to pods that have the certificate, next to hosts whose TLS is terminated',
    async (t) => {
      const secured = await stand.end('secured', true);
      const table = tableOf({
        hosts: [host('a.example', rule('r1', '/', 'a'))],
        ends: { a: [a!], tls: [secured] },
        names: [
          { name: 'a.example', mode: 'http', certificates: ['c1'] },
          { name: '*.pod.example', labels: 'one', mode: 'passthrough', targets: [{ weight: 1, pool: 'tls' }] },
        ],
        certificates: { c1: certificateFor('a.example') },
      });
      const pools = { ...table.pools, tls: { ...table.pools['tls']!, protocol: 'tcp' as const } };
      for (let round = 0; round < 2; round++) {
        t.deepEqual((await stand.serve({ ...table, pools })).refused, []);
        const [passed, own] = [
          await stand.ask({ host: 'x.pod.example', isTls: true }),
          await stand.ask({ host: 'a.example', isTls: true }),
        ];
        t.deepEqual([passed.headers['x-end'], passed.certificate], ['secured', '*.localhost']);
        t.deepEqual([own.headers['x-end'], own.certificate], ['a', 'a.example']);
        t.is(JSON.parse(own.body).headers['x-forwarded-for'], '127.0.0.1');
        // Switch to a table without passthrough. The next round switches back.
        await stand.serve(
          tableOf({
            hosts: table.listeners.flatMap(({ serves }) => ('hosts' in serves ? serves.hosts : [])).slice(0, 1),
            ends: { a: [a!] },
          }),
        );
        t.is((await stand.ask({ host: 'a.example', isTls: true })).headers['x-end'], 'a');
      }
    },
  );

  test.serial('on a passthrough-only port, other names are rejected and connections are split by weight', async (t) => {
    const [one, two] = [await stand.end('one', true), await stand.end('two', true)];
    const targets = [
      { weight: 3, pool: 'one' },
      { weight: 1, pool: 'two' },
      { weight: 0, pool: 'none' },
    ];
    const table = tableOf({ hosts: [], ends: { one: [one], two: [two] } });
    const pools = Object.fromEntries(
      Object.entries(table.pools).map(([id, pool]) => [id, { ...pool, protocol: 'tcp' as const }]),
    );
    const serves = {
      protocol: 'TLS',
      names: [{ name: '*.example', labels: 'any', mode: 'passthrough', targets }],
      hosts: [],
      otherNames: 'refuse',
    } as const;
    t.deepEqual(
      (await stand.serve({ ...table, pools, listeners: [{ id: 'tls-443', port: 443, serves }] })).refused,
      [],
    );
    const seen = new Set<unknown>();
    for (let tries = 0; tries < 200 && seen.size < 2; tries++)
      seen.add((await stand.ask({ host: 'a.b.example', isTls: true })).headers['x-end']);
    t.is(seen.size, 2);
    await t.throwsAsync(stand.ask({ host: 'other.test', isTls: true }));
  });

  test.serial(
    'where a client certificate is required, only a valid one is admitted, under any server name',
    async (t) => {
      const [known, stranger] = [certificateFor('known'), certificateFor('stranger')];
      const hosts = ['open.example', 'closed.example'].map((name) => host(name, rule(name, '/', 'a')));
      const scope = 'closed.example';
      const names: ServerName[] = [
        { name: 'open.example', mode: 'http', certificates: ['c1'] },
        { name: scope, mode: 'http', certificates: ['c1'], scope, clients: known.chain },
      ];
      const table = tableOf({
        hosts: [hosts[0]!, { ...hosts[1]!, scope }],
        ends: { a: [a!] },
        names,
        certificates: { c1: certificateFor('*.example') },
      });
      t.deepEqual((await stand.serve(table)).refused, []);
      const ask = (name: string, own?: ProxyCertificate, servername = name) =>
        stand.ask({
          host: name,
          isTls: true,
          agent: new https.Agent({ servername, ...(own && { cert: own.chain, key: own.key }) }),
        });
      t.is((await ask('open.example')).status, 200);
      t.is((await ask(scope, known)).status, 200);
      await t.throwsAsync(ask(scope));
      await t.throwsAsync(ask(scope, stranger));
      t.is((await ask(scope, undefined, 'open.example')).status, 421);
      t.is((await ask(scope, undefined, 'other.test')).status, 421);
    },
  );

  test.serial('an SNI name several labels below a wildcard cannot bypass its client certificate check', async (t) => {
    const [known, scope] = [certificateFor('known'), '*.closed.example'];
    const name = 'shop.closed.example';
    const table = tableOf({
      hosts: [{ ...host(name, rule(name, '/', 'a')), scope }],
      ends: { a: [a!] },
      names: [{ name: scope, labels: 'any', mode: 'http', certificates: ['c1'], scope, clients: known.chain }],
      certificates: { c1: certificateFor(scope) },
    });
    t.deepEqual((await stand.serve(table)).refused, []);
    const ask = (agent: https.AgentOptions) => stand.ask({ host: name, isTls: true, agent: new https.Agent(agent) });
    t.is((await ask({ servername: name, cert: known.chain, key: known.key })).status, 200);
    await t.throwsAsync(ask({ servername: name }));
    t.is((await ask({ servername: `far.${name}` })).status, 421);
  });

  test.serial(
    'where a client certificate is optional any is admitted, but not to a host that requires one',
    async (t) => {
      const [known, stranger] = [certificateFor('known'), certificateFor('stranger')];
      const certificates = { c1: certificateFor('*.example') };
      const [open, closed] = ['open.example', 'closed.example'] as const;
      const serve = async (...names: ServerName[]) => {
        const hosts = names.map(({ name }) => ({ ...host(name, rule(name, '/', 'a')), scope: name }));
        t.deepEqual((await stand.serve(tableOf({ hosts, ends: { a: [a!] }, names, certificates }))).refused, []);
      };
      /** Returns the status, and whether the server requested a client certificate. */
      const ask = async (name: string, own?: ProxyCertificate) => {
        const agent = new https.Agent({ servername: name, ...(own && { cert: own.chain, key: own.key }) });
        let wasRequested = false;
        const create = agent.createConnection.bind(agent);
        agent.createConnection = (...args) =>
          create(...args)!.on('secureConnect', function (this: TLSSocket) {
            // A client learns the server's signature algorithms only from a certificate request.
            wasRequested = this.getSharedSigalgs().length > 0;
          });
        const { status } = await stand.ask({ host: name, isTls: true, agent });
        return [status, wasRequested];
      };
      const named = (name: string) => ({ name, mode: 'http', certificates: ['c1'], scope: name }) as const;
      await serve({ ...named(open), invited: known.chain });
      for (const own of [known, stranger, undefined]) t.deepEqual(await ask(open, own), [200, true]);
      await serve({ ...named(open), invited: known.chain }, { ...named(closed), clients: known.chain });
      for (const own of [known, stranger, undefined]) t.deepEqual(await ask(open, own), [200, false]);
      t.deepEqual(await ask(closed, known), [200, true]);
      await t.throwsAsync(ask(closed, stranger));
      await t.throwsAsync(ask(closed));
    },
  );

  test.serial("backend certificates are verified, and pods see the proxy's client certificate", async (t) => {
    const [pod, own] = [certificateFor('pod.example'), certificateFor('edge')];
    const server = https.createServer({ cert: pod.chain, key: pod.key, requestCert: true, rejectUnauthorized: false });
    server.on('request', (request, response) =>
      response.end(String((request.socket as TLSSocket).getPeerCertificate().subject?.CN)),
    );
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.teardown(() => {
      server.close();
      server.closeAllConnections();
    });
    const ends = [{ address: '127.0.0.1', port: (server.address() as AddressInfo).port }];
    const trusts: Readonly<Record<string, BackendTls>> = {
      good: { name: 'pod.example', authorities: pod.chain, certificate: 'own' },
      named: { name: 'pod.example', authorities: pod.chain, names: [{ kind: 'host', value: 'pod.example' }] },
      misnamed: { name: 'pod.example', authorities: pod.chain, names: [{ kind: 'uri', value: 'spiffe://pod' }] },
      other: { name: 'other.example', authorities: pod.chain },
      strange: { name: 'pod.example', authorities: own.chain },
    };
    const ids = Object.keys(trusts);
    const pools = Object.fromEntries(
      ids.map((id) => [id, { source: id, protocol: 'https' as const, ends, trust: trusts[id]! }]),
    );
    const hosts = [host('a.example', ...ids.map((id) => rule(id, `/${id}`, id)))];
    t.deepEqual((await stand.serve({ ...tableOf({ hosts, ends: {}, certificates: { own } }), pools })).refused, []);
    const answersOf = async (id: string) => {
      const { status, body } = await stand.ask({ host: 'a.example', path: `/${id}` });
      return status === 200 ? body : status;
    };
    t.deepEqual(await Promise.all(ids.map(answersOf)), ['edge', 'undefined', 502, 503, 503]);
  });

  test.serial("HAProxy passes the scenarios of Kubernetes' ingress-controller-conformance", async (t) => {
    const pods = await Promise.all(Array.from({ length: PODS }, (_, i) => stand.end(`pod ${i}`)));
    const endpointsByName = new Map<string, EchoEndpoint>();
    for (const [table, cases] of Map.groupBy(scenarios, (one) => one.table)) {
      const pools: Record<string, BackendPool> = {};
      for (const [id, pool] of Object.entries(table.pools)) {
        const { source } = pool;
        if (!endpointsByName.has(source)) endpointsByName.set(source, await stand.end(source));
        const ends = table === defaultBackendTable ? pods : [endpointsByName.get(source)!];
        pools[id] = { ...pool, ends: ends.map(({ address, port }) => ({ address, port })) };
      }
      t.deepEqual((await stand.serve({ ...table, pools })).refused, []);
      for (const scenario of cases) {
        const { port, host: name = '', path = '/', method = 'GET' } = scenario.request;
        const { status, headers, certificate } = await stand.ask({ host: name, path, method, isTls: port === 443 });
        const outcome = status === 200 ? String(headers['x-end']) : String(status);
        const expected =
          table === defaultBackendTable ? /^pod \d$/ : new RegExp(`^${scenario.outcome.replace(/ .*/, '')}$`);
        t.regex(outcome, expected, scenarioTitle(scenario));
        if (port === 443) t.is(certificate, name);
      }
      if (table !== defaultBackendTable) continue;
      const seen = new Set<unknown>();
      for (let i = 0; i < 2 * PODS; i++) seen.add((await stand.ask({ host: 'a.example' })).headers['x-end']);
      t.is(seen.size, PODS);
    }
  });

  test.serial('a new agent adopts the running proxy and changes nothing', async (t) => {
    const table = tableOf({ hosts: [host('a.example', rule('r1', '/', 'a'))], ends: { a: [a!] } });
    await stand.serve(table);
    const other = IngressProxyFixture.driverIn(stand.folder, program);
    t.is((await stand.serve(table, other)).applied, 'unchanged');
    other.stop();
  });

  test.serial('a port in use is reported with its owner, and a free one is not', async (t) => {
    const [taken, ...rest] = await findUnavailableAddresses([`127.0.0.1:${a!.port}`, `127.0.0.1:${await freePort()}`]);
    t.deepEqual([taken?.place, rest.length], [`127.0.0.1:${a!.port}`, 0]);
    t.true(taken?.why.endsWith(`(process ${process.pid})`), taken?.why);
    const [ours] = await findUnavailableAddresses([`127.0.0.1:${stand.ports.http}`]);
    t.regex(ours?.why ?? '', /^the port is in use by another cluster's ingress proxy \(process \d+\)/);
  });

  test.serial('invalid rules are omitted, and the others are served', async (t) => {
    const broken = ['/(', '/['].map((value, i) => rule(`r${i + 4}`, '/', 'b', { path: { kind: 'regex', value } }));
    const rules = [
      ...broken,
      rule('r3', '/', 'b', { path: { kind: 'regex', value: '/[0-9]+/' } }),
      rule('r1', '/', 'a'),
    ];
    const { refused } = await stand.serve(
      tableOf({ hosts: [host('a.example', ...rules)], ends: { a: [a!], b: [b!] } }),
    );
    t.deepEqual(refused, ['Ingress/default/r4', 'Ingress/default/r5']);
    const table = tableOf({ hosts: [host('a.example', ...rules)], ends: { a: [a!, b!], b: [b!] } });
    t.is((await stand.serve(table)).applied, 'told', 'endpoints change without a reload');
    await stand.serve(tableOf({ hosts: [host('a.example', ...rules)], ends: { a: [a!], b: [b!] } }));
    await answers(t, [
      [{ host: 'a.example' }, 'a'],
      [{ host: 'a.example', path: '/12/x' }, 'b'],
    ]);
  });
}

/** Opens an upgraded connection that echoes what is sent through it. */
async function openWebSocket(stand: IngressProxyFixture, end: EchoEndpoint) {
  await stand.serve(tableOf({ hosts: [host('a.example', rule('r1', '/', 'a'))], ends: { a: [end] } }));
  const headers = {
    host: 'a.example',
    connection: 'upgrade',
    upgrade: 'websocket',
    'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    'sec-websocket-version': '13',
  };
  const request = http.request({ host: '127.0.0.1', port: stand.ports.http, headers }).end();
  const socket = await new Promise<import('node:stream').Duplex>((resolve, reject) => {
    request.on('upgrade', (_, upgraded) => resolve(upgraded)).on('error', reject);
    request.on('response', ({ statusCode }) => reject(new Error(`no upgrade: ${statusCode}`)));
  });
  return {
    echo: (text: string) =>
      new Promise<string>((resolve, reject) => {
        socket
          .once('data', (bytes: Buffer) => resolve(bytes.toString()))
          .once('close', () => reject(new Error('it was closed')));
        socket.write(text);
      }),
    end: () => socket.destroy(),
  };
}
