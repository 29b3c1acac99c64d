/** Connects ioredis to the one of a store's addresses that accepts connections. */
import { Socket } from 'node:net';
import { AbstractConnector, type RedisOptions } from 'ioredis';
import { startTls } from '../../../bus/dial/dial.js';
import { dialFirst } from '../../../bus/dial/dial-first.js';
import { type Clock, sleep } from '../../process/clock.js';
import type { Followed } from '../../process/followed-file.js';
import type { StoreRoute } from './store-route.js';

/** How soon a new primary is noticed while the old one's machine is silent. */
const REDIAL_MS = 50;
/** How soon it is noticed that a virtual IP has moved. */
const OVERLAP_MS = 100;

/** Fixed hosts, which share the port of the client's URL, or a route that is looked up for each connection. */
type Destinations = readonly string[] | Followed<StoreRoute>;

/** Returns the `Connector` option. The server's certificate is verified against the address that accepted. */
export function primaryConnector(destinations: Destinations, clock: Clock): NonNullable<RedisOptions['Connector']> {
  return class extends PrimaryConnector {
    constructor(options: unknown) {
      super(options as RedisOptions, destinations, clock);
    }
  };
}

class PrimaryConnector extends AbstractConnector {
  #attempt: AbortController | undefined;

  /** `options` is the client's own object, whose `connectTimeout` may change between attempts. */
  constructor(
    private readonly options: RedisOptions,
    private readonly destinations: Destinations,
    private readonly clock: Clock,
  ) {
    super(options.disconnectTimeout!);
  }

  /** Reports a failure with a destroyed socket, because ioredis would never reconnect after a rejection. */
  async connect(): Promise<Socket> {
    const attempt = new AbortController();
    this.#attempt = attempt;
    const timer = this.clock.after(this.options.connectTimeout!, () => attempt.abort());
    try {
      this.stream = await this.#dial(attempt.signal);
    } catch (error) {
      this.firstError = error as Error;
      this.stream = new Socket().destroy();
    }
    timer.cancel();
    this.#attempt = undefined;
    return this.stream;
  }

  override disconnect(): void {
    if (this.#attempt) this.#attempt.abort();
    else super.disconnect();
  }

  async #dial(signal: AbortSignal): Promise<Socket> {
    const { destinations, options } = this;
    const { tls } = options;
    const { hosts, port } =
      'current' in destinations ? destinations.current : { hosts: destinations, port: options.port! };
    const pause = (): Promise<void> => sleep(this.clock, REDIAL_MS);
    const overlap = hosts.length === 1 ? (): Promise<void> => sleep(this.clock, OVERLAP_MS) : undefined;
    const { host, socket } = await dialFirst(hosts, { port, signal, pause, overlap });
    if (!tls) return socket;
    return startTls(socket, host, { ca: typeof tls === 'object' ? tls.ca : undefined }, signal).catch(
      (error: Error) => {
        throw signal.aborted ? new Error(`timeout: no TLS handshake with ${host}:${port}`) : error;
      },
    );
  }
}
