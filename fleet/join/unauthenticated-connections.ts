/**
 * Bounds the connections to a public endpoint whose clients have not authenticated. There is no fixed limit per
 * address, because a whole fleet may reconnect from behind one. Instead, the addresses share the limit fairly once it
 * is reached.
 */
import { isIPv4, type Socket } from 'node:net';
import type { Clock, Timer } from '../../runtime/process/clock.js';

/** Two for each of 2,000 machines that reconnect at the same moment. Further machines retry with a back-off. */
export const UNAUTHENTICATED_MAX = 4_096;
/** Longer than a client waits for the response to a join request. */
export const UNAUTHENTICATED_MS = 120_000;

type Connection = Pick<Socket, 'remoteAddress' | 'remotePort' | 'localAddress'>;
type Closable = Connection & { destroy(): void; once(event: 'close', listener: () => void): void };

interface Entry {
  readonly socket: Closable;
  readonly client: string;
  readonly deadline: Timer;
}

export class UnauthenticatedConnections {
  readonly #byId = new Map<string, Entry>();
  /** The IDs of each client's connections, oldest first. */
  readonly #byClient = new Map<string, Set<string>>();

  constructor(
    private readonly clock: Clock,
    private readonly limit = UNAUTHENTICATED_MAX,
  ) {}

  /** At the limit, closes either this connection or one of the client that has the most. */
  add(socket: Closable): void {
    if (socket.remoteAddress === undefined) return socket.destroy(); // Already reset.
    const [id, client] = [idOf(socket), clientOf(socket.remoteAddress)];
    this.#close(id); // The close event of an earlier connection from this port may still be pending.
    const own = this.#byClient.get(client) ?? new Set();
    if (this.#byId.size >= this.limit) {
      const most = [...this.#byClient.values()].reduce((first, other) => (other.size > first.size ? other : first));
      // Displacing a client's own connections would let none of a large fleet's handshakes finish.
      if (most.size <= own.size + 1) return socket.destroy();
      this.#close(most.values().next().value!);
    }
    const entry = { socket, client, deadline: this.clock.after(UNAUTHENTICATED_MS, () => this.#close(id)) };
    this.#byId.set(id, entry);
    this.#byClient.set(client, own.add(id));
    socket.once('close', () => this.#byId.get(id) === entry && this.#remove(id));
  }

  /** Exempts a connection whose client has authenticated. Accepts its TLS socket. Idempotent. */
  release(socket: Connection): void {
    this.#remove(idOf(socket));
  }

  #close(id: string): void {
    this.#remove(id)?.destroy();
  }

  #remove(id: string): Closable | undefined {
    const entry = this.#byId.get(id);
    if (!entry) return undefined;
    entry.deadline.cancel();
    this.#byId.delete(id);
    const own = this.#byClient.get(entry.client)!;
    own.delete(id);
    if (own.size === 0) this.#byClient.delete(entry.client);
    return entry.socket;
  }
}

const idOf = ({ remoteAddress, remotePort, localAddress }: Connection): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

/** An IPv6 client usually controls a whole /64. */
function clientOf(address: string): string {
  if (isIPv4(address.replace(/^::ffff:/, ''))) return address;
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':').filter(Boolean));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  return [...head, ...zeros, ...tail].slice(0, 4).join(':');
}
