/** A ResponseSink on a node stream (an http2 stream, or an HTTP/1.1 response). */
import type { Writable } from 'node:stream';
import type { ResponseSink } from '../api-request.js';

export class WritableSink implements ResponseSink {
  #isFinished = false;
  #closeListeners: (() => void)[] = [];

  constructor(private readonly stream: Writable) {
    this.#isFinished = stream.destroyed;
    const over = () => this.#handleClosed();
    stream.on('close', over);
    stream.on('error', over);
  }

  write(bytes: Uint8Array): boolean {
    return this.#isFinished || this.stream.write(bytes);
  }

  end(): void {
    if (this.#isFinished) return;
    this.stream.end();
    this.#handleClosed();
  }

  abort(): void {
    if (this.#isFinished) return;
    this.stream.destroy();
    this.#handleClosed();
  }

  get queuedBytes(): number {
    return this.stream.writableLength;
  }

  onDrain(fn: () => void): void {
    this.stream.once('drain', fn);
  }

  onClose(fn: () => void): void {
    if (this.#isFinished) fn();
    else this.#closeListeners.push(fn);
  }

  #handleClosed(): void {
    this.#isFinished = true;
    const listeners = this.#closeListeners;
    this.#closeListeners = [];
    for (const listener of listeners) listener();
  }
}
