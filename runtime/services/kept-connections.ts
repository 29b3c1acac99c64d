/** Connections that have brought an answer and wait for the next call. A key names all that makes one fit for a call: where it leads, and what was proved. */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { webhookConnections as limits } from '../../schemas/limits.js';

interface Idle {
  readonly socket: Socket;
  /** Ends the wait, and leaves the connection open. */
  readonly leave: () => void;
}

/** A server that says anything unasked is closing the connection, or broken. */
const ENDS = ['data', 'end', 'error', 'close'];

export class KeptConnections {
  readonly #idle = new Map<string, Idle[]>();

  /** The one that was used last, which its server is least likely to be closing. */
  take(key: string): Duplex | undefined {
    const idle = this.#idle.get(key)?.at(-1);
    idle?.leave();
    return idle?.socket;
  }

  /** A connection that waits keeps no process alive. */
  keep(key: string, socket: Duplex): void {
    const all = this.#idle.get(key) ?? [];
    if (!(socket instanceof Socket) || !socket.writable || all.length >= limits.idleMax) return void socket.destroy();
    const late = AbortSignal.timeout(limits.idleMs);
    const leave = () => {
      late.removeEventListener('abort', close);
      for (const event of ENDS) socket.off(event, close);
      socket.ref();
      all.splice(all.indexOf(idle), 1);
      if (all.length === 0) this.#idle.delete(key);
    };
    const close = () => {
      leave();
      socket.destroy();
    };
    const idle = { socket, leave };
    late.addEventListener('abort', close);
    for (const event of ENDS) socket.on(event, close);
    socket.unref();
    all.push(idle);
    this.#idle.set(key, all);
  }

  /** Where one connection has failed, the others to the same place have most likely failed too. */
  closeAll(key: string): void {
    for (let socket = this.take(key); socket; socket = this.take(key)) socket.destroy();
  }
}
