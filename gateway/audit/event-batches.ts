/**
 * Sends audit events to a webhook in batches, so that requests do not wait for it. As in Kubernetes, events are dropped
 * if the webhook cannot keep up.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { AuditSink } from './audited-request.js';

export interface BatchLimits {
  /** A batch is sent after this time, or as soon as it has `eventsMax` events. */
  readonly waitMs: number;
  readonly eventsMax: number;
  /** The maximum number of buffered events. Further events are dropped. */
  readonly bufferMax: number;
}

interface BatchDependencies {
  readonly clock: Clock;
  /** Rejects if the webhook did not accept the batch. */
  post(body: Buffer, timeoutMs: number): Promise<unknown>;
  lost(events: number, cause: Error): void;
}

/** Size limits are needed too, because one event may contain a whole list. */
const [WAITING_CHARS_MAX, BATCH_CHARS_MAX] = [64 * 1024 * 1024, 10 * 1024 * 1024];
const POST_TIMEOUT_MS = 30_000;
/** A shorter timeout for use during shutdown. */
const SHUTDOWN_POST_TIMEOUT_MS = 3_000;
/** The delay before each retry. */
const RETRY_DELAYS_MS = [10_000, 15_000, 22_500, 33_750];
/** Kubernetes omits `kind` and `apiVersion` from the items of a list. */
const TYPE_META = '"kind":"Event","apiVersion":"audit.k8s.io/v1",';

export class EventBatches implements AuditSink {
  readonly #waiting: string[] = [];
  #waitingChars = 0;
  #timer: Timer | undefined;
  #sending: Promise<void> | undefined;
  #resume: (() => void) | undefined;
  #isClosed = false;

  constructor(
    private readonly limits: BatchLimits,
    private readonly deps: BatchDependencies,
  ) {}

  async write(line: string): Promise<void> {
    const { bufferMax, eventsMax } = this.limits;
    if (this.#waiting.length >= bufferMax || this.#waitingChars + line.length > WAITING_CHARS_MAX)
      return this.deps.lost(1, new Error('audit buffer queue blocked'));
    this.#waiting.push(line);
    this.#waitingChars += line.length;
    if (this.#waiting.length >= eventsMax) this.#send();
    else this.#sendLater();
  }

  /** Sends the buffered events without retries. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#resume?.();
    await this.#sending;
    while (this.#waiting.length > 0 && (await this.#post(this.#takeBatch())));
    if (this.#waiting.length > 0) this.deps.lost(this.#waiting.length, new Error('audit backend shut down'));
  }

  #sendLater(): void {
    if (this.#sending || this.#isClosed) return;
    this.#timer ??= this.deps.clock.after(this.limits.waitMs, () => this.#send());
  }

  #send(): void {
    if (this.#sending || this.#isClosed) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#sending = this.#sendFull().finally(() => {
      this.#sending = undefined;
      if (this.#waiting.length > 0) this.#sendLater();
    });
  }

  async #sendFull(): Promise<void> {
    do await this.#post(this.#takeBatch());
    while (this.#waiting.length >= this.limits.eventsMax && !this.#isClosed);
  }

  /** Takes the oldest events that fit into one batch, and at least one. */
  #takeBatch(): readonly string[] {
    let [count, chars] = [0, 0];
    for (const line of this.#waiting) {
      if (count === this.limits.eventsMax || (count > 0 && chars + line.length > BATCH_CHARS_MAX)) break;
      count++;
      chars += line.length;
    }
    this.#waitingChars -= chars;
    return this.#waiting.splice(0, count);
  }

  /** Posts one batch, with retries. Returns false if its events were dropped. */
  async #post(lines: readonly string[]): Promise<boolean> {
    const items = lines.map((line) => line.replace(TYPE_META, '').trimEnd()).join(',');
    const body = Buffer.from(`{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[${items}]}`);
    for (let tries = 0; ; tries++) {
      try {
        await this.deps.post(body, this.#isClosed ? SHUTDOWN_POST_TIMEOUT_MS : POST_TIMEOUT_MS);
        return true;
      } catch (error) {
        const pauseMs = RETRY_DELAYS_MS[tries];
        if (pauseMs !== undefined && !this.#isClosed) await this.#pause(pauseMs);
        else {
          this.deps.lost(lines.length, error as Error);
          return false;
        }
      }
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.deps.clock.after(ms, resolve);
      this.#resume = () => {
        timer.cancel();
        resolve();
      };
    });
  }
}
