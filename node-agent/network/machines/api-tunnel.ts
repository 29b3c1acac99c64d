/**
 * Tunnels pods' API connections over the bus when no gateway is directly reachable. For each connection, the agent
 * sends a request through its node-link and a gateway opens a stream back, as for exec. This also works on machines
 * that can only make outbound connections. A second instance relays the node's kubelet port.
 */
import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { BusStream } from '../../../bus/stream.js';
import { toDuplex } from '../../../bus/stream-duplex.js';
import type { Random } from '../../../runtime/process/random.js';
import { SharedSlots } from '../../../runtime/process/shared-slots.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import { forward } from '../../containers/forward.js';

/** The limit for all pods of the machine together. One pod gets half. */
const CONNECTIONS_MAX = 2_048;
/** Keep-alive frees the slots of clients that have vanished. */
const SOCKET_OPTIONS = { allowHalfOpen: true, keepAlive: true, keepAliveInitialDelay: 60_000 };

export class ApiTunnel {
  /** If set, it gets the pods' connections, and uses `dial` for those that need a gateway. */
  takeConnection: ((pod: Socket) => void) | undefined;
  /** Connections that are still waiting for a gateway. Each resolves when it is done with the stream. */
  readonly #waiting = new Map<string, (stream: BusStream) => Promise<unknown>>();
  readonly #connections: SharedSlots;
  #server: Server | undefined;

  /** `requestConnection` requests a stream and resolves once a gateway has opened it. */
  constructor(
    private readonly random: Random,
    private readonly requestConnection: (id: string) => Promise<unknown>,
    private readonly connectionsMax = CONNECTIONS_MAX,
  ) {
    this.#connections = new SharedSlots(connectionsMax / 2);
  }

  /**
   * Listens on `host` and returns the port. The API's tunnel uses a pod-only address and an ephemeral port, because a
   * gateway started later on this machine binds the usual port on all addresses. Rejects if listening fails.
   */
  async open(host: string, port = 0): Promise<number> {
    this.#server?.close();
    const server = createServer(SOCKET_OPTIONS, (pod) => void this.#forward(pod));
    server.maxConnections = this.connectionsMax;
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen({ host, port }, resolve);
    });
    server.unref();
    this.#server = server;
    const address = server.address();
    return typeof address === 'object' && address ? address.port : 0;
  }

  isWaiting(id: string): boolean {
    return this.#waiting.has(id);
  }

  /** Attaches a gateway's stream to a waiting connection. Resolves when the connection closes. */
  async join(id: string, stream: BusStream): Promise<void> {
    const use = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (!use) throw new Error('no pod is waiting for this API tunnel connection');
    await use(stream);
    stream.close();
  }

  /** Opens a connection to a gateway for the agent. */
  dial(): Promise<Duplex> {
    const id = this.random.uuid();
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, (stream) => {
        const connection = toDuplex(stream, streamChannel.data).on('error', () => {});
        resolve(connection);
        return stream.closed.then((error) => error && connection.destroy(error));
      });
      this.requestConnection(id).catch((error: Error) => {
        this.#waiting.delete(id);
        reject(error);
      });
    });
  }

  close(): void {
    this.#server?.close();
  }

  async #forward(pod: Socket): Promise<void> {
    pod.on('error', () => {});
    if (this.takeConnection) return this.takeConnection(pod);
    const free = this.#connections.tryTake(pod.remoteAddress);
    if (!free) return void pod.resetAndDestroy();
    pod.once('close', free);
    const id = this.random.uuid();
    this.#waiting.set(id, (stream) => forward(pod, stream));
    pod.once('close', () => this.#waiting.delete(id));
    // The stream may have arrived although the reply was lost.
    await this.requestConnection(id).catch(() => this.#waiting.has(id) && pod.resetAndDestroy());
  }
}
