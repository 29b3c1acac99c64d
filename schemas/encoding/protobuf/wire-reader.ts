/**
 * Reads protobuf's wire format: tags, varints and lengths, bounded by the current message. Error messages match those
 * of Kubernetes' Go decoders.
 */

import { api } from '../../limits.js';
import { bufferOf } from '../../meta/buffer-of.js';

/** The bytes are not a valid message of the expected type. */
export class WireError extends Error {}

export const wire = { varint: 0, fixed64: 1, bytes: 2, groupStart: 3, groupEnd: 4, fixed32: 5 } as const;

const varintBytesMax = 10;
const groupsMax = 100;
const two32 = 2 ** 32;

const unexpectedEnd = () => new WireError('unexpected EOF');

export class WireReader {
  readonly #bytes: Buffer;
  #at = 0;
  #depth = 0;
  /** The end offset of the current message. */
  #end: number;
  /** The unsigned 32-bit halves of the last varint. */
  #low = 0;
  #high = 0;

  /** `onField` is called for each field, and may throw to end the reading. */
  constructor(
    bytes: Uint8Array,
    private readonly onField?: () => void,
  ) {
    this.#bytes = bufferOf(bytes);
    this.#end = bytes.byteLength;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#end;
  }

  /** Reads the number and wire type of the next field. `message` is the type name for errors. */
  tag(message: string): { number: number; type: number } {
    this.onField?.();
    this.#varint();
    const type = this.#low & 7;
    const number = (this.#low >>> 3) | (this.#high << 29);
    if (type === wire.groupEnd) throw new WireError(`proto: ${message}: wiretype end group for non-group`);
    if (number <= 0) {
      const tag = this.#high * two32 + this.#low;
      throw new WireError(`proto: ${message}: illegal tag ${number} (wire type ${tag})`);
    }
    return { number, type };
  }

  boolean(): boolean {
    this.#varint();
    return this.#low !== 0 || this.#high !== 0;
  }

  int32(): number {
    this.#varint();
    return this.#low | 0;
  }

  /** Returns a bigint beyond 2^53. */
  int64(): number | bigint {
    this.#varint();
    const value = (this.#high | 0) * two32 + this.#low;
    return Number.isSafeInteger(value) ? value : (BigInt(this.#high | 0) << 32n) | BigInt(this.#low);
  }

  double(): number {
    const start = this.#advance(8);
    return this.#bytes.readDoubleLE(start);
  }

  /** Invalid UTF-8 becomes U+FFFD, as when Go encodes JSON. */
  string(): string {
    return this.#text('utf8');
  }

  base64(): string {
    return this.#text('base64');
  }

  bytes(): Uint8Array {
    const start = this.#advance(this.#length());
    return this.#bytes.subarray(start, this.#at);
  }

  /**
   * Reads a length prefix, and limits the reader to that many bytes while `read` runs. `read` must consume them all.
   */
  within<T>(read: () => T): T {
    const length = this.#length();
    const outer = this.#end;
    if (length > outer - this.#at) throw unexpectedEnd();
    if (++this.#depth > api.anyDepthMax) throw new WireError('exceeded max depth'); // Schemas can be nested.
    this.#end = this.#at + length;
    const result = read();
    this.#end = outer;
    this.#depth--;
    return result;
  }

  /** Skips the value of an unknown field. */
  skip(type: number, depth = 0): void {
    if (type === wire.varint) this.#varint();
    else if (type === wire.fixed64) this.#advance(8);
    else if (type === wire.bytes) this.#advance(this.#length());
    else if (type === wire.fixed32) this.#advance(4);
    else if (type === wire.groupStart && depth < groupsMax) this.#skipGroup(depth);
    else throw new WireError(`proto: illegal wireType ${type}`);
  }

  #skipGroup(depth: number): void {
    for (;;) {
      this.#varint();
      const type = this.#low & 7;
      if (type === wire.groupEnd) return;
      this.skip(type, depth + 1);
    }
  }

  #text(encoding: BufferEncoding): string {
    const start = this.#advance(this.#length());
    return this.#bytes.toString(encoding, start, this.#at);
  }

  #length(): number {
    this.#varint();
    if (this.#high >= 0x80000000) throw new WireError('proto: negative length found during unmarshaling');
    return this.#high * two32 + this.#low;
  }

  /** Consumes `length` bytes and returns their start offset. */
  #advance(length: number): number {
    const start = this.#at;
    if (length > this.#end - start) throw unexpectedEnd();
    this.#at = start + length;
    return start;
  }

  #varint(): void {
    let low = 0;
    let high = 0;
    for (let index = 0; index < varintBytesMax; index++) {
      if (this.#at >= this.#end) throw unexpectedEnd();
      const byte = this.#bytes[this.#at++]!;
      const bits = byte & 0x7f;
      const shift = index * 7;
      if (shift < 32) low |= bits << shift;
      if (shift > 25) high |= shift < 32 ? bits >>> (32 - shift) : bits << (shift - 32);
      if (byte < 0x80) {
        this.#low = low >>> 0;
        this.#high = high >>> 0;
        return;
      }
    }
    throw new WireError('proto: integer overflow');
  }
}
