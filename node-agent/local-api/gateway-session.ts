/** One pod's connections to a gateway. They are verified with the cluster's CA, and carry no node credentials. */
import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type ClientSessionRequestOptions,
  connect,
  type OutgoingHttpHeaders,
} from 'node:http2';
import type { Duplex } from 'node:stream';
import { checkServerIdentity, connect as connectTls, type TLSSocket } from 'node:tls';
import { type Clock, sleep, type Timer } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';

/** Like client-go. An open tunnel costs keep-alives. */
const IDLE_MS = 90_000;
/** HTTP/2's default of 64 kB would limit a response to 100 kB/s at a round trip of 600 ms. */
const WINDOW_BYTES = 256 * 1024;
/** Allows for a round trip of several seconds, and lost packets. */
const HANDSHAKE_MS = 30_000;
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 30_000;

export interface GatewayLink {
  /** Whether the agent is connected to the bus. The bus detects a dead link, and then closes all tunnels. */
  isConnected(): boolean;
  /** Opens a tunnel to a gateway's TLS port. */
  dial(): Promise<Duplex>;
}

export interface GatewaySessionDependencies {
  readonly clock: Clock;
  readonly link: GatewayLink;
  /** The cluster IP of the `kubernetes` Service, for which the gateway's certificate must be valid. */
  readonly apiHost: string;
  readonly clusterCa: () => string;
}

export class GatewaySession {
  #session: ClientHttp2Session | undefined;
  #connecting: Promise<ClientHttp2Session> | undefined;
  #isRetrying = false;
  readonly #waiters = new Set<() => void>();
  #requests = 0;
  #idle: Timer | undefined;

  constructor(private readonly deps: GatewaySessionDependencies) {}

  /** Rejects if no gateway is reachable. */
  async connect(): Promise<ClientHttp2Session> {
    const session = this.#session;
    if (session && !session.closed && !session.destroyed) return session;
    return (this.#connecting ??= this.#openSession().finally(() => (this.#connecting = undefined)));
  }

  /** Throws if a header is invalid in HTTP/2. */
  request(
    session: ClientHttp2Session,
    headers: OutgoingHttpHeaders,
    options: ClientSessionRequestOptions,
  ): ClientHttp2Stream {
    const stream = session.request(headers, options);
    this.#requests++;
    return stream
      .on('error', () => {})
      .once('close', () => {
        this.#requests--;
        this.#closeWhenIdle();
      });
  }

  /** Resolves when a gateway is reachable again, or when `signal` aborts. */
  async waitForGateway(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    signal.addEventListener('abort', () => resolve());
    this.#waiters.add(resolve);
    if (!this.#isRetrying) void this.#retry();
    await promise;
    this.#waiters.delete(resolve);
  }

  /** Opens a connection of its own. Rejects if no gateway is reachable. */
  async openSocket(protocol: 'h2' | 'http/1.1'): Promise<TLSSocket> {
    const { link, clock, apiHost, clusterCa } = this.deps;
    const ca = clusterCa();
    if (!link.isConnected()) throw new Error('it is not connected to NATS');
    const tunnel = await link.dial();
    const socket = connectTls({
      socket: tunnel,
      ca: [ca],
      ALPNProtocols: [protocol],
      checkServerIdentity: (_, certificate) => checkServerIdentity(apiHost, certificate),
    });
    tunnel.once('close', () => socket.destroy(new Error('the tunnel was closed')));
    socket.on('error', () => {}).once('close', () => tunnel.destroy());
    const timer = clock.after(HANDSHAKE_MS, () => socket.destroy(new Error('the TLS handshake timed out')));
    await once(socket, 'secureConnect').finally(() => timer.cancel());
    return socket;
  }

  close(): void {
    this.#idle?.cancel();
    this.#session?.destroy();
  }

  async #openSession(): Promise<ClientHttp2Session> {
    const socket = await this.openSocket('h2');
    const settings = { initialWindowSize: WINDOW_BYTES, enablePush: false };
    const session = connect('https://kubernetes.default.svc', { createConnection: () => socket, settings });
    session.on('error', () => {}).once('connect', () => session.destroyed || session.setLocalWindowSize(WINDOW_BYTES));
    this.#closeWhenIdle();
    return (this.#session = session);
  }

  #closeWhenIdle(): void {
    this.#idle?.cancel();
    this.#idle = this.deps.clock.after(IDLE_MS, () => this.#requests === 0 && this.#session?.close());
  }

  /** Sends nothing while the bus is disconnected, and backs off while only the gateways are down. */
  async #retry(): Promise<void> {
    const { clock, link } = this.deps;
    const backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
    this.#isRetrying = true;
    for (let isBack = false; !isBack && this.#waiters.size > 0;) {
      if (!link.isConnected()) backOff.reset();
      await sleep(clock, backOff.next());
      isBack = await this.connect().then(
        () => true,
        () => false,
      );
    }
    this.#isRetrying = false;
    for (const resolve of this.#waiters) resolve();
  }
}
