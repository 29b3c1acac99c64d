/** A node's way to NATS. While it is cut, connections stall as on a dead link, and new ones fail. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { LOOPBACK } from './choose-ports.js';

/** An agent has one, and leaves a stalled one behind with each cut. */
const CONNECTIONS_MAX = 32;

type Connection = readonly [agent: Socket, server: Socket];

export class Uplink {
  readonly #server = createServer((socket) => this.#accept(socket));
  readonly #connections = new Set<Connection>();
  #isCut = false;

  constructor(private readonly natsPort: number) {
    this.#server.maxConnections = CONNECTIONS_MAX;
  }

  /** Returns the port. */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, LOOPBACK), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  setCut(isCut: boolean): void {
    if (isCut === this.#isCut) return;
    this.#isCut = isCut;
    for (const connection of this.#connections) {
      if (isCut) this.#stall(connection);
      else this.#carry(connection);
    }
  }

  close(): void {
    this.#server.close();
    for (const connection of this.#connections) this.#drop(connection);
  }

  #accept(agent: Socket): void {
    if (this.#isCut) return void agent.destroy();
    const connection: Connection = [agent, connect(this.natsPort, LOOPBACK)];
    this.#connections.add(connection);
    for (const socket of connection) {
      socket.setNoDelay().on('error', () => {});
      socket.once('close', () => void (this.#isCut || this.#drop(connection)));
    }
    this.#carry(connection);
  }

  #carry(connection: Connection): void {
    const [agent, server] = connection;
    if (agent.destroyed || server.destroyed) this.#drop(connection);
    else agent.pipe(server).pipe(agent);
  }

  #stall(connection: Connection): void {
    for (const socket of connection) socket.unpipe().pause();
  }

  #drop(connection: Connection): void {
    this.#connections.delete(connection);
    for (const socket of connection) socket.destroy();
  }
}
