/**
 * Writes protobuf (https://protobuf.dev/programming-guides/encoding/) into one growing buffer. Unlike the table-driven
 * codec in runtime/grpc, it allocates nothing per field, which matters for every log line.
 */
const VARINT = 0;
const FIXED64 = 1;
const BYTES = 2;
/** The longest tag and varint. */
const HEADER_BYTES_MAX = 16;

export class ProtoWriter {
  #buffer = Buffer.allocUnsafe(16 * 1024);
  #length = 0;

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** `value` is a non-negative safe integer. */
  whole(field: number, value: number): void {
    this.#tag(field, VARINT, 0);
    this.#varint(value);
  }

  fixed64(field: number, value: bigint): void {
    this.#tag(field, FIXED64, 0);
    this.#length = this.#buffer.writeBigUInt64LE(BigInt.asUintN(64, value), this.#length);
  }

  /** With the encoding `hex`, writes a bytes field. */
  text(field: number, value: string, encoding: 'utf8' | 'hex' = 'utf8'): void {
    const size = Buffer.byteLength(value, encoding);
    this.#tag(field, BYTES, size);
    this.#varint(size);
    this.#length += this.#buffer.write(value, this.#length, encoding);
  }

  /** Writes the fields that `write` adds as a nested message. */
  message(field: number, write: () => void): void {
    this.#tag(field, BYTES, 0);
    const start = ++this.#length; // One byte is reserved for the size, which is not known yet.
    write();
    const size = this.#length - start;
    let extra = 0;
    for (let rest = size; rest > 0x7f; rest >>>= 7) extra++;
    this.#reserve(extra);
    if (extra > 0) this.#buffer.copyWithin(start + extra, start, start + size);
    this.#length = start - 1;
    this.#varint(size);
    this.#length += size;
  }

  #tag(field: number, type: number, payloadBytes: number): void {
    this.#reserve(HEADER_BYTES_MAX + payloadBytes);
    this.#varint(field * 8 + type);
  }

  #varint(value: number): void {
    let rest = value;
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) this.#buffer[this.#length++] = (rest % 0x80) | 0x80;
    this.#buffer[this.#length++] = rest;
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(2 * (this.#length + count));
    this.#buffer.copy(larger, 0, 0, this.#length);
    this.#buffer = larger;
  }
}
