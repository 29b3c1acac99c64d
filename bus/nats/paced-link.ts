/**
 * The paced transfers across one node's link. They share a window, and the one with the least data left goes first, so
 * that a Secret does not wait for a large ConfigMap. Events keep their order on each subject.
 */
import type { BusClock, BusTimer } from '../ports.js';
import type { Connection } from './connection.js';
import { natsLimits } from './limits.js';
import { SendWindow } from './send-window.js';
import { encodePiece } from './wire.js';

export interface Transfer {
  readonly id: number;
  readonly wire: string;
  readonly message: Buffer;
  /** See `Piece` in wire.ts. */
  readonly ackTo: string;
  readonly digest: string;
  readonly request: number;
  /** The reply subject, if the message is a request. */
  readonly reply: string | undefined;
  readonly isEvent: boolean;
  readonly sinceMs: number;
  sentBytes: number;
}

export interface PacedLinkDependencies {
  readonly connection: Pick<Connection, 'publish' | 'payloadBytesMax'>;
  readonly clock: BusClock;
  /** Called when a transfer is complete or abandoned. */
  readonly onRemoved: (transfer: Transfer) => void;
}

/** The acknowledged length that means that the receiver has missed a piece. */
export const PIECE_MISSED = -1;
/** Enough for 100 Mbit/s at a round trip of 80 ms. */
const WINDOW_BYTES_MAX = 1024 * 1024;
/** After this time without an acknowledgement, an empty piece requests one, in case the last piece was lost. */
const PROBE_MS = 5_000;
/** The transfers are abandoned after this many probes, which outlasts the silence that an agent tolerates. */
const PROBES_MAX = 15;

export class PacedLink {
  /** In the order of submission. */
  readonly transfers = new Map<number, Transfer>();
  /** The pieces that await an acknowledgement, oldest first, each with the offset of its end. */
  readonly #inFlight: { readonly id: number; readonly end: number }[] = [];
  readonly #window: SendWindow;
  #timer: BusTimer | undefined;

  constructor(private readonly dependencies: PacedLinkDependencies) {
    this.#window = new SendWindow(dependencies.clock, WINDOW_BYTES_MAX);
  }

  /** Whether the link is so fast that pacing gains nothing. */
  get isFast(): boolean {
    return this.#window.isFullyOpen;
  }

  add(transfer: Transfer): void {
    this.transfers.set(transfer.id, transfer);
    if (this.transfers.size === 1) this.#probeLater(PROBES_MAX);
    // The requester learns at once that its reply exists, even if other transfers go first.
    if (transfer.request > 0) this.#sendPiece(transfer, 0);
    this.#fillWindow();
  }

  /**
   * Handles the acknowledgement of the piece that ends at `end`. The receiver has `receivedBytes`, which is more than
   * was sent if it kept them from an interrupted transfer. Returns false if no such piece is in flight.
   */
  handleAck(id: number, end: number, receivedBytes: number): boolean {
    const index = this.#inFlight.findIndex((piece) => piece.id === id && piece.end === end);
    if (index < 0) return false;
    this.#inFlight.splice(0, index + 1);
    for (let lost = 0; lost < index; lost++) this.#window.recordLoss();
    this.#window.recordAck();
    this.#probeLater(PROBES_MAX);
    const transfer = this.transfers.get(id);
    if (transfer && receivedBytes !== PIECE_MISSED && receivedBytes < transfer.message.length)
      transfer.sentBytes = Math.max(transfer.sentBytes, receivedBytes);
    else if (transfer) this.remove(transfer);
    this.#fillWindow();
    return true;
  }

  remove(transfer: Transfer): void {
    if (!this.transfers.delete(transfer.id)) return;
    if (this.transfers.size === 0) this.#timer?.cancel();
    this.dependencies.onRemoved(transfer);
  }

  clear(): void {
    for (const transfer of this.transfers.values()) this.remove(transfer);
  }

  #fillWindow(): void {
    const { connection } = this.dependencies;
    while (!this.#window.isFull) {
      const transfer = this.#next();
      if (!transfer) return;
      if (transfer.message.length > natsLimits.unpacedBytesMax) {
        this.#sendPiece(transfer, Math.min(this.#window.pieceBytes, connection.payloadBytesMax / 2));
        continue;
      }
      // A small event, which only had to wait for its turn.
      connection.publish(transfer.wire, transfer.message);
      this.remove(transfer);
    }
  }

  #next(): Transfer | undefined {
    const busySubjects = new Set<string>();
    let next: Transfer | undefined;
    for (const transfer of this.transfers.values()) {
      if (unsentBytes(transfer) === 0 || busySubjects.has(transfer.wire)) continue;
      if (transfer.isEvent) busySubjects.add(transfer.wire);
      if (!next || unsentBytes(transfer) < unsentBytes(next)) next = transfer;
    }
    return next;
  }

  /** A piece that cannot be published counts as lost. */
  #sendPiece(transfer: Transfer, bytesMax: number): void {
    const { id, wire, message, ackTo, digest, request, reply, sentBytes: offset } = transfer;
    const bytes = message.subarray(offset, offset + bytesMax);
    transfer.sentBytes += bytes.length;
    this.#inFlight.push({ id, end: transfer.sentBytes });
    this.#window.recordSent(bytes.length, true);
    const piece = { transfer: id, offset, totalBytes: message.length, bytes, ackTo, digest, request };
    this.dependencies.connection.publish(wire, encodePiece(piece), reply);
  }

  #probeLater(probesLeft: number): void {
    this.#timer?.cancel();
    this.#timer = this.dependencies.clock.after(PROBE_MS, () => {
      const [oldest] = this.transfers.values();
      if (!oldest || probesLeft === 0) return this.clear();
      this.#probeLater(probesLeft - 1);
      this.#sendPiece(oldest, 0);
    });
  }
}

const unsentBytes = ({ message, sentBytes }: Transfer): number => message.length - sentBytes;
