/** Ingresses served by the real compiler and a real HAProxy, in front of servers that echo what they receive. */
import { connect } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import type { ProxyNodeContext } from '../../../node-agent/ingress-proxy/haproxy/compile-table.js';
import type { EndpointSliceItem } from '../../../schemas/messages/service-feeds.js';
import { findServer } from '../programs/debian-binary.js';
import { anIngress, aService, routingTableOf, planOf } from '../fixtures/ingress-fixtures.js';
import { type Answer, type ProxyRequest, IngressProxyFixture } from './ingress-proxy-fixture.js';

export interface SiteIngress {
  readonly host?: string;
  readonly path?: string;
  readonly pathType?: string;
  /** A Service of the Ingress's namespace; `web` by default. */
  readonly to?: string;
  /** Names without a slash get the prefix of ingress-nginx. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** More fields of the spec. */
  readonly spec?: object;
  readonly namespace?: string;
}

export interface SiteOptions {
  readonly ingresses: readonly SiteIngress[];
  /** By `namespace/name`, with values in clear text. */
  readonly secrets?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The loopback ports of more Services than `shop/web` and `shop/other`, by `namespace/name`. */
  readonly services?: Readonly<Record<string, number>>;
  readonly place?: Partial<ProxyNodeContext>;
}

export interface Echo {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

export const echoOf = ({ body }: Answer): Echo => JSON.parse(body) as Echo;

const found = findServer('haproxy');

/** A serial test that is skipped without HAProxy. */
export function proxyTest(title: string, run: (t: ExecutionContext) => Promise<void>): void {
  if (found.binary === undefined) test.skip(`${title} (skipped: ${found.why})`, () => {});
  else test.serial(title, run);
}

function itemOf({
  host = 'a.example',
  path = '/',
  pathType = 'Prefix',
  to = 'web',
  annotations = {},
  spec,
}: SiteIngress) {
  const paths = [{ path, pathType, backend: { service: { name: to, port: { name: 'http' } } } }];
  const named = Object.entries(annotations).map(([name, value]) => [
    name.includes('/') ? name : `nginx.ingress.kubernetes.io/${name}`,
    value,
  ]);
  const whole = { ingressClassName: 'troupe', rules: [{ ...(host && { host }), http: { paths } }], ...spec };
  return anIngress(JSON.stringify(whole), { annotations: Object.fromEntries(named) });
}

const mapValues = <From, To>(record: Readonly<Record<string, From>>, convert: (value: From) => To) =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, convert(value)]));

export async function serveSite(t: ExecutionContext, { ingresses, secrets = {}, services, place }: SiteOptions) {
  const stand = await IngressProxyFixture.open(found.binary!);
  t.teardown(() => stand.close());
  const ports = {
    'shop/web': (await stand.end('web')).port,
    'shop/other': (await stand.end('other')).port,
    ...services,
  };
  const world = {
    ingresses: Object.fromEntries(
      ingresses.map((one, index) => [`${one.namespace ?? 'shop'}/i${String(index).padStart(2, '0')}`, itemOf(one)]),
    ),
    services: mapValues(ports, () => aService()),
    ends: Object.entries(ports).map(
      ([service, port]): EndpointSliceItem => ({
        service,
        family: 'IPv4',
        ports: [{ name: 'http', protocol: 'TCP', port }],
        ends: [{ addresses: ['127.0.0.1'], ready: true }],
      }),
    ),
    secrets: mapValues(secrets, (data) => mapValues(data, (text) => Buffer.from(text).toString('base64'))),
  };
  const { refused } = await stand.serve(routingTableOf(world), stand.driver, place);
  const ask = (path = '/', more: Partial<ProxyRequest> = {}) => stand.ask({ host: 'a.example', path, ...more });
  return {
    stand,
    refused,
    warnings: planOf(world).notes.map(({ message }) => message),
    ask,
    status: async (path = '/', more: Partial<ProxyRequest> = {}) => (await ask(path, more)).status,
    /** Sends Latin-1 bytes as they are, and returns all that arrives until the proxy closes the connection. */
    raw: (bytes: string) =>
      new Promise<string>((resolve) => {
        let response = '';
        const socket = connect(stand.ports.http, '127.0.0.1', () => socket.write(bytes, 'latin1'));
        socket.on('data', (data: Buffer) => (response += data.toString('latin1')));
        socket.on('error', () => {}).on('close', () => resolve(response));
      }),
  };
}
