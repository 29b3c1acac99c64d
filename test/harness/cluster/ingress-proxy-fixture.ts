/** Runs HAProxy on free loopback ports, with Node servers as endpoints and a client that can request any host. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TLSSocket } from 'node:tls';
import { makeCertificate } from '../../../gateway/access/certificate.js';
import type { ProxyNodeContext } from '../../../node-agent/ingress-proxy/haproxy/compile-table.js';
import { HaproxyDriver, type Served } from '../../../node-agent/ingress-proxy/haproxy/haproxy-driver.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import type { ProxyCertificate, RoutingTable } from '../../../networking/proxy/routing-table.js';
import { freePort } from './nats-server.js';

export interface ProxyRequest {
  readonly host: string;
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly isTls?: boolean;
  readonly agent?: http.Agent;
  /** Additional connection options, such as a client certificate or a source address. */
  readonly connection?: https.RequestOptions;
}

export interface Answer {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
  /** The common name of the certificate. */
  readonly certificate?: string;
  /** The certificate's SHA-256 fingerprint, in the format of `X509Certificate`. */
  readonly fingerprint?: string;
}

/** An endpoint that echoes the request. */
export interface EchoEndpoint {
  readonly address: string;
  readonly port: number;
  readonly server: http.Server;
}

const DAY_MS = 86_400_000;
/** RFC 6455. */
const WEB_SOCKET = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';

export function certificateFor(name: string): ProxyCertificate {
  const now = Date.now();
  const { certificatePem: chain, keyPem: key } = makeCertificate({
    commonName: name,
    dnsNames: [name],
    use: 'peer',
    notBeforeMs: now - DAY_MS,
    notAfterMs: now + DAY_MS,
    serial: crypto.getRandomValues(new Uint8Array(16)),
  });
  return { chain, key };
}

export interface ProxyPorts {
  readonly http: number;
  readonly https: number;
  /** Defaults to 127.0.0.1. */
  readonly address?: string;
}

/** Rejects if there is no response. */
export function requestProxy(
  ports: ProxyPorts,
  { host, path: url = '/', method = 'GET', headers = {}, body: sent, isTls, agent, connection }: ProxyRequest,
): Promise<Answer> {
  const port = isTls ? ports.https : ports.http;
  const name = host.replace(/:\d+$/, '');
  const options = {
    host: ports.address ?? '127.0.0.1',
    port,
    path: url,
    method,
    headers: { ...headers, host },
    agent: agent ?? false,
    ...(isTls && { servername: name, rejectUnauthorized: false }),
    ...connection,
  };
  return new Promise((resolve, reject) => {
    const request = (isTls ? https : http).request(options, (response) => {
      const socket = response.socket as TLSSocket;
      const peer = isTls ? socket.getPeerCertificate() : undefined;
      const shown = peer && { certificate: String(peer.subject?.CN), fingerprint: peer.fingerprint256 };
      let body = '';
      response.setEncoding('utf8').on('data', (part: string) => (body += part));
      response.on('end', () => resolve({ status: response.statusCode!, headers: response.headers, body, ...shown }));
      response.on('error', reject);
    });
    request.on('error', reject).end(sent);
  });
}

export class IngressProxyFixture {
  readonly #ends: http.Server[] = [];
  readonly #own = certificateFor('*.localhost');
  readonly #endAtExit = () => endBelow(this.folder);

  private constructor(
    readonly folder: string,
    readonly driver: HaproxyDriver,
    readonly ports: { readonly http: number; readonly https: number },
  ) {
    process.once('exit', this.#endAtExit); // An aborted test must leave no process behind.
  }

  static async open(program: string): Promise<IngressProxyFixture> {
    // The path is as long as a user's can be.
    const folder = path.join(mkdtempSync(path.join(tmpdir(), 'troupe-edge-')), 'a'.repeat(90), 'edge');
    const ports = { http: await freePort(), https: await freePort() };
    return new IngressProxyFixture(folder, IngressProxyFixture.driverIn(folder, program), ports);
  }

  static driverIn(folder: string, program: string): HaproxyDriver {
    return new HaproxyDriver({
      executable: program,
      directory: folder,
      clock: new SystemClock(),
      logger: silentLogger,
    });
  }

  async end(name: string, isTls = false): Promise<EchoEndpoint> {
    const answer: http.RequestListener = (request, response) => {
      request.resume();
      response.setHeader('x-end', name);
      response.end(JSON.stringify({ url: request.url, headers: request.headers }));
    };
    const { chain: cert, key } = this.#own;
    const server = isTls
      ? https.createServer({ cert, key }, answer)
      : http.createServer({ maxHeaderSize: 1_000_000 }, answer);
    server.on('upgrade', (request, socket) => {
      const accepted = createHash('sha1')
        .update(`${request.headers['sec-websocket-key']}${WEB_SOCKET}`)
        .digest('base64');
      const lines = ['HTTP/1.1 101 Switching Protocols', 'connection: upgrade', 'upgrade: websocket'];
      socket.on('error', () => {}).write([...lines, `sec-websocket-accept: ${accepted}`, '', ''].join('\r\n'));
      socket.pipe(socket);
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    this.#ends.push(server);
    return { address: '127.0.0.1', port: (server.address() as AddressInfo).port, server };
  }

  serve(table: RoutingTable, driver = this.driver, more: Partial<ProxyNodeContext> = {}): Promise<Served> {
    const place = {
      ...more,
      addresses: ['127.0.0.1'],
      ports: { 80: this.ports.http, 443: this.ports.https },
      ownCertificate: `${this.#own.chain}${this.#own.key}`,
    };
    return driver.serve(table, place);
  }

  ask(asked: ProxyRequest): Promise<Answer> {
    return requestProxy(this.ports, asked);
  }

  async close(): Promise<void> {
    await this.driver.terminate();
    this.driver.stop();
    process.removeListener('exit', this.#endAtExit);
    for (const server of this.#ends) {
      server.close();
      server.closeAllConnections();
    }
    rmSync(path.dirname(path.dirname(this.folder)), { recursive: true, force: true });
  }
}

/** HAProxy outlives the process that started it. */
function endBelow(folder: string): void {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').includes(folder)) process.kill(Number(pid));
    } catch {
      // It has already exited.
    }
  }
}
