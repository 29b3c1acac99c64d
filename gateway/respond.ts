/** Builds responses. */
import { InternalError, type Status, StatusError } from '../schemas/errors.js';
import { NoPageError, TooManyWaitingError, UnavailableApiError } from './http-errors.js';
import type { BodyResponse, ResponseHeaders } from './api-request.js';

export const JSON_TYPE = 'application/json';

/** Large bodies are sent in chunks of this size, because http2 counts queued output against a per-session limit. */
export const CHUNK_BYTES = 64 * 1024;

export function bytesResponse(
  status: number,
  body: Uint8Array | readonly Uint8Array[],
  contentType = JSON_TYPE,
  headers?: ResponseHeaders,
): BodyResponse {
  return {
    status,
    headers: headers ? { 'content-type': contentType, ...headers } : { 'content-type': contentType },
    body,
  };
}

export function jsonResponse(status: number, value: unknown, headers?: ResponseHeaders): BodyResponse {
  return bytesResponse(status, Buffer.from(`${JSON.stringify(value)}\n`), JSON_TYPE, headers);
}

export function textResponse(status: number, text: string): BodyResponse {
  return bytesResponse(status, Buffer.from(text), 'text/plain; charset=utf-8', { 'x-content-type-options': 'nosniff' });
}

/**
 * Converts any error to the response that Kubernetes sends. Anything but a StatusError becomes an internal error, with
 * its message hidden.
 */
export function errorResponse(error: unknown): BodyResponse {
  if (error instanceof NoPageError) return textResponse(404, '404 page not found\n');
  if (error instanceof UnavailableApiError) return textResponse(503, `${error.message}\n`);
  if (error instanceof TooManyWaitingError) {
    const page = textResponse(429, `${error.message}\n`);
    return { ...page, headers: { ...page.headers, 'retry-after': '1' } };
  }
  const status: Status =
    error instanceof StatusError ? error.toStatus() : new InternalError('unexpected error').toStatus();
  const headers: ResponseHeaders = {};
  if (status.details?.retryAfterSeconds) headers['retry-after'] = String(status.details.retryAfterSeconds);
  return jsonResponse(status.code ?? 500, status, headers);
}

/** Packs small pieces into chunks of up to 64 kB. Pieces larger than a quarter of that are sliced instead of copied. */
export class ChunkWriter {
  readonly #chunks: Uint8Array[] = [];
  #open: Buffer | undefined;
  #used = 0;

  add(piece: Uint8Array): void {
    if (piece.length > CHUNK_BYTES / 4) {
      this.#seal();
      for (let at = 0; at < piece.length; at += CHUNK_BYTES) this.#chunks.push(piece.subarray(at, at + CHUNK_BYTES));
      return;
    }
    if (!this.#open || this.#used + piece.length > CHUNK_BYTES) this.#begin();
    (this.#open as Buffer).set(piece, this.#used);
    this.#used += piece.length;
  }

  addText(text: string): void {
    this.add(Buffer.from(text));
  }

  #begin(): void {
    this.#seal();
    this.#open = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    this.#used = 0;
  }

  #seal(): void {
    if (this.#open && this.#used > 0) this.#chunks.push(this.#open.subarray(0, this.#used));
    this.#open = undefined;
  }

  /** Returns the chunks. Nothing may be added afterwards. */
  end(): readonly Uint8Array[] {
    this.#seal();
    return this.#chunks;
  }
}
