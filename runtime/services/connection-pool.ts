/**
 * A pool of idle keep-alive connections. The key must cover everything that makes a connection reusable: its
 * destination and its TLS settings.
 */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { webhookConnections as limits } from '../../schemas/limits.js';

interface Idle {
  readonly socket: Socket;
  /** Removes the connection from the pool without closing it. */
  readonly remove: () => void;
}

/** Any of these events on an idle connection means that the server is closing it or is misbehaving. */
const CLOSING_EVENTS = ['data', 'end', 'error', 'close'];

export class ConnectionPool {
  readonly #idle = new Map<string, Idle[]>();

  /** Takes the most recently used connection, which the server is least likely to be closing. */
  take(key: string): Duplex | undefined {
    const idle = this.#idle.get(key)?.at(-1);
    idle?.remove();
    return idle?.socket;
  }

  /** Returns a connection to the pool. Idle connections do not keep the process alive. */
  release(key: string, socket: Duplex): void {
    const all = this.#idle.get(key) ?? [];
    if (!(socket instanceof Socket) || !socket.writable || all.length >= limits.idleMax) return void socket.destroy();
    const idleTimeout = AbortSignal.timeout(limits.idleMs);
    const remove = () => {
      idleTimeout.removeEventListener('abort', close);
      for (const event of CLOSING_EVENTS) socket.off(event, close);
      socket.ref();
      all.splice(all.indexOf(idle), 1);
      if (all.length === 0) this.#idle.delete(key);
    };
    const close = () => {
      remove();
      socket.destroy();
    };
    const idle = { socket, remove };
    idleTimeout.addEventListener('abort', close);
    for (const event of CLOSING_EVENTS) socket.on(event, close);
    socket.unref();
    all.push(idle);
    this.#idle.set(key, all);
  }

  /** Closes all idle connections for a key. When one has failed, the others have most likely failed too. */
  closeAll(key: string): void {
    for (let socket = this.take(key); socket; socket = this.take(key)) socket.destroy();
  }
}
