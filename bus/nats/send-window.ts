/**
 * Limits the bytes in flight to what the link carries in one round trip plus one second. That keeps the link busy, and
 * a heartbeat waits behind about a second of data. The throughput is measured from the peer's acknowledgements, which
 * must arrive in the order of the pieces that requested them. On a fast link, the first ones open the window fully.
 */
import type { BusClock } from '../ports.js';

const QUEUE_MS = 1_000;
/** At 64 kbit/s, these are one and two seconds of data. */
const WINDOW_BYTES_MIN = 8 * 1024;
const WINDOW_BYTES_FIRST = 16 * 1024;
/** More would be the queue of another sender. Counting that as distance would let the senders outbid each other. */
const ROUND_TRIP_MAX_MS = 3_000;
/** Enough pieces to keep data flowing while acknowledgements return, and few enough to keep their overhead low. */
const PIECES_PER_WINDOW = 4;

/** A piece that awaits its acknowledgement, and the state at the time that it was sent. */
interface Mark {
  readonly sentMs: number;
  readonly sentBytes: number;
  readonly ackedMs: number;
  readonly ackedBytes: number;
}

export class SendWindow {
  readonly #marks: Mark[] = [];
  #windowBytes = WINDOW_BYTES_FIRST;
  #sentBytes = 0;
  #markedBytes = 0;
  #ackedBytes = 0;
  #ackedMs: number;
  #roundTripMs: number | undefined;

  constructor(
    private readonly clock: BusClock,
    private readonly bytesMax: number,
  ) {
    this.#ackedMs = clock.monotonic();
  }

  /** The shortest round trip so far. */
  get roundTripMs(): number | undefined {
    return this.#roundTripMs;
  }

  get isFullyOpen(): boolean {
    return this.#windowBytes === this.bytesMax;
  }

  get pieceBytes(): number {
    return Math.floor(this.#windowBytes / PIECES_PER_WINDOW);
  }

  /** Whether the sender must wait for an acknowledgement. */
  get isFull(): boolean {
    return this.#marks.length > 0 && this.#sentBytes - this.#ackedBytes >= this.#windowBytes;
  }

  /** Records a piece, and returns whether it must request an acknowledgement. Small pieces share one. */
  recordSent(bytes: number, alwaysAck = false): boolean {
    this.#sentBytes += bytes;
    if (!alwaysAck && this.#sentBytes - this.#markedBytes < this.pieceBytes) return false;
    this.#markedBytes = this.#sentBytes;
    const [sentBytes, ackedMs, ackedBytes] = [this.#sentBytes, this.#ackedMs, this.#ackedBytes];
    this.#marks.push({ sentMs: this.clock.monotonic(), sentBytes, ackedMs, ackedBytes });
    return true;
  }

  /** Records the acknowledgement of the oldest piece that awaits one. */
  recordAck(): void {
    const mark = this.#marks.shift();
    if (!mark) return;
    const nowMs = this.clock.monotonic();
    this.#ackedBytes = mark.sentBytes;
    this.#ackedMs = nowMs;
    this.#roundTripMs = Math.min(this.#roundTripMs ?? ROUND_TRIP_MAX_MS, nowMs - mark.sentMs);
    const bytesPerMs = (mark.sentBytes - mark.ackedBytes) / Math.max(1, nowMs - mark.ackedMs);
    const bytes = bytesPerMs * (this.#roundTripMs + QUEUE_MS);
    this.#windowBytes = Math.max(WINDOW_BYTES_MIN, Math.min(this.bytesMax, bytes));
  }

  /** Frees the room of the oldest piece that awaits an acknowledgement, without counting it as throughput. */
  recordLoss(): void {
    this.#ackedBytes = this.#marks.shift()?.sentBytes ?? this.#ackedBytes;
  }
}
