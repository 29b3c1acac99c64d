/** A TCP proxy with which a test can cut, stall or redirect connections. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** The number of bytes forwarded in each direction before a connection is cut. */
export interface Cut {
  readonly toServer?: number;
  readonly toClient?: number;
}

interface Pair {
  readonly client: Socket;
  readonly server: Socket;
  readonly left: { toServer: number; toClient: number };
  isSilent: boolean;
}

const UNCUT: Required<Cut> = { toServer: Number.POSITIVE_INFINITY, toClient: Number.POSITIVE_INFINITY };

export class TcpProxy {
  readonly #pairs = new Set<Pair>();
  #held = false;
  /** The number of connections that clients have opened. */
  accepted = 0;
  /** Changes the bytes on their way to the client. */
  rewrite = (bytes: Buffer): Buffer => bytes;

  /** Forwards to a loopback port. */
  static async start(targetPort: number): Promise<TcpProxy> {
    const server = createServer();
    const proxy = new TcpProxy(server, targetPort);
    server.on('connection', (client) => proxy.#lead(client));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return proxy;
  }

  private constructor(
    private readonly server: Server,
    private targetPort: number,
  ) {}

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  get isHeld(): boolean {
    return this.#held;
  }

  get url(): string {
    return `redis://127.0.0.1:${this.port}`;
  }

  #lead(client: Socket): void {
    this.accepted++;
    const server = connect(this.targetPort, '127.0.0.1');
    const pair: Pair = { client, server, left: { ...UNCUT }, isSilent: false };
    this.#pairs.add(pair);
    const end = () => {
      this.#pairs.delete(pair);
      client.destroy();
      server.destroy();
    };
    const pass = (to: Socket, direction: keyof Cut) => (bytes: Buffer) => {
      if (this.#held || pair.isSilent) return; // Dropped, as in a network partition.
      const most = pair.left[direction];
      pair.left[direction] -= bytes.length;
      if (bytes.length < most) to.write(bytes);
      else to.write(bytes.subarray(0, most), end);
    };
    client.on('data', pass(server, 'toServer'));
    server.on('data', (bytes: Buffer) => pass(client, 'toClient')(this.rewrite(bytes)));
    for (const socket of [client, server]) socket.on('close', end).on('error', () => {});
  }

  /** Cuts each open connection after this many more bytes. */
  cutAfter(cut: Cut): void {
    for (const { left } of this.#pairs) Object.assign(left, UNCUT, cut);
  }

  /** Closes all connections. */
  sever(): void {
    for (const { client, server } of this.#pairs) {
      client.destroy();
      server.destroy();
    }
    this.#pairs.clear();
  }

  /** Silently drops all data from now on. */
  hold(): void {
    this.#held = true;
  }

  /** Forwards new connections to this port. */
  leadTo(port: number): void {
    this.targetPort = port;
    this.#held = false;
    this.sever();
  }

  /** Simulates the address moving to another machine: open connections go silent without being closed. */
  moveTo(port: number): void {
    for (const pair of this.#pairs) pair.isSilent = true;
    this.targetPort = port;
  }

  async end(): Promise<void> {
    this.server.close();
    this.sever();
  }
}
