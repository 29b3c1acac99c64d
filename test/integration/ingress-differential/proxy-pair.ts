/** nginx and Troupe's HAProxy on loopback, in front of the same backends, which record what they receive. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { RoutingTable } from '../../../networking/proxy/routing-table.js';
import { anIngress, aService, routingTableOf } from '../../harness/fixtures/ingress-fixtures.js';
import { IngressProxyFixture } from '../../harness/cluster/ingress-proxy-fixture.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { type Header, headerValues, parseMessage } from './http-message.js';
import { nginxConfig } from './nginx-config.js';
import { ID_HEADER, type Request, serializeRequest } from './requests.js';
import { HTPASSWD, SITES, type Site } from './sites.js';

/** A complete request, as a backend received it. */
export interface Forwarded {
  readonly site: Site;
  readonly method: string;
  readonly target: string;
  readonly headers: readonly Header[];
  readonly body: string;
}

export interface Outcome {
  /** 0 if the connection was closed without a response. */
  readonly status: number;
  readonly headers: readonly Header[];
  readonly forwarded: Forwarded | undefined;
  /** The port on which the proxy listens. */
  readonly port: number;
}

export interface Exchange {
  readonly request: Request;
  readonly nginx: Outcome;
  readonly troupe: Outcome;
}

type Teardown = (cleanUp: () => void | Promise<void>) => void;
type Received = Map<string, Forwarded>;

const SILENCE_MS_MAX = deadlineFor();

/** Returns a function that sends one request to both proxies. Calls may overlap. */
export async function startProxyPair(
  programs: { readonly nginx: string; readonly haproxy: string },
  teardown: Teardown,
): Promise<(request: Request) => Promise<Exchange>> {
  const received: Received = new Map();
  const backendPorts = new Map<string, number>();
  for (const site of SITES) backendPorts.set(site.name, await startBackend(site, received, teardown));
  const stand = await IngressProxyFixture.open(programs.haproxy);
  teardown(() => stand.close());
  const { refused } = await stand.serve(compileSites(backendPorts));
  if (refused.length > 0) throw new Error(`HAProxy refused ${refused.join(', ')}`);
  const nginxPort = await startNginx(programs.nginx, backendPorts, teardown);
  let count = 0;
  const send = async (port: number, request: Request): Promise<Outcome> => {
    const id = String(count++).padStart(8, '0');
    const response = parseMessage(await exchangeBytes(port, serializeRequest(request, id)));
    const forwarded = received.get(id);
    received.delete(id);
    return { status: Number(response?.start[1] ?? 0), headers: response?.headers ?? [], forwarded, port };
  };
  return async (request) => ({
    request,
    nginx: await send(nginxPort, request),
    troupe: await send(stand.ports.http, request),
  });
}

function compileSites(backendPorts: ReadonlyMap<string, number>): RoutingTable {
  const ingressOf = ({ name, host, path, pathType, annotations }: Site) => {
    const paths = [{ path, pathType, backend: { service: { name, port: { name: 'http' } } } }];
    const spec = { ingressClassName: 'troupe', rules: [{ ...(host && { host }), http: { paths } }] };
    const prefixed = Object.entries(annotations).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]);
    return anIngress(JSON.stringify(spec), { annotations: Object.fromEntries(prefixed) });
  };
  return routingTableOf({
    ingresses: Object.fromEntries(SITES.map((site) => [`shop/${site.name}`, ingressOf(site)])),
    services: Object.fromEntries(SITES.map(({ name }) => [`shop/${name}`, aService()])),
    ends: Array.from(backendPorts, ([name, port]) => ({
      service: `shop/${name}`,
      family: 'IPv4',
      ports: [{ name: 'http', protocol: 'TCP', port }],
      ends: [{ addresses: ['127.0.0.1'], ready: true }],
    })),
    secrets: { 'shop/users': { auth: Buffer.from(HTPASSWD).toString('base64') } },
  });
}

async function startBackend(site: Site, received: Received, teardown: Teardown): Promise<number> {
  const server = net.createServer((socket) => {
    let text = '';
    socket.on('error', () => {}); // A proxy resets the connection when it aborts an upload.
    socket.setEncoding('latin1').on('data', (part: string) => {
      text += part;
      const { start = [], headers = [], body } = parseMessage(text) ?? {};
      if (body === undefined || socket.writableEnded) return;
      const forwarded = { site, method: start[0]!, target: start.slice(1, -1).join(' '), headers, body };
      received.set(headerValues(headers, ID_HEADER)[0]!, forwarded);
      socket.end('HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 0\r\n\r\n');
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  teardown(() => void server.close());
  return (server.address() as net.AddressInfo).port;
}

async function startNginx(
  program: string,
  backendPorts: ReadonlyMap<string, number>,
  teardown: Teardown,
): Promise<number> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-nginx-'));
  const port = await freePort();
  writeFileSync(path.join(directory, 'nginx.conf'), nginxConfig(port, backendPorts));
  writeFileSync(path.join(directory, 'htpasswd'), HTPASSWD);
  const nginx = spawn(program, ['-p', directory, '-c', 'nginx.conf'], { stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(nginx, 'exit');
  const kill = () => nginx.kill('SIGKILL');
  process.once('exit', kill);
  teardown(async () => {
    kill();
    await exited;
    rmSync(directory, { recursive: true, force: true });
  });
  await until(() => exchangeBytes(port, 'GET / HTTP/1.0\r\nHost: paths.test\r\n\r\n'), Boolean);
  return port;
}

/** Resolves with the head of the final response, or with what arrived before the connection closed. */
function exchangeBytes(port: number, request: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const socket = net.connect(port, '127.0.0.1').setEncoding('latin1');
    socket.on('data', (part: string) => {
      text = (text + part).replace(/^HTTP\/1\.1 100 .*?\r\n\r\n/s, '');
      if (text.includes('\r\n\r\n')) socket.destroy();
    });
    socket.on('error', () => {}); // A reset is an outcome: the status is 0.
    socket.on('close', () => resolve(text));
    socket.setTimeout(SILENCE_MS_MAX, () => {
      reject(new Error(`port ${port} did not respond to ${JSON.stringify(request.slice(0, 500))}`));
      socket.destroy();
    });
    socket.write(request, 'latin1');
  });
}
