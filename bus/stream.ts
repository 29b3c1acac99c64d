/** A duplex stream of byte frames over the bus, with backpressure. Logs, exec, attach and port-forward use it. */
export interface StreamFrame {
  readonly channel: number;
  readonly data: Uint8Array;
}

export interface BusStream {
  /**
   * Resolves when the peer can accept more data, and rejects once the stream is closed. Data is split into frames of at
   * most 64 KiB.
   */
  write(channel: number, data: Uint8Array): Promise<void>;
  /** Half-closes a channel: this side sends no more on it (end of stdin, EOF on a forwarded port). */
  end(channel: number): void;
  /** The peer's frames, until the stream closes. A frame with empty `data` marks the end of its channel. */
  readonly frames: AsyncIterable<StreamFrame>;
  /** Closes both directions. The peer's `closed` resolves with `error`. Idempotent. */
  close(error?: Error): void;
  /** Saves traffic while the stream is idle. A peer that vanishes without closing it is then noticed after minutes. */
  requestRareKeepAlive?(): void;
  /** Resolves with the error, or with undefined after a clean close. Never rejects. */
  readonly closed: Promise<Error | undefined>;
}
