/**
 * Times out request bodies that never finish and responses that are not read. One periodic sweep checks all of them,
 * which is cheaper than a timer per request.
 */
const CHECK_INTERVAL_MS = 10_000;
/** Gives a body one minute, the same as the timeout that Node enforces for HTTP/1.1. */
const CHECKS_MAX = 6;

/**
 * A node in a linked list, ordered by start time. A Map would be resized constantly as batches of requests come and go.
 */
export interface OpenBody<Source> {
  readonly source: Source;
  readonly startedAtCheck: number;
  before: OpenBody<Source> | undefined;
  after: OpenBody<Source> | undefined;
  isOpen: boolean;
}

export class OverdueBodies<Source extends object> {
  #first: OpenBody<Source> | undefined;
  #last: OpenBody<Source> | undefined;
  #checks = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly onOverdue: (source: Source) => void,
    private readonly checkIntervalMs = CHECK_INTERVAL_MS,
  ) {}

  /** Returns the handle to pass to `stop`. */
  begin(source: Source): OpenBody<Source> {
    const body: OpenBody<Source> = {
      source,
      startedAtCheck: this.#checks,
      before: this.#last,
      after: undefined,
      isOpen: true,
    };
    if (this.#last) this.#last.after = body;
    else this.#first = body;
    this.#last = body;
    this.#timer ??= setInterval(() => this.#check(), this.checkIntervalMs).unref();
    return body;
  }

  /** Idempotent. */
  stop(body: OpenBody<Source>): void {
    if (!body.isOpen) return;
    body.isOpen = false;
    const { before, after } = body;
    if (before) before.after = after;
    else this.#first = after;
    if (after) after.before = before;
    else this.#last = before;
  }

  #check(): void {
    this.#checks++;
    for (let body = this.#first; body && this.#checks - body.startedAtCheck > CHECKS_MAX; body = this.#first) {
      this.stop(body);
      this.onOverdue(body.source);
    }
    if (this.#first) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
