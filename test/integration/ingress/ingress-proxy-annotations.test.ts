/** The effect of ingress-nginx annotations on requests through a real HAProxy. */
import test from 'ava';
import type { EndpointSliceItem } from '../../../schemas/messages/service-feeds.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { anIngress, aService, routingTableOf } from '../../harness/fixtures/ingress-fixtures.js';
import {
  type Answer,
  type ProxyRequest,
  IngressProxyFixture,
  type EchoEndpoint,
} from '../../harness/cluster/ingress-proxy-fixture.js';

const found = findServer('haproxy');
if (found.binary === undefined) test.skip(`annotations of ingress-nginx work: ${found.why}`, () => {});
else run(found.binary);

/** `openssl passwd -6` of `secret`. */
const HASH = '$6$troupe$2SqI7tLA8ExOR10oGPOtJuLYIx4W.EuXSk6EM7LNHaOR8sM4429o8t7hynxnsJr8jUo4bnb1SQT9qVtZt3IH./';

interface Case {
  readonly annotations: Readonly<Record<string, string>>;
  readonly path?: string;
  readonly to?: string;
  /** Another Ingress for the same host. It has only the annotations that its own case specifies. */
  readonly beside?: Case;
}

const ingressOf = (host: string, { annotations, path = '/', to = 'web' }: Case) =>
  anIngress(
    `{ ingressClassName: troupe, rules: [{ host: ${host}, http: { paths: [{ path: '${path}',
       pathType: ImplementationSpecific, backend: { service: { name: ${to}, port: { name: http } } } }] } }] }`,
    {
      annotations: Object.fromEntries(
        Object.entries(annotations).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]),
      ),
    },
  );

const cases: Readonly<Record<string, Case>> = {
  'rewrite.example': { annotations: { 'rewrite-target': '/$2' }, path: '/app(/|$)(.*)' },
  'root.example': { annotations: { 'app-root': '/ui', 'from-to-www-redirect': 'true' } },
  'moved.example': { annotations: { 'permanent-redirect': 'https://new.example/x' } },
  'closed.example': { annotations: { 'whitelist-source-range': '10.0.0.0/8' } },
  'open.example': { annotations: { 'whitelist-source-range': '127.0.0.0/8', 'upstream-vhost': 'inner' } },
  'login.example': { annotations: { 'auth-type': 'basic', 'auth-secret': 'users' } },
  'asked.example': { annotations: { 'auth-url': 'http://missing.shop.svc/' } },
  'cors.example': { annotations: { 'enable-cors': 'true', 'cors-allow-origin': 'https://page.example' } },
  'sticky.example': { annotations: { affinity: 'cookie', 'session-cookie-name': 'end' } },
  'canary.example': {
    annotations: {},
    beside: { annotations: { canary: 'true', 'canary-by-header': 'x-next', 'canary-by-cookie': 'next' }, to: 'next' },
  },
};

function run(program: string): void {
  test('ingress-nginx annotations have their documented effect on HTTP requests', async (t) => {
    const stand = await IngressProxyFixture.open(program);
    t.teardown(() => stand.close());
    const endsOf = async (name: string): Promise<EndpointSliceItem> => {
      const { address, port }: EchoEndpoint = await stand.end(name);
      const ports = [{ name: 'http', protocol: 'TCP', port }] as const;
      return { service: `shop/${name}`, family: 'IPv4', ports, ends: [{ addresses: [address], ready: true }] };
    };
    const ingresses = Object.entries(cases).flatMap(([host, one]) => [
      [`shop/${host}`, ingressOf(host, one)] as const,
      ...(one.beside ? [[`shop/${host}.2`, ingressOf(host, one.beside)] as const] : []),
    ]);
    const table = routingTableOf({
      ingresses: Object.fromEntries(ingresses),
      services: { 'shop/web': aService(), 'shop/next': aService() },
      ends: [await endsOf('web'), await endsOf('next')],
      secrets: { 'shop/users': { auth: Buffer.from(`ann:${HASH}`).toString('base64') } },
    });
    t.deepEqual((await stand.serve(table)).refused, []);
    const ask = async (host: string, more: Partial<ProxyRequest> = {}) => stand.ask({ host, ...more });
    const urlOf = ({ body }: Answer) => JSON.parse(body).url;

    t.is(urlOf(await ask('rewrite.example', { path: '/APP/a/b?c=d' })), '/a/b?c=d');
    t.is(urlOf(await ask('rewrite.example', { path: '/app' })), '/');
    t.regex((await ask('root.example')).headers.location!, /^http:\/\/root\.example(:\d+)?\/ui$/);
    t.is((await ask('root.example', { path: '/ui' })).status, 200);
    t.regex((await ask('www.root.example', { path: '/y' })).headers.location!, /^http:\/\/root\.example(:\d+)?\/y$/);
    const moved = await ask('moved.example');
    t.is(moved.status, 301);
    t.regex(moved.headers.location!, /^https:\/\/new\.example(:\d+)?\/x$/);
    t.is((await ask('closed.example')).status, 403);
    t.is(JSON.parse((await ask('open.example')).body).headers.host, 'inner');
    t.is((await ask('login.example')).status, 401);
    const authorization = `Basic ${Buffer.from('ann:secret').toString('base64')}`;
    t.is((await ask('login.example', { headers: { authorization } })).status, 200);
    const asked = await ask('asked.example');
    t.deepEqual([asked.status, asked.headers['x-troupe-edge']], [503, 'closed']);
    const origin = 'https://page.example';
    t.is((await ask('cors.example', { headers: { origin } })).headers['access-control-allow-origin'], origin);
    t.regex(String((await ask('sticky.example')).headers['set-cookie']), /^end=/);
    t.is((await ask('canary.example')).headers['x-end'], 'web');
    t.is((await ask('canary.example', { headers: { 'x-next': 'always' } })).headers['x-end'], 'next');
    t.is((await ask('canary.example', { headers: { cookie: 'next=always' } })).headers['x-end'], 'next');
  });
}
