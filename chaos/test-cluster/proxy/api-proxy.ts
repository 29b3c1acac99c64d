/** A proxy on loopback in front of an API server, in which writes and watches can be disturbed. */
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { parseResourcePath, type ResourcePath } from '../../../gateway/resource-path.js';
import { ProxyIdentity } from './proxy-identity.js';
import { type Sent, Upstream } from './upstream.js';
import { WatchStreams } from './watch-streams.js';

/** Above what an API server accepts, so that its own refusal is seen. */
const BODY_BYTES_MAX = 16 * 2 ** 20;
const WRITE_METHODS = ['POST', 'PUT', 'PATCH', 'DELETE'];
const STREAMS = ['exec', 'attach', 'portforward', 'proxy'];

export interface Answer {
  readonly code: number;
  readonly headers: IncomingHttpHeaders;
  /** JSON. */
  readonly body: Buffer;
}

export interface ProxiedWrite {
  readonly method: string;
  /** Without the query. */
  readonly path: string;
  readonly target: ResourcePath;
  readonly isDryRun: boolean;
  /** Forwards the request. A DELETE must not be sent as a dry run, because its body would take precedence. */
  send(asDryRun?: boolean): Promise<Answer>;
}

/** Resolves with undefined to close the connection without an answer. */
export type Interceptor = (write: ProxiedWrite) => Promise<Answer | undefined>;

export const typeOf = ({ resource, group }: ResourcePath): string => (group ? `${resource}.${group}` : resource);

/** Clients decode a response by its type, so those that prefer protobuf or CBOR accept this too. */
function askingForJson(sent: Sent): Sent {
  const { accept = '*/*', 'accept-encoding': _, ...headers } = sent.headers;
  const json = accept.replaceAll(/application\/(vnd\.kubernetes\.protobuf|cbor(-seq)?|yaml)/g, 'application/json');
  return { ...sent, headers: { ...headers, accept: json } };
}

async function readBody(request: IncomingMessage): Promise<Buffer> {
  const [chunks, size] = [[] as Buffer[], { bytes: 0 }];
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size.bytes += chunk.length;
    if (size.bytes > BODY_BYTES_MAX) throw new Error('the body is too large');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

export class ApiProxy {
  readonly watches = new WatchStreams();
  intercept: Interceptor | undefined;
  /** When the last request arrived, by `performance.now()`. */
  requestedMs: number | undefined;
  readonly #identity = new ProxyIdentity();
  readonly #server: Server;

  private constructor(
    private readonly upstream: Upstream,
    readonly kubeconfigPath: string,
  ) {
    const { certificatePem: cert, keyPem: key } = this.#identity.server;
    // An idle connection that closed as a request was sent would be an unplanned fault.
    this.#server = createServer({ cert, key, keepAliveTimeout: 0 }, (request, response) => {
      this.#serve(request, response).catch(() => response.destroy());
    });
    this.#server.on('upgrade', (request, socket, head) => upstream.upgrade(this.#sentOf(request), socket, head));
  }

  /** Writes a kubeconfig to `kubeconfigPath`, whose requests have the permissions of the one at `upstreamPath`. */
  static async start(upstreamPath: string, kubeconfigPath: string): Promise<ApiProxy> {
    const proxy = new ApiProxy(await Upstream.of(upstreamPath), kubeconfigPath);
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    proxy.#identity.writeKubeconfig(kubeconfigPath, proxy.url);
    return proxy;
  }

  get url(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
    this.upstream.close();
  }

  #sentOf({ method = 'GET', url: path = '/', headers }: IncomingMessage): Sent {
    return { method, path, headers, isAdministrator: this.#identity.isOwnToken(headers.authorization) };
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.requestedMs = performance.now();
    const sent = this.#sentOf(request);
    const url = new URL(sent.path, 'https://proxy');
    const target = parseResourcePath(url.pathname);
    const isPlain = target && !STREAMS.includes(target.subresource ?? '');
    if (isPlain && this.intercept && WRITE_METHODS.includes(sent.method))
      return this.#serveWrite(this.#writeOf(sent, url, target, await readBody(request)), response);
    const isWatch = isPlain && (target.watch || /^(true|1)$/i.test(url.searchParams.get('watch') ?? ''));
    const closed = new AbortController();
    response.once('close', () => (response.writableFinished && !isWatch ? undefined : closed.abort()));
    const answer = await this.upstream.send(isWatch ? askingForJson(sent) : sent, request, closed.signal);
    response.writeHead(answer.statusCode!, answer.headers).flushHeaders();
    if (isWatch && answer.statusCode === 200) await this.watches.relay(typeOf(target), answer, response);
    else await pipeline(answer, response);
  }

  #writeOf(sent: Sent, url: URL, target: ResourcePath, body: Buffer): ProxiedWrite {
    const send = async (asDryRun = false): Promise<Answer> => {
      const path = asDryRun ? `${sent.path}${url.search ? '&' : '?'}dryRun=All` : sent.path;
      const answer = await this.upstream.send(askingForJson({ ...sent, path }), body);
      return { code: answer.statusCode!, headers: answer.headers, body: await buffer(answer) };
    };
    return { method: sent.method, path: url.pathname, target, isDryRun: url.searchParams.has('dryRun'), send };
  }

  async #serveWrite(write: ProxiedWrite, response: ServerResponse): Promise<void> {
    const answer = await this.intercept!(write);
    if (answer) response.writeHead(answer.code, answer.headers).end(answer.body);
    else response.destroy();
  }
}
