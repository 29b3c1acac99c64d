/** Kept-alive connections to a Kubernetes API. Requests are sent once, and responses are not interpreted. */
import { once } from 'node:events';
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import type { Socket } from 'node:net';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { clientTlsOptions } from '../../bus/dial/client-tls.js';
import type { ApiAccess } from './api-endpoint.js';

/** Shorter than the idle timeouts of servers and load balancers. */
const IDLE_MS = 30_000;

export interface RawRequest {
  readonly method: string;
  /** The path and the query, which are sent without normalization. */
  readonly target: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Uint8Array | undefined;
  readonly signal?: AbortSignal | undefined;
  /** How long the connection may be silent. Zero means forever. */
  readonly silenceMs: number;
}

/** There was no complete response, so the outcome of a write is unknown. */
export class ConnectionError extends Error {
  override readonly cause: NodeJS.ErrnoException;

  constructor(
    readonly url: string,
    error: Error,
    readonly hasProxy = false,
  ) {
    // If all addresses of a name fail, Node reports an AggregateError without a message.
    const cause: Error = error instanceof AggregateError ? error.errors[0] : error;
    super(`failed to reach ${url}: ${cause.message}`);
    this.cause = cause;
  }
}

type DialOptions = RequestOptions & Pick<ApiAccess, 'dial'>;

export class ApiConnections {
  /** Replaced by `close`, after which new connections can be opened. */
  #closed = new AbortController();
  readonly #plain = createAgent(http, () => this.#closed.signal);
  readonly #secure = createAgent(https, () => this.#closed.signal);

  /** The options of a request or a WebSocket, with the credentials. */
  optionsOf({ url, tls, authorization, impersonation, dial }: ApiAccess, headers?: OutgoingHttpHeaders): DialOptions {
    return {
      ...tls,
      dial,
      agent: /^https:/i.test(url) ? this.#secure : this.#plain,
      headers: { ...headers, ...(authorization && { authorization }), ...impersonation },
    };
  }

  /** Resolves when the response begins. Throws ConnectionError. */
  async send(access: ApiAccess, raw: RawRequest): Promise<IncomingMessage> {
    const { method, target, headers, body, signal, silenceMs: timeout } = raw;
    const url = new URL(access.url);
    const path = url.pathname.replace(/\/$/, '') + target;
    const options = this.optionsOf(access, { ...headers, ...(body && { 'content-length': body.length }) });
    try {
      const request = (url.protocol === 'https:' ? https : http).request(url, {
        ...options,
        method,
        path,
        signal,
        timeout,
      });
      let response: IncomingMessage | undefined;
      const giveUp = () => (response ?? request).destroy(new Error(`no response within ${timeout / 1_000} s`));
      if (timeout > 0) request.on('timeout', giveUp);
      request.on('error', () => {}).end(body);
      [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
      if (response.statusCode === 401) access.expire?.();
      return response.on('error', () => {}); // Its reader gets the error as well.
    } catch (error) {
      throw new ConnectionError(access.url, error as Error, access.dial !== undefined);
    }
  }

  close(): void {
    this.#closed.abort();
    this.#closed = new AbortController();
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

/** Node.js gives up a request whose socket has unread bytes, as it can have during the handshake. */
async function finishHandshake(socket: Socket, timeoutMs: number, closed: AbortSignal): Promise<void> {
  const timeout = AbortSignal.timeout(Math.ceil(timeoutMs));
  await once(socket, 'secureConnect', { signal: AbortSignal.any([closed, timeout]) }).catch((error: unknown) => {
    throw timeout.aborted ? new Error(`no response within ${timeoutMs / 1_000} s`) : error;
  });
}

/** The agent connects with a request's `dial`, if it has one. */
function createAgent(protocol: typeof http | typeof https, nextClose: () => AbortSignal): http.Agent {
  const agent: http.Agent = new protocol.Agent({ keepAlive: true, timeout: IDLE_MS });
  const inherited = agent.createConnection.bind(agent) as (options: object) => Socket;
  // A request that is aborted just as its response ends no longer listens for the socket's error.
  const ownConnect = (options: object): Socket => inherited(options).on('error', () => {});
  const createConnection = (options: DialOptions, done: (error: Error | null, socket?: Socket) => void) => {
    const connect = (socket?: Socket): Socket =>
      protocol === https
        ? ownConnect({ ...tlsOptionsOf(options as ConnectionOptions), socket })
        : (socket ?? ownConnect(options));
    if (!options.dial) return connect();
    const closed = nextClose();
    const start = async (socket: Socket): Promise<Socket> => {
      try {
        const connected = connect(socket).setTimeout(IDLE_MS);
        if (protocol === https) await finishHandshake(connected, options.timeout || IDLE_MS, closed);
        return connected;
      } catch (error) {
        socket.destroy(); // The certificate or the key is invalid, or the handshake has failed.
        throw error;
      }
    };
    return void options
      .dial()
      .then(start)
      .then((socket) => done(null, socket), done);
  };
  return Object.assign(agent, { createConnection });
}

/** `host` stays the address to connect to, even if another name is verified. */
function tlsOptionsOf(options: ConnectionOptions): ConnectionOptions {
  const { host: name, ...tls } = clientTlsOptions(options.host!, options);
  return { ...tls, host: options.host, checkServerIdentity: (_host, peer) => checkServerIdentity(name!, peer) };
}
