/** The dashboard's listening socket. Its server is loaded when the first connection arrives. */
import { type AddressInfo, createServer, type Socket } from 'node:net';

export interface ConnectionServer {
  accept(socket: Socket): void;
}

/** A tab needs up to seven, and one more for each terminal. */
const CONNECTIONS_MAX = 2_048;

export class DashboardListener {
  readonly #listener = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  #server: Promise<ConnectionServer> | undefined;

  constructor(
    private readonly load: () => Promise<ConnectionServer>,
    private readonly onError: (error: Error) => void,
  ) {
    this.#listener.maxConnections = CONNECTIONS_MAX;
  }

  /** Resolves with the port; 0 picks a free one. Rejects with a one-line Error that has the system's `code`. */
  start(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const fail = ({ code, message }: NodeJS.ErrnoException): void => {
        this.#listener.off('listening', succeed);
        const reason = code === 'EADDRINUSE' ? 'the port is in use by another process' : message;
        reject(Object.assign(new Error(`failed to serve the dashboard on ${host}:${port}: ${reason}`), { code }));
      };
      const succeed = (): void => {
        this.#listener.off('error', fail).on('error', this.onError);
        resolve((this.#listener.address() as AddressInfo).port);
      };
      this.#listener.once('error', fail).once('listening', succeed).listen(port, host);
    });
  }

  stop(): void {
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('error', () => undefined).once('close', () => this.#sockets.delete(socket));
    this.#server ??= this.load();
    this.#server.then(
      (server) => socket.destroyed || server.accept(socket),
      (error: Error) => {
        this.#server = undefined;
        socket.destroy();
        this.onError(error);
      },
    );
  }
}
