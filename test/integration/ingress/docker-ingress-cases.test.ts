/**
 * Bugs that users of ingress controllers have reported, each tested on real containers with kubectl and an HTTP client.
 */
import { connect } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { makeCertificate } from '../../../gateway/access/certificate.js';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { type Answer, type ProxyRequest, requestProxy } from '../../harness/cluster/ingress-proxy-fixture.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { removeTroupe, TroupeProcess } from '../../harness/cluster/troupe-process.js';

const found = findServer('haproxy');
const why = (await findSkipReason({ runtime: 'docker' })) ?? (found.binary === undefined ? found.why : undefined);
// One test at a time, because the echo server's listen queue is too short for many simultaneous connections.
const check = (title: string, body: (t: ExecutionContext) => Promise<void>) =>
  why ? test.skip(`${title} (skipped: ${why})`, body) : test.serial(title, body);

/** `npm run check -- ingress-cases` waits longer than the proxy's default timeout of 60 seconds. */
const SLOW_SECONDS = Number(process.env['TROUPE_SLOW_RESPONSE_SECONDS'] ?? 3);
const HOUR_MS = 3_600_000;
/** The password is `secret`. */
const USERS = 'ann:$apr1$troupe$cRbkR2Prx1s04W5gyCqew.';

/** Responds with the head of the request, after `wait=N` seconds and with a cookie of `cookie=N` bytes. */
const ECHO = String.raw`
head=$(while read -r line; do case $line in ?) break ;; esac; echo "$line"; done | tr -d '\r')
[ -n "$head" ] || exit
number() { echo "$head" | sed -n "1s/.*$1=\([0-9]*\).*/\1/p"; }
case $head in *chunked*) grep -q -m 1 '^0.$' || exit ;; esac
sleep "0$(number wait)"
printf 'HTTP/1.1 200 OK\r\nConnection: close\r\nSet-Cookie: s=%0*d\r\n\r\n%s\n' "$(($(number cookie) + 1))" 0 "$head"
`;
/** Port 8081 is a file server, which decodes and normalizes paths. */
const SERVERS =
  'mkdir -p /site/admin; echo public > /site/index.html; echo private > /site/admin/page; httpd -p 8081 -h /site; exec nc -ll -p 8080 -e sh -c "$0"';

const app = aPod('app', {
  image: TEST_IMAGE,
  command: ['sh', '-c', SERVERS, ECHO.replaceAll('$(', '$$$(')],
  container: { readinessProbe: { tcpSocket: { port: 8_080 }, periodSeconds: 1 } },
  pod: { terminationGracePeriodSeconds: 0 },
});
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'app' },
  spec: {
    selector: { app: 'app' },
    ports: [
      { name: 'echo', port: 8_080 },
      { name: 'files', port: 8_081 },
    ],
  },
};
const backend = (port: string) => ({ service: { name: 'app', port: { name: port } } });
const nginx = (annotations: Readonly<Record<string, string>>) =>
  Object.fromEntries(
    Object.entries(annotations).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]),
  );

interface IngressOptions {
  readonly annotations?: Readonly<Record<string, string>>;
  readonly namespace?: string;
  readonly port?: string;
  readonly spec?: object;
}

let ingressCount = 0;

/** `urls`: a host and a path prefix each, such as `a.test/admin`. */
function anIngress(
  urls: readonly string[],
  { annotations, namespace, port = 'echo', spec }: IngressOptions = {},
): object {
  const rules = urls.map((url) => {
    const { host, pathname } = new URL(`http://${url}`);
    return { host, http: { paths: [{ path: pathname, pathType: 'Prefix', backend: backend(port) }] } };
  });
  const metadata = { name: `site-${++ingressCount}`, namespace, annotations };
  return { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: { rules, ...spec } };
}

const aSecret = (name: string, stringData: object) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData,
});

const { certificatePem, keyPem } = makeCertificate({
  commonName: 'tls.test',
  dnsNames: ['tls.test', 'www.tls.test'],
  use: 'server',
  notBeforeMs: Date.now() - HOUR_MS,
  notAfterMs: Date.now() + HOUR_MS,
  serial: Buffer.alloc(16, 1),
});

const gatewayVersion = 'gateway.networking.k8s.io/v1';
const timeoutRule = (value: string, timeouts: object) => ({
  matches: [{ path: { value } }],
  backendRefs: [{ name: 'app', port: 8_080 }],
  timeouts,
});

const rewritingBackend = (name: string) => ({
  name: 'app',
  port: 8_080,
  filters: [
    {
      type: 'URLRewrite',
      urlRewrite: { hostname: `${name}.test`, path: { type: 'ReplacePrefixMatch', replacePrefixMatch: `/${name}` } },
    },
  ],
});
const splitRule = { matches: [{ path: { value: '/split' } }], backendRefs: ['blue', 'green'].map(rewritingBackend) };
const loginRule = {
  ...timeoutRule('/admin', {}),
  filters: [{ type: 'ExtensionRef', extensionRef: { group: 'traefik.io', kind: 'Middleware', name: 'login' } }],
};

