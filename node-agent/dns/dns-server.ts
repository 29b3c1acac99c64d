/** Serves DNS on one address, over UDP and TCP. */
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6, type Server, type Socket } from 'node:net';
import { dnsLimits } from './dns-limits.js';
import { framed, messagesIn } from './tcp-frames.js';

export const DNS_PORT = 53;

/** Returns the response, or undefined to send none. `client` is the address that the query came from. */
export type Reply = (message: Buffer, overTcp: boolean, client: string) => Promise<Buffer | undefined>;

export class DnsServer {
  private constructor(
    private readonly udp: UdpSocket,
    private readonly tcp: Server,
    private readonly connections: ReadonlySet<Socket>,
    readonly port: number,
  ) {}

  /** Port 0 selects a free port. Rejects if the address is in use or not local. `reply` must not reject. */
  static async start(address: string, port: number, reply: Reply): Promise<DnsServer> {
    const connections = new Set<Socket>();
    const tcp = createServer((socket) => {
      connections.add(socket);
      socket.once('close', () => connections.delete(socket));
      void serveConnection(socket, reply);
    });
    tcp.maxConnections = dnsLimits.connectionsMax;
    tcp.listen(port, address);
    await once(tcp, 'listening');
    const bound = tcp.address();
    const usedPort = typeof bound === 'object' && bound ? bound.port : port;
    const udp = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    try {
      udp.bind(usedPort, address);
      await once(udp, 'listening');
    } catch (error) {
      tcp.close();
      throw error;
    }
    udp.on('error', () => undefined); // An error affects a single response, and its client retries.
    udp.on('message', (message, { address: client, port: clientPort }) => {
      if (clientPort === 0) return; // A raw socket can send from it, and replying to it throws.
      void reply(message, false, client).then(
        (answer) => answer && udp.send(answer, clientPort, client, () => undefined),
      );
    });
    return new DnsServer(udp, tcp, connections, usedPort);
  }

  async stop(): Promise<void> {
    const closed = [once(this.udp, 'close'), once(this.tcp, 'close')];
    this.udp.close();
    this.tcp.close();
    for (const socket of this.connections) socket.destroy();
    await Promise.all(closed);
  }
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
