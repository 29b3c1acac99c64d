/** Buffers request bodies, with size limits. */
import type { Readable } from 'node:stream';
import { RequestEntityTooLargeError, type StatusError, TooManyRequestsError } from '../../schemas/errors.js';
import { api } from '../../schemas/limits.js';
import type { RequestHandler } from '../api-request.js';
import { splitTarget } from '../query.js';
import { parseResourcePath } from '../resource-path.js';

const BODY_BYTES_MAX = api.requestBytesMax;
/** The limit for all incomplete bodies together. It is needed because bodies are read before authentication. */
const UNFINISHED_BYTES_MAX = 256 * 1024 * 1024;
let unfinishedBytes = 0;

/**
 * Whether a request is proxied to a pod, service, node or aggregated API. Its body is streamed and has no size limit,
 * since only a few chunks are in memory at a time.
 */
export const isProxied = (core: Pick<RequestHandler, 'isProxied'>, target: string): boolean =>
  (target.includes('/proxy') && parseResourcePath(splitTarget(target).path)?.subresource === 'proxy') ||
  core.isProxied?.(target) === true;

export type BodyDone = (error: StatusError | undefined, body: Uint8Array | undefined) => void;

export function tooLargeError(): RequestEntityTooLargeError {
  return new RequestEntityTooLargeError(`limit is ${BODY_BYTES_MAX}`);
}

/** Whether Content-Length already exceeds the limit. */
export function exceedsBodyLimit(contentLength: string | undefined): boolean {
  return contentLength !== undefined && Number(contentLength) > BODY_BYTES_MAX;
}

const BODY = Symbol('body');

/**
 * Node retains the streams of an HTTP/2 session long after they close. Per-stream closures would keep their requests
 * alive, so all streams share the same listeners, and a body's state is dropped when it is complete.
 */
interface Source extends Readable {
  [BODY]?: UnfinishedBody | undefined;
}

/** Collects the chunks of one body. */
class UnfinishedBody {
  #first: Buffer | undefined;
  #rest: Buffer[] | undefined;
  #length = 0;
  /** How many bytes of this body are counted in `unfinishedBytes`. */
  #counted = 0;

  constructor(
    private readonly source: Source,
    private readonly done: BodyDone,
  ) {}

  add(chunk: Buffer): void {
    this.#length += chunk.length;
    if (!this.#first)
      this.#first = chunk; // Most bodies are a single chunk and need no accounting.
    else {
      (this.#rest ??= [this.#first]).push(chunk);
      this.#count();
    }
  }

  #count(): void {
    if (this.#counted === 0) this.source.once('close', forget);
    unfinishedBytes += this.#length - this.#counted;
    this.#counted = this.#length;
    if (this.#length > BODY_BYTES_MAX) this.#refuse(tooLargeError());
    else if (unfinishedBytes > UNFINISHED_BYTES_MAX)
      this.#refuse(new TooManyRequestsError('too many request bodies are in flight'));
  }

  #refuse(error: StatusError): void {
    this.release();
    this.done(error, undefined);
  }

  end(): void {
    this.release();
    this.done(undefined, this.#rest ? Buffer.concat(this.#rest, this.#length) : this.#first);
  }

  release(): void {
    unfinishedBytes -= this.#counted;
    this.source[BODY] = undefined;
  }
}

function take(this: Source, chunk: Buffer): void {
  this[BODY]?.add(chunk);
}

function end(this: Source): void {
  this[BODY]?.end();
}

function forget(this: Source): void {
  this[BODY]?.release();
}

/**
 * Calls `done` once, or never if the client disconnects first. Uses a callback instead of a promise, because every
 * write takes this path.
 */
export function readBody(source: Readable, done: BodyDone): void {
  (source as Source)[BODY] = new UnfinishedBody(source, done);
  source.on('data', take);
  source.on('end', end);
}
