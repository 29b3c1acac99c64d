/**
 * A flow-control window for sending. Kubernetes' clients speak SPDY/3.1 without flow control and never send window
 * updates, so a window is enforced only after the peer has shown that it uses flow control.
 */
import { initialWindowBytes } from '../../../runtime/spdy/frames.js';

export class SendWindow {
  #left = initialWindowBytes;
  #waiters: (() => void)[] = [];

  /** The bytes that may be sent now if the window is enforced. May be negative. */
  get available(): number {
    return this.#left;
  }

  spend(bytes: number): void {
    this.#left -= bytes;
  }

  /** `bytes` is negative when the peer reduces its initial window size. */
  grant(bytes: number): void {
    this.#left += bytes;
    if (this.#left > 0) this.release();
  }

  /** Resolves when the window opens or the stream closes. */
  changed(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  release(): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) waiter();
  }
}
