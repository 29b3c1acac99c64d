/** Relays TCP connections from ports on a loopback address that the kernel does not forward, while the agent runs. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { ReservedPorts } from '../../../networking/services/reserved-ports.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { OpenPorts } from '../../containers/host-ports.js';
import { hostIpOf } from './port-table.js';

/** Bound the agent's file descriptors. A connection takes two. */
const PORTS_MAX = 256;
const CONNECTIONS_MAX = 4_096;

export interface RelayedPort {
  readonly hostPort: number;
  /** Where connections go. */
  readonly host: string;
  readonly port: number;
}

/** Returns the host ports that must also answer on ::1. */
export const ipv6LoopbackPortsOf = (open: readonly OpenPorts[]): RelayedPort[] =>
  open.flatMap(({ addresses: [host], ports }) =>
    ports
      .filter((port) => port.relaysLoopback && port.protocol === 'TCP' && ['', '::', '::1'].includes(hostIpOf(port)!))
      .flatMap(({ hostPort, containerPort: port }) => (host ? { hostPort, host, port } : [])),
  );

interface Listener {
  readonly server: Server;
  readonly host: string;
  readonly clients: Set<Socket>;
}

export class LoopbackRelay {
  readonly #listeners = new Map<number, Listener>();
  #connections = 0;

  constructor(
    readonly address: string,
    private readonly logger: Logger,
    private readonly reserved: ReservedPorts,
  ) {}

  has(hostPort: number): boolean {
    return this.#listeners.has(hostPort);
  }

  /**
   * Calls must not overlap. A port that cannot be opened is tried again by the next one, and a reserved one is left out.
   * The last entry wins.
   */
  async update(ports: readonly RelayedPort[]): Promise<void> {
    const allowed = ports.filter(({ hostPort }) => this.reserved.ownerOnLocalhost(hostPort) === undefined);
    const wanted = new Map(allowed.map((one) => [one.hostPort, one]));
    for (const [hostPort, { server, host, clients }] of this.#listeners) {
      if (wanted.get(hostPort)?.host === host) continue;
      this.#listeners.delete(hostPort);
      server.close();
      for (const client of clients) client.destroy();
    }
    for (const [hostPort, { host, port }] of wanted)
      if (!this.has(hostPort) && this.#listeners.size < PORTS_MAX) await this.#listen(hostPort, host, port);
  }

  async #listen(hostPort: number, host: string, port: number): Promise<void> {
    const clients = new Set<Socket>();
    const options = { allowHalfOpen: true, noDelay: true };
    const server = createServer(options, (client) => {
      if (this.#connections >= CONNECTIONS_MAX) return void client.destroy();
      this.#connections++;
      clients.add(client);
      const pod = connect({ ...options, host, port });
      pod.on('error', () => client.destroy());
      client.on('error', () => pod.destroy());
      client.on('close', () => {
        this.#connections--;
        clients.delete(client);
        if (client.readableEnded) pod.destroySoon();
        else pod.destroy();
      });
      client.pipe(pod).pipe(client);
    });
    server.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      const lacksIpv6 = code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT';
      if (!lacksIpv6) this.logger.warn({ error: message }, `failed to serve a published port on ${this.address}`);
    });
    await once(server.listen(hostPort, this.address), 'listening').then(
      () => this.#listeners.set(hostPort, { server, host, clients }),
      () => undefined,
    );
  }
}
