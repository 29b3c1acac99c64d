/** Sends large responses in chunks, with back-pressure. Unread responses are limited in total size and in time. */
import { Readable, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import { TooManyRequestsError } from '../../schemas/errors.js';
import type { ApiResponse } from '../api-request.js';
import { CHUNK_BYTES, errorResponse } from '../respond.js';
import { type OpenBody, OverdueBodies } from './overdue-bodies.js';

type Body = Uint8Array | readonly Uint8Array[];

/** The total size of unsent large responses: enough for fifty lists of 5,000 pods. */
const UNTAKEN_BYTES_MAX = 512 * 1024 * 1024;

export function byteLength(body: Body): number {
  if (body instanceof Uint8Array) return body.length;
  let length = 0;
  for (const chunk of body) length += chunk.length;
  return length;
}

/** Tracks the timeout of the chunk that a response is currently sending. */
interface Taking {
  waiting: OpenBody<Writable> | undefined;
}

export class LargeResponses {
  /** Aborts responses whose client has read nothing for a minute. */
  readonly #waiting: OverdueBodies<Writable>;
  #untakenBytes = 0;

  constructor(
    private readonly untakenBytesMax = UNTAKEN_BYTES_MAX,
    checkIntervalMs?: number,
  ) {
    this.#waiting = new OverdueBodies((target) => target.destroy(), checkIntervalMs);
  }

  /** Returns the response, or a 429 if it would exceed the limit on unsent bytes. */
  admit(response: ApiResponse): ApiResponse {
    if (response.run) return response;
    const length = byteLength(response.body);
    if (length <= CHUNK_BYTES || this.#untakenBytes + length <= this.untakenBytesMax) return response;
    return errorResponse(new TooManyRequestsError('too many large responses are in flight'));
  }

  /**
   * Resolves when the body is written or the client has disconnected. Never rejects. Gzip runs at level 1, off the main
   * thread.
   */
  async send(target: Writable, body: Body, isGzipped = false): Promise<void> {
    const length = byteLength(body);
    this.#untakenBytes += length;
    const taking: Taking = { waiting: undefined };
    const source = Readable.from(this.#taken(target, body, taking), { objectMode: true, highWaterMark: 1 });
    const gzip = () => createGzip({ level: constants.Z_BEST_SPEED, chunkSize: CHUNK_BYTES });
    await (isGzipped ? pipeline(source, gzip(), target) : pipeline(source, target)).catch(() => undefined);
    this.#untakenBytes -= length;
    if (taking.waiting) this.#waiting.stop(taking.waiting);
  }

  *#taken(target: Writable, body: Body, taking: Taking): Generator<Uint8Array> {
    for (const chunk of chunksOf(body)) {
      if (taking.waiting) this.#waiting.stop(taking.waiting);
      taking.waiting = this.#waiting.begin(target);
      yield chunk;
    }
  }
}

function* chunksOf(body: Body): Generator<Uint8Array> {
  if (!(body instanceof Uint8Array)) yield* body;
  else for (let at = 0; at < body.length; at += CHUNK_BYTES) yield body.subarray(at, at + CHUNK_BYTES);
}

export const largeResponses = new LargeResponses();

/**
 * Calls the response's `onSent` once it has been sent. `sending` is undefined if it was small or the client was gone.
 */
export function whenSent({ onSent }: ApiResponse, sending: Promise<void> | undefined): void {
  if (onSent && sending) void sending.then(onSent);
  else onSent?.();
}
