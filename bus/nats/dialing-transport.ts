/**
 * The NATS client's transport, on Troupe's dialer. The client's own transport for Node.js can neither use a proxy nor be
 * extended.
 */
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ConnectionOptions as TlsOptions, TLSSocket } from 'node:tls';
import {
  checkOptions,
  ConnectionError,
  type ConnectionOptions,
  type NatsConnection,
  NatsConnectionImpl,
  QueuedIteratorImpl,
  type Server,
  setTransportFactory,
  type Transport,
} from '@nats-io/nats-core/internal';
import { startTls } from '../dial/dial.js';
import { dialTcp } from '../dial/dial-tcp.js';
import { type Endpoint, endpointOf } from '../dial/proxy.js';
import { readGreeting } from './greeting.js';
import { HostAddresses } from './host-addresses.js';

interface DialingOptions extends ConnectionOptions {
  /** Replaces TCP and TLS. Returns an encrypted stream, and must give up when `signal` aborts. */
  readonly dial?: (server: Endpoint, signal: AbortSignal) => Promise<Duplex>;
}

/** Outlives a connection, so that a start that is retried has the answer that came too late for its first attempt. */
const processAddresses = new HostAddresses();

export async function connect(options: DialingOptions, addresses = processAddresses): Promise<NatsConnection> {
  const firstLookups = await addresses.resolveAhead(namesToResolve(options));
  const dnsResolveFn = (name: string): Promise<string[]> => firstLookups.get(name) ?? addresses.resolve(name);
  setTransportFactory({ factory: () => new DialingTransport(), dnsResolveFn });
  return NatsConnectionImpl.connect(options).finally(() => firstLookups.clear());
}

/** Spelled as the client spells them, which parses each address as an HTTP URL. */
function namesToResolve({ servers = [], resolve }: DialingOptions): string[] {
  if (resolve === false) return [];
  const hostnames = [servers].flat().map((address) => endpointOf(new URL(`http://${address}`)).hostname);
  return hostnames.filter((hostname) => !isIP(hostname));
}

function dialServer(server: Server, { dial, timeout }: DialingOptions, signal: AbortSignal): Promise<Duplex> {
  if (dial) return dial(server, signal);
  return dialTcp(server, { signal, tcpTimeoutMs: timeout }).catch((error: NodeJS.ErrnoException) => {
    // The client then prefers the error of another address of the same name.
    throw error.code === 'ECONNREFUSED' ? new ConnectionError('connection refused', { cause: error }) : error;
  });
}

/** Serves one attempt. The client makes a new one for each. */
class DialingTransport implements Transport {
  /** The server's monitoring shows these two. */
  readonly lang = 'nats.js';
  readonly version = '3';
  /** connection.ts counts its bytes, and destroys it if the server is frozen. */
  socket: Duplex | undefined;
  closeError?: Error;
  /** The client sets this if the server does not respond. */
  stale = false;
  #isConnected = false;
  readonly #closing = new AbortController();
  readonly #closed = Promise.withResolvers<Error | undefined>();
  readonly #received = new QueuedIteratorImpl<Uint8Array>();

  get isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  /** The client calls `close` after a failure or its timeout, which closes the socket. */
  async connect(server: Server, options: DialingOptions): Promise<void> {
    const { signal } = this.#closing;
    let socket = this.#adopt(await dialServer(server, options, signal));
    const { info, line, rest } = await readGreeting(socket, signal);
    checkOptions(info, options);
    const startsTls = !options.dial && Boolean(info.tls_required || info.tls_available);
    if (startsTls) {
      const name = (server.tlsName || server.hostname).replace(/\.$/, '');
      socket = this.#adopt(await startTls(socket, name, (options.tls ?? {}) as TlsOptions, signal));
    }
    // Only the greeting names the other servers, whose certificates are verified too. Other unencrypted bytes are dropped.
    this.#received.push(startsTls ? line : Buffer.concat([line, rest]));
    this.#isConnected = true;
    socket.on('data', (chunk: Buffer) => this.#received.push(chunk));
    socket.on('close', () => this.#end(socket.errored ?? undefined));
    socket.resume();
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<Uint8Array> {
    return this.#received.iterate();
  }

  isEncrypted(): boolean {
    return this.socket instanceof TLSSocket;
  }

  send(frame: Uint8Array): void {
    if (this.socket?.writable) this.socket.write(frame);
  }

  /** Without an error, it first waits for what has been sent. */
  async close(error?: Error): Promise<void> {
    const { socket } = this;
    if (!error && !this.stale && this.#isConnected && socket?.writable)
      await new Promise((resolve) => socket.write(Buffer.alloc(0), resolve));
    this.#end(error);
  }

  disconnect(): void {
    this.#end();
  }

  discard(): void {
    this.#end();
  }

  /** Never resolves if `connect` has failed. */
  closed(): Promise<Error | undefined> {
    return this.#closed.promise;
  }

  /** Throws if the attempt was abandoned while the socket opened. */
  #adopt(socket: Duplex): Duplex {
    this.socket = socket;
    if (!this.isClosed) return socket;
    socket.destroy();
    throw new Error('the connection was closed');
  }

  #end(error?: Error): void {
    if (this.isClosed) return;
    if (error) this.closeError = error;
    this.#closing.abort();
    this.socket?.destroy();
    this.socket = undefined;
    this.#received.stop();
    if (this.#isConnected) this.#closed.resolve(error);
  }
}
