/**
 * Tunnels pods' API connections over the bus when no gateway is directly reachable. For each connection, the agent
 * sends a request through its node-link and a gateway opens a stream back, as for exec. This also works on machines
 * that can only make outbound connections.
 */
import { createServer, type Server, type Socket } from 'node:net';
import type { BusStream } from '../../../bus/stream.js';
import type { Random } from '../../../runtime/process/random.js';
import { forward } from '../../containers/docker/port-forward.js';

/** The limit for all pods of the machine together. */
const CONNECTIONS_MAX = 1_024;

export class ApiTunnel {
  /** Connections that are still waiting for a gateway. */
  readonly #waiting = new Map<string, Socket>();
  #server: Server | undefined;

  /** `requestConnection` requests a stream and resolves once a gateway has opened it. */
  constructor(
    private readonly random: Random,
    private readonly requestConnection: (id: string) => Promise<unknown>,
  ) {}

  /**
   * Listens on `host`, an address that only pods can reach, and returns the port. Uses an ephemeral port, because a
   * gateway started later on this machine binds the usual port on all addresses. Rejects if listening fails.
   */
  async open(host: string): Promise<number> {
    this.#server?.close();
    const server = createServer({ allowHalfOpen: true }, (pod) => void this.#forward(pod));
    server.maxConnections = CONNECTIONS_MAX;
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen({ host, port: 0 }, resolve);
    });
    server.unref();
    this.#server = server;
    const address = server.address();
    return typeof address === 'object' && address ? address.port : 0;
  }

  /** Attaches a gateway's stream to a waiting connection. Resolves when the connection closes. */
  async join(id: string, stream: BusStream): Promise<void> {
    const pod = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (!pod) throw new Error('no pod is waiting for this API tunnel connection');
    await forward(pod, stream);
    stream.close();
  }

  close(): void {
    this.#server?.close();
  }

  async #forward(pod: Socket): Promise<void> {
    const id = this.random.uuid();
    this.#waiting.set(id, pod);
    pod.on('error', () => {}).once('close', () => this.#waiting.delete(id));
    await this.requestConnection(id).catch(() => pod.resetAndDestroy());
  }
}
