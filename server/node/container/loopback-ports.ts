/**
 * Offers ports of the node's container on the user's loopback address. They are never offered to other machines, whose
 * clients would pass the allow lists of Ingresses as 127.0.0.1.
 */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { ReservedPorts } from '../../../networking/services/reserved-ports.js';

const LOOPBACK = '127.0.0.1';
/** Each port and each connection takes a file descriptor. */
const PORTS_MAX = 256;
const CONNECTIONS_MAX = 1_024;

export class LoopbackPorts {
  readonly #servers = new Map<number, Server>();
  readonly #connections = new Set<Socket>();
  /** The ports whose failure has been reported. */
  #reported = new Set<number>();

  constructor(
    private readonly forward: (port: number, socket: Socket) => void,
    private readonly report: (line: string) => void,
    private readonly reserved: ReservedPorts,
  ) {}

  /** The ports that the last `set` could not open. A reserved port is no fault of the machine, and is left out. */
  get unavailable(): readonly number[] {
    return [...this.#reported].filter((port) => this.reserved.ownerOnLocalhost(port) === undefined);
  }

  /** Listens on exactly these ports. One that is unavailable is reported once, and tried again at each call. */
  async set(ports: readonly number[]): Promise<void> {
    for (const [port, server] of this.#servers) {
      if (ports.includes(port)) continue;
      server.close();
      this.#servers.delete(port);
    }
    const failed = new Set<number>();
    for (const port of ports.filter((wanted) => !this.#servers.has(wanted)))
      await this.#open(port).catch((error: NodeJS.ErrnoException) => {
        failed.add(port);
        if (!this.#reported.has(port))
          this.report(`The node's port ${port} is not available on localhost: ${describe(error)}.`);
      });
    this.#reported = failed;
  }

  async close(): Promise<void> {
    await this.set([]);
    for (const socket of this.#connections) socket.destroy();
  }

  async #open(port: number): Promise<void> {
    const owner = this.reserved.ownerOnLocalhost(port);
    if (owner) throw new Error(`Troupe reserves it for ${owner}`);
    if (this.#servers.size >= PORTS_MAX) throw new Error(`at most ${PORTS_MAX} ports are forwarded`);
    const server = await this.#listen(port, LOOPBACK).catch((error: NodeJS.ErrnoException) => {
      // macOS lets every user bind a port below 1024, but only on all addresses.
      if (error.code === 'EACCES' && process.platform === 'darwin') return this.#listen(port, '0.0.0.0');
      throw error;
    });
    this.#servers.set(port, server);
  }

  async #listen(port: number, host: string): Promise<Server> {
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      const isLocal = socket.localAddress === LOOPBACK && socket.remoteAddress?.startsWith('127.');
      if (!isLocal || this.#connections.size >= CONNECTIONS_MAX) return void socket.destroy();
      this.#connections.add(socket.once('close', () => this.#connections.delete(socket)));
      this.forward(port, socket);
    });
    await once(server.listen({ host, port }), 'listening');
    return server.on('error', () => {}); // Accepting a connection failed.
  }
}

function describe({ code, message }: NodeJS.ErrnoException): string {
  const fix = 'For Ingresses, choose other ports with --edge-ports';
  if (code === 'EADDRINUSE') return `another process uses it. ${fix}`;
  return code === 'EACCES' ? `only root can listen on it. ${fix}` : message;
}
