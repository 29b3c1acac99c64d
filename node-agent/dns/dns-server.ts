/** Serves DNS on one address, over UDP and TCP. */
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6, Server, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { dnsLimits } from './dns-limits.js';
import { framed, messagesIn } from './tcp-frames.js';

export const DNS_PORT = 53;

/** Returns the response, or undefined to send none. `client` is the address that the query came from. */
export type Reply = (message: Buffer, overTcp: boolean, client: string) => Promise<Buffer | undefined>;

export type ServerSocket = UdpSocket | Server;

/** Queries wait here while the standby server starts. The kernel caps it at net.core.rmem_max. */
const RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024;
/** A drain waits for two upstream servers, and for less if connections are merely open. */
const DRAIN_MS = { queries: 2 * dnsLimits.upstreamMs + 500, connections: 500, poll: 10 };

interface Handle {
  readonly fd: number;
  recvStop(): void;
}

/** Node.js has no public way to get a socket's descriptor, or to stop receiving datagrams while it still sends. */
function handleOf(socket: ServerSocket): Handle {
  if (socket instanceof Server) return Reflect.get(socket, '_handle') as Handle;
  const state = Object.getOwnPropertySymbols(socket).find(({ description }) => description === 'state symbol')!;
  return (Reflect.get(socket, state) as { readonly handle: Handle }).handle;
}

export class DnsServer {
  private udp: UdpSocket | undefined;
  private tcp: Server | undefined;
  readonly #connections = new Set<Socket>();
  #pending = 0;
  #port = 0;

  /** `reply` must not reject. */
  constructor(private readonly reply: Reply) {}

  /** Port 0 selects a free port. Rejects if the address is in use or not local. */
  static async start(address: string, port: number, reply: Reply): Promise<DnsServer> {
    const server = new DnsServer(reply);
    try {
      const tcp = server.serve(createServer()).listen(port, address);
      await once(tcp, 'listening');
      const bound = tcp.address();
      server.#port = typeof bound === 'object' && bound ? bound.port : port;
      const udp = createSocket({ type: isIPv6(address) ? 'udp6' : 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES });
      await once(server.serve(udp).bind(server.#port, address), 'listening');
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /** The port that `start` has bound. */
  get port(): number {
    return this.#port;
  }

  /** Those of the UDP and the TCP socket. */
  get descriptors(): readonly number[] {
    return [this.udp!, this.tcp!].map((socket) => handleOf(socket).fd);
  }

  /** Answers on a socket, which other processes may share. Call it once for each protocol. */
  serve<T extends ServerSocket>(socket: T): T {
    if (socket instanceof Server) this.#serveTcp(socket);
    else this.#serveUdp(socket);
    return socket;
  }

  /** Leaves new queries to the other processes that have the sockets, completes the current ones, and stops. */
  async drain(): Promise<void> {
    if (this.udp) handleOf(this.udp).recvStop();
    this.tcp?.close();
    for (let waitedMs = 0; waitedMs < DRAIN_MS.queries; waitedMs += DRAIN_MS.poll) {
      await pause(DRAIN_MS.poll);
      if (this.#pending === 0 && (this.#connections.size === 0 || waitedMs >= DRAIN_MS.connections)) break;
    }
    await this.stop();
  }

  /** Idempotent. */
  async stop(): Promise<void> {
    const sockets = [this.udp, this.tcp].filter((socket) => socket !== undefined);
    this.udp = this.tcp = undefined;
    for (const socket of this.#connections) socket.destroy();
    await Promise.all(sockets.map((socket) => new Promise<void>((resolve) => void socket.close(() => resolve()))));
  }

  #serveTcp(tcp: Server): void {
    this.tcp = tcp;
    tcp.on('connection', (socket) => {
      if (this.#connections.size >= dnsLimits.connectionsMax) this.#makeRoom();
      this.#connections.add(socket);
      socket.once('close', () => this.#connections.delete(socket));
      void serveConnection(socket, this.#answer);
    });
  }

  /** Closes the oldest connection of the client that has the most, so that no pod can lock the others out. */
  #makeRoom(): void {
    const byClient = [...Map.groupBy(this.#connections, ({ remoteAddress }) => remoteAddress).values()];
    const [oldest] = byClient.reduce((most, sockets) => (sockets.length > most.length ? sockets : most));
    this.#connections.delete(oldest!);
    oldest!.destroy();
  }

  #serveUdp(udp: UdpSocket): void {
    this.udp = udp;
    udp.on('error', () => undefined); // An error affects a single response, and its client retries.
    udp.on('message', (message, { address: client, port: clientPort }) => {
      if (clientPort === 0) return; // A raw socket can send from it, and replying to it throws.
      void this.#answer(message, false, client).then(
        (answer) => answer && this.udp?.send(answer, clientPort, client, () => undefined),
      );
    });
  }

  readonly #answer: Reply = async (message, overTcp, client) => {
    this.#pending++;
    const answer = await this.reply(message, overTcp, client);
    this.#pending--;
    return answer;
  };
}

/** Serves one TCP connection, answering its queries in order. */
async function serveConnection(socket: Socket, reply: Reply): Promise<void> {
  socket.setTimeout(dnsLimits.connectionIdleMs, () => socket.destroy());
  try {
    for await (const message of messagesIn(socket)) {
      const answer = await reply(message, true, socket.remoteAddress ?? '');
      if (!answer) break;
      if (!socket.write(framed(answer))) await once(socket, 'drain');
    }
    socket.end();
  } catch {
    socket.destroy(); // The client has disconnected.
  }
}
