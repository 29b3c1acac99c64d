/** A TLS server for rarely used ports. Until the first connection arrives, it is only a listening socket. */
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { RequestHandler } from '../api-request.js';
import { HttpsServer, type TlsFiles } from './https-server.js';

/** Bounds the number of connections, which are unauthenticated at this point. */
const CONNECTIONS_MAX = 256;
/** How long responses may continue during shutdown. */
const GRACE_MS = 1_000;

export class LazyHttpsServer {
  readonly #listener = createServer((socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  #server: HttpsServer | undefined;

  constructor(
    private readonly core: RequestHandler,
    private tls: TlsFiles,
  ) {
    this.#listener.maxConnections = CONNECTIONS_MAX;
  }

  /** Resolves with the port; 0 picks a free one. Rejects with the system's error. */
  start(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#listener.once('error', reject);
      this.#listener.listen(port, host, () => {
        this.#listener.off('error', reject).on('error', () => undefined);
        this.#listener.unref();
        resolve((this.#listener.address() as AddressInfo).port);
      });
    });
  }

  /** Uses new certificates for future connections. */
  renew(tls: TlsFiles): void {
    this.tls = tls;
    this.#server?.renew(tls);
  }

  /** Gives running requests one second to finish. */
  async stop(closeWatches?: () => void): Promise<void> {
    const closed = new Promise<void>((resolve) => void this.#listener.close(() => resolve()));
    const timer = setTimeout(() => {
      for (const socket of this.#sockets) socket.destroy();
    }, GRACE_MS);
    await this.#server?.stop(0, closeWatches);
    await closed;
    clearTimeout(timer);
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    this.#server ??= new HttpsServer(this.core, this.tls);
    this.#server.accept(socket);
  }
}
