/**
 * Compresses a streamed response. Each write is deflated on its own and flushed, so the client can read it at once, and
 * an idle watch holds no compressor, which would take 256 kB.
 */
import { constants, crc32, deflateRawSync } from 'node:zlib';
import type { ResponseSink } from '../api-request.js';

const GZIP_HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]);
/** An empty stored block. Go's reader delivers what it has decoded only when it sees one. */
const FLUSH = Buffer.from([0, 0, 0, 0xff, 0xff]);
const LAST_BLOCK = Buffer.from([1, 0, 0, 0xff, 0xff]);
/** Single events go to many watchers, so they are only framed: compressing them would cost more than it saves. */
const DEFLATE_BYTES_MIN = 16 * 1024;

function blocksOf(bytes: Uint8Array): readonly Uint8Array[] {
  if (bytes.length >= DEFLATE_BYTES_MIN)
    return [deflateRawSync(bytes, { level: constants.Z_BEST_SPEED, finishFlush: constants.Z_SYNC_FLUSH })];
  const header = Buffer.alloc(5);
  header.writeUInt16LE(bytes.length, 1);
  header.writeUInt16LE(0xffff - bytes.length, 3);
  return [header, bytes, FLUSH];
}

export class GzipSink implements ResponseSink {
  #checksum = 0;
  #length = 0;

  constructor(private readonly sink: ResponseSink) {
    sink.write(GZIP_HEADER);
  }

  write(bytes: Uint8Array): boolean {
    this.#checksum = crc32(bytes, this.#checksum);
    this.#length = (this.#length + bytes.length) >>> 0;
    return this.sink.write(Buffer.concat(blocksOf(bytes)));
  }

  end(): void {
    const trailer = Buffer.alloc(8);
    trailer.writeUInt32LE(this.#checksum, 0);
    trailer.writeUInt32LE(this.#length, 4);
    this.sink.write(Buffer.concat([LAST_BLOCK, trailer]));
    this.sink.end();
  }

  abort(): void {
    this.sink.abort();
  }

  get queuedBytes(): number {
    return this.sink.queuedBytes;
  }

  onDrain(fn: () => void): void {
    this.sink.onDrain(fn);
  }

  onClose(fn: () => void): void {
    this.sink.onClose(fn);
  }
}
