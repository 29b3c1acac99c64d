/** A TCP proxy that forwards at a limited rate in each direction, and queues the rest like a modem. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

const TICK_MS = 20;

export class ThrottledProxy {
  /** The bytes forwarded so far. */
  readonly forwarded = { toServer: 0, toClient: 0 };
  /** The most bytes that have waited in one direction. */
  queuedBytesMax = 0;
  connections = 0;
  readonly #sockets = new Set<Socket>();

  /** Forwards to a loopback port. */
  static async start(targetPort: number, bytesPerSecond: number): Promise<ThrottledProxy> {
    const server = createServer();
    const proxy = new ThrottledProxy(server, bytesPerSecond);
    server.on('connection', (client) => {
      const target = connect(targetPort, '127.0.0.1');
      proxy.connections++;
      proxy.#forward(client, target, 'toServer');
      proxy.#forward(target, client, 'toClient');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  private constructor(
    private readonly server: Server,
    public bytesPerSecond: number,
  ) {}

  get url(): string {
    return `nats://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Closes all connections, and discards their queues. */
  sever(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.server.close();
    this.sever();
  }

  #forward(from: Socket, to: Socket, direction: 'toServer' | 'toClient'): void {
    let queue = Buffer.alloc(0);
    const timer = setInterval(() => {
      const bytes = queue.subarray(0, (this.bytesPerSecond * TICK_MS) / 1_000);
      queue = queue.subarray(bytes.length);
      this.forwarded[direction] += bytes.length;
      if (bytes.length > 0) to.write(bytes);
    }, TICK_MS);
    this.#sockets.add(from.setNoDelay());
    from.on('data', (bytes: Buffer) => {
      queue = Buffer.concat([queue, bytes]);
      this.queuedBytesMax = Math.max(this.queuedBytesMax, queue.length);
    });
    from
      .on('error', () => {})
      .on('close', () => {
        clearInterval(timer);
        this.#sockets.delete(from);
        to.destroy();
      });
  }
}
