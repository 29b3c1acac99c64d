/**
 * A pool of buffers for log rows that are being written. Allocating one per batch would cost page faults and garbage
 * collections.
 */
const SMALLEST = 65_536;
const KEPT_MAX = 4;
const KEPT_BYTES_MAX = 4 * 1_048_576;

export class RowBuffers {
  readonly #free: Buffer[] = [];

  /** Returns an uninitialized buffer of at least `bytes`. */
  take(bytes: number): Buffer {
    const i = this.#free.findIndex((buffer) => buffer.length >= bytes);
    if (i >= 0) return this.#free.splice(i, 1)[0] as Buffer;
    let size = SMALLEST;
    while (size < bytes) size *= 2;
    return Buffer.allocUnsafeSlow(size);
  }

  /** Returns a row's buffer to the pool. No views of it may remain in use. */
  release(row: Buffer): void {
    if (this.#free.length >= KEPT_MAX || row.buffer.byteLength > KEPT_BYTES_MAX) return;
    this.#free.push(Buffer.from(row.buffer as ArrayBuffer));
  }
}
