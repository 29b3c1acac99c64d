/** Sums the bytes of the successive sockets of one connection. */
import type { BusTraffic } from '../bus.js';

interface CountingSocket {
  readonly bytesRead: number;
  readonly bytesWritten: number;
}

export class SocketTraffic {
  #socket: CountingSocket | undefined;
  #earlier: BusTraffic = { sentBytes: 0, receivedBytes: 0 };

  /** Call it with each new socket. A closed socket keeps its counts. */
  follow(socket: CountingSocket | undefined): void {
    if (socket === this.#socket) return;
    this.#earlier = this.total;
    this.#socket = socket;
  }

  get total(): BusTraffic {
    const { bytesWritten = 0, bytesRead = 0 } = this.#socket ?? {};
    return {
      sentBytes: this.#earlier.sentBytes + bytesWritten,
      receivedBytes: this.#earlier.receivedBytes + bytesRead,
    };
  }
}
