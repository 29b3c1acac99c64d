/** Connects to whichever of several addresses accepts, such as the one that has the Redis primary. */
import { connect, type Socket } from 'node:net';

export interface Dialed {
  readonly host: string;
  readonly socket: Socket;
}

export interface DialFirstOptions {
  readonly port: number;
  readonly signal: AbortSignal;
  /** Resolves when an address that has refused may be tried again. */
  readonly pause: () => Promise<void>;
  /**
   * Resolves when silent addresses get a further attempt. The kernel repeats a lost SYN only after a second, which is
   * long for an address that is moving to another machine.
   */
  readonly overlap?: (() => Promise<void>) | undefined;
}

/**
 * Tries all addresses at once. While one is silent, as a dead machine is, those that refuse are tried again, because one
 * of them may be about to take over. Rejects with each address's error once all have failed, or `signal` aborts.
 */
export function dialFirst(hosts: readonly string[], options: DialFirstOptions): Promise<Dialed> {
  const { port, signal, pause, overlap } = options;
  const { promise, resolve, reject } = Promise.withResolvers<Dialed>();
  const pending = new Set<Socket>();
  const errors = new Map<string, string>();
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
    signal.removeEventListener('abort', fail);
    for (const socket of pending) socket.destroy();
  };
  const fail = (): void => {
    settle();
    reject(
      new Error(`connect ${hosts.map((host) => `${errors.get(host) ?? 'ETIMEDOUT'} ${host}:${port}`).join(', ')}`),
    );
  };
  const attempt = (host: string): void => {
    if (isSettled) return;
    const socket = connect({ host, port });
    pending.add(socket);
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (isSettled) return;
      pending.delete(socket);
      errors.set(host, error.code ?? error.message);
      if (pending.size === 0) fail();
      else if (!overlap) void pause().then(() => attempt(host));
    });
    socket.once('connect', () => {
      pending.delete(socket);
      settle();
      resolve({ host, socket });
    });
  };
  const attemptAll = (): void => {
    for (const host of hosts) attempt(host);
    if (!isSettled) void overlap?.().then(attemptAll);
  };
  signal.addEventListener('abort', fail);
  if (signal.aborted) fail();
  attemptAll();
  return promise;
}
