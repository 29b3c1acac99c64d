/** Joins the pieces into which a runtime splits long lines, and splits them again for log collectors. Pure. */
import {
  FULL,
  HEADER_BYTES,
  linesOf,
  NEWLINE,
  PARTIAL,
  STREAM_AT,
  TAG_AT,
} from '../../../../node-agent/log-files/cri-text.js';

/** A longer line stays several records. */
const RECORD_BYTES_MAX = 1024 ** 2;
/** containerd's default, which collectors' buffers are sized for. */
const PIECE_BYTES = 16 * 1024;
const END = Buffer.of(NEWLINE);

interface OpenLine {
  readonly header: Buffer;
  readonly pieces: Buffer[];
  bytes: number;
}

export class PieceJoiner {
  /** By stream, because the two streams' pieces may interleave. */
  readonly #open = new Map<number, OpenLine>();

  get isJoining(): boolean {
    return this.#open.size > 0;
  }

  /** Returns the records that are complete. A joined record has the time of its first piece. */
  push(text: Buffer): Buffer {
    const parts: Buffer[] = [];
    for (const line of linesOf(text)) {
      const [stream, tag] = [line[STREAM_AT]!, line[TAG_AT]!];
      let open = this.#open.get(stream);
      if (!open && tag === FULL) {
        parts.push(line);
        continue;
      }
      if (!open)
        this.#open.set(stream, (open = { header: Buffer.from(line.subarray(0, HEADER_BYTES)), pieces: [], bytes: 0 }));
      open.pieces.push(Buffer.from(line.subarray(HEADER_BYTES, -1)));
      open.bytes += line.length - HEADER_BYTES - 1;
      if (tag === FULL || open.bytes >= RECORD_BYTES_MAX) parts.push(this.#take(stream, tag));
    }
    return Buffer.concat(parts);
  }

  /** Returns the unfinished lines as partial records. */
  flush(): Buffer {
    return Buffer.concat([...this.#open.keys()].map((stream) => this.#take(stream, PARTIAL)));
  }

  #take(stream: number, tag: number): Buffer {
    const { header, pieces } = this.#open.get(stream)!;
    this.#open.delete(stream);
    header[TAG_AT] = tag;
    return Buffer.concat([header, ...pieces, END]);
  }
}

export function splitRecords(text: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (const line of linesOf(text)) {
    const header = Buffer.from(line.subarray(0, HEADER_BYTES));
    header[TAG_AT] = PARTIAL;
    let at = HEADER_BYTES;
    for (; line.length - 1 - at > PIECE_BYTES; at += PIECE_BYTES)
      parts.push(header, line.subarray(at, at + PIECE_BYTES), END);
    parts.push(line.subarray(0, HEADER_BYTES), line.subarray(at));
  }
  return Buffer.concat(parts);
}