const objects = [
  app,
  service,
  aSecret('users', { auth: USERS }),
  { ...aSecret('certificate', { 'tls.crt': certificatePem, 'tls.key': keyPem }), type: 'kubernetes.io/tls' },
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
  {
    apiVersion: gatewayVersion,
    kind: 'Gateway',
    metadata: { name: 'web' },
    spec: {
      gatewayClassName: 'troupe',
      listeners: [{ name: 'http', port: 80, protocol: 'HTTP', hostname: 'slow.test' }],
    },
  },
  {
    apiVersion: gatewayVersion,
    kind: 'HTTPRoute',
    metadata: { name: 'web' },
    spec: {
      parentRefs: [{ name: 'web' }],
      rules: [
        timeoutRule('/', { request: '0s' }),
        timeoutRule('/limited', { request: '0s', backendRequest: '500ms' }),
        splitRule,
        loginRule,
      ],
    },
  },
  anIngress(['moved.test'], { annotations: nginx({ 'permanent-redirect': 'https://new.test$request_uri' }) }),
  anIngress(['vhost.test'], { annotations: nginx({ 'upstream-vhost': '$service_name.$namespace.svc' }) }),
  anIngress(['query.test/item'], { annotations: nginx({ 'rewrite-target': '/show?id=7' }) }),
  anIngress(['upload.test'], { annotations: nginx({ 'proxy-body-size': '1m' }) }),
  anIngress(['shop.test/api'], { namespace: 'shop' }),
  anIngress(['blog.test/news'], { spec: { defaultBackend: backend('echo') } }),
  anIngress(['allow.test', 'login.test'], { port: 'files' }),
  anIngress(['allow.test/admin'], { port: 'files', annotations: nginx({ 'allowlist-source-range': '192.0.2.0/24' }) }),
  anIngress(['login.test/admin'], {
    port: 'files',
    annotations: nginx({ 'auth-type': 'basic', 'auth-secret': 'users' }),
  }),
  anIngress(['headers.test'], { annotations: nginx({ 'proxy-buffer-size': '64k' }) }),
  anIngress(['second.test'], {
    port: 'files',
    annotations: nginx({ 'limit-rps': '1', 'limit-burst-multiplier': '3' }),
  }),
  anIngress(['minute.test'], {
    port: 'files',
    annotations: nginx({ 'limit-rps': '100', 'limit-rpm': '1', 'limit-burst-multiplier': '2' }),
  }),
  anIngress(['tls.test', 'www.tls.test'], { spec: { tls: [{ hosts: ['tls.test'], secretName: 'certificate' }] } }),
  anIngress(['tls.test/api']),
  anIngress(['waf.test'], { annotations: nginx({ 'enable-modsecurity': 'false' }) }),
  anIngress(['verify.test'], { annotations: nginx({ 'auth-tls-verify-client': 'off' }) }),
  anIngress(['traefik.test'], {
    annotations: { 'traefik.ingress.kubernetes.io/router.middlewares': 'default-login@kubernetescrd' },
  }),
  anIngress(['last.test'], { annotations: nginx({ 'permanent-redirect': 'https://new.test' }) }),
];

const ports = { http: await freePort(), https: await freePort() };
const ask = (host: string, url = '/', more: Partial<ProxyRequest> = {}): Promise<Answer> =>
  requestProxy(ports, { host, path: url, ...more });
const statusOf = async (...args: Parameters<typeof ask>): Promise<number> => (await ask(...args)).status;
const waitFor = (status: number, ...args: Parameters<typeof ask>) =>
  until(
    () => statusOf(...args).catch(String),
    (one) => one === status,
    60_000,
  );

