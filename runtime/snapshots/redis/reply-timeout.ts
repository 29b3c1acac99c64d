/**
 * Closes a Redis connection that stays silent while replies are due. Silence is counted in steps, between which the
 * event loop reads its sockets. A single timer, such as the client's `socketTimeout`, would fire after any long stall
 * of this process, before the replies that have already arrived are read.
 */
import type { Redis } from 'ioredis';
import type { Clock } from '../../process/clock.js';

const STEP_MS = 100;

export class ReplyTimeout {
  #isRunning = false;

  constructor(
    private readonly redis: Redis,
    private readonly clock: Clock,
    private readonly timeoutMs: number,
  ) {}

  /** Call whenever a command is sent. */
  start(): void {
    if (!this.#isRunning) this.#step(0);
  }

  #step(silentMs: number): void {
    const { stream } = this.redis;
    const { bytesRead } = stream;
    this.#isRunning = true;
    this.clock.after(STEP_MS, () => {
      this.#isRunning = false;
      if (this.redis.commandQueue.length === 0 || this.redis.stream.destroyed) return;
      if (this.redis.stream !== stream || stream.bytesRead !== bytesRead) this.#step(0);
      else if (silentMs + STEP_MS < this.timeoutMs) this.#step(silentMs + STEP_MS);
      else stream.destroy(new Error(`timeout: no reply within ${this.timeoutMs} ms`));
    });
  }
}
