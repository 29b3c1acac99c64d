/** Connects ioredis to the one of a store's addresses that accepts connections. */
import { Socket } from 'node:net';
import { AbstractConnector, type RedisOptions } from 'ioredis';
import { startTls } from '../../../bus/dial/dial.js';
import { dialFirst } from '../../../bus/dial/dial-first.js';
import { type Clock, sleep } from '../../process/clock.js';

/** How soon a new primary is noticed while the old one's machine is silent. */
const REDIAL_MS = 50;

/** Returns the `Connector` option. The server's certificate is verified against the address that accepted. */
export function primaryConnector(hosts: readonly string[], clock: Clock): NonNullable<RedisOptions['Connector']> {
  return class extends PrimaryConnector {
    constructor(options: unknown) {
      super(options as RedisOptions, hosts, clock);
    }
  };
}

class PrimaryConnector extends AbstractConnector {
  #attempt: AbortController | undefined;

  /** `options` is the client's own object, whose `connectTimeout` may change between attempts. */
  constructor(
    private readonly options: RedisOptions,
    private readonly hosts: readonly string[],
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
    const { port, tls } = this.options;
    const pause = (): Promise<void> => sleep(this.clock, REDIAL_MS);
    const { host, socket } = await dialFirst(this.hosts, { port: port!, signal, pause });
    if (!tls) return socket;
    return startTls(socket, host, { ca: tls.ca }, signal).catch((error: Error) => {
      throw signal.aborted ? new Error(`timeout: no TLS handshake with ${host}:${port}`) : error;
    });
  }
}