/** Node's HTTP client accepts neither raw UTF-8 in a target nor more than 16 KiB of response headers. */
async function rawStatusOf(host: string, url: string): Promise<number> {
  const socket = connect(ports.http, '127.0.0.1');
  socket.write(`GET ${url} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
  return Number((await text(socket)).split(' ')[1]);
}

let troupe: TroupeProcess | undefined;
let warnings = '';

test.before(async () => {
  if (why) return;
  const env = { PATH: `${path.dirname(found.binary!)}:${process.env['PATH']}` };
  troupe = new TroupeProcess({
    runtime: 'docker',
    flags: ['--edge-ports', `${ports.http},${ports.https}`],
    as: { env },
  });
  await troupe.ready();
  const input = objects.map((object) => JSON.stringify(object)).join('\n');
  const { code, stderr } = await troupe.kubectl.run('apply -f -', { input });
  if (code !== 0) throw new Error(stderr);
  warnings = stderr;
  // Objects of one kind reach the node in order, but Secrets and routes arrive independently of Ingresses.
  // The default backend answers 200 for an unknown host, so only another status shows that a host's rules are loaded.
  await waitFor(301, 'last.test');
  await waitFor(500, 'slow.test', '/admin');
  await waitFor(200, 'allow.test');
  await waitFor(200, 'slow.test');
  await waitFor(308, 'tls.test');
  await until(
    () => ask('tls.test', '/', { isTls: true }).catch(() => undefined),
    (answer) => answer?.certificate === 'tls.test',
  );
  await waitFor(401, 'login.test', '/admin');
});

test.after.always(() => troupe && removeTroupe(troupe));

check('a timeout of 0s in an HTTPRoute disables the timeout', async (t) => {
  t.is(await statusOf('slow.test', '/limited?wait=30'), 504);
  t.is(await statusOf('slow.test', `/?wait=${SLOW_SECONDS}`), 200);
});

check('each backend of an HTTPRoute has its own rewrite', async (t) => {
  const { body } = await ask('slow.test', '/split/a%2Fb');
  t.regex(body, /^GET \/(blue|green)\/a%2Fb .*^host: \1\.test$/ims);
});

check('an unsupported extension filter blocks its path, however the path is spelled', async (t) => {
  t.deepEqual(
    await Promise.all(['/admin', '/%61dmin', '/ADMIN'].map((url) => statusOf('slow.test', url))),
    [500, 500, 400],
  );
});

check('variables and queries in annotations mean what they do in ingress-nginx', async (t) => {
  t.is((await ask('moved.test', '/a/b?c=d')).headers.location, 'https://new.test/a/b?c=d');
  t.regex((await ask('vhost.test')).body, /^host: app\.default\.svc$/im);
  t.regex((await ask('query.test', '/item?lang=de')).body, /^GET \/show\?id=7&lang=de /);
});

check('proxy-body-size also limits chunked uploads', async (t) => {
  const upload = (bytes: number, headers = {}) =>
    statusOf('upload.test', '/', { method: 'POST', headers, body: 'x'.repeat(bytes) });
  const chunked = { 'transfer-encoding': 'chunked' };
  t.is(await upload(1_000, chunked), 200);
  // The proxy closes the connection with its response, so a client that is still writing may get EPIPE instead.
  const tooLarge = 1024 * 1024 + 1;
  t.is(await upload(0, { 'content-length': tooLarge }), 413);
  t.is(await upload(tooLarge, chunked), 413);
});

check("a default backend receives no request for another namespace's host", async (t) => {
  t.is(await statusOf('blog.test', '/other'), 200);
  const { status, body } = await ask('shop.test', '/favicon.ico', { headers: { cookie: 'session=example' } });
  t.is(status, 404);
  t.notRegex(body, /session=example/);
});

check('an allow list and basic auth also apply to percent-encoded forms of a path', async (t) => {
  t.is((await ask('allow.test')).body, 'public\n');
  const authorization = `Basic ${Buffer.from('ann:secret').toString('base64')}`;
  t.is((await ask('login.test', '/%61dmin/page', { headers: { authorization } })).body, 'private\n');
  for (const url of ['/admin/page', '/%61dmin/page', '/x/%2e%2e/admin/page', '/admin%2Fpage']) {
    t.regex(String(await statusOf('allow.test', url)), /^40[03]$/, url);
    t.regex(String(await statusOf('login.test', url)), /^40[01]$/, url);
  }
});

check('large headers and a query with raw UTF-8 are accepted', async (t) => {
  const long = '0'.repeat(7_000);
  const headers = { cookie: `s=${long}`, authorization: `Bearer ${long}`, 'x-id-token': long };
  t.is(await statusOf('headers.test', '/', { headers }), 200);
  t.is(await rawStatusOf('headers.test', '/?cookie=20000'), 200);
  t.is(await rawStatusOf('headers.test', '/?q=café'), 200);
});

check(
  'a client above the rate limit is still served at the limit, and limit-rpm applies alongside limit-rps',
  async (t) => {
    const burst = async (host: string) =>
      [...new Set(await Promise.all(Array.from({ length: 12 }, () => statusOf(host))))].toSorted((a, b) => a - b);
    t.deepEqual(await burst('minute.test'), [200, 503]);
    t.deepEqual(await burst('second.test'), [200, 503]);
    // This polls about ten times a second, so it would never succeed if refused requests counted.
    t.is(await waitFor(200, 'second.test'), 200);
  },
);

check(
  "a host's certificate applies to all its Ingresses, and to every host of the Ingress that it covers",
  async (t) => {
    t.is(await statusOf('tls.test', '/api'), 308);
    for (const host of ['tls.test', 'www.tls.test'])
      t.like(await ask(host, '/', { isTls: true }), { status: 200, certificate: 'tls.test' });
  },
);

check('an annotation that disables a check does not block the site', async (t) => {
  t.deepEqual([await statusOf('waf.test'), await statusOf('verify.test')], [200, 200]);
});

check('an Ingress with a Traefik middleware returns 503, and applying it prints a warning', async (t) => {
  t.like(await ask('traefik.test'), { status: 503, headers: { 'x-troupe-edge': 'closed' } });
  t.regex(warnings, /router\.middlewares.*all paths of this Ingress return 503/);
});
