/** A single-reader queue with back-pressure: writers wait while it is over its limit. */
export class BoundedQueue<T> implements AsyncIterable<T> {
  #items: T[] = [];
  #weight = 0;
  #isClosed = false;
  #reader: (() => void) | undefined;
  #writers: (() => void)[] = [];

  constructor(
    private readonly weightMax: number,
    private readonly weightOf: (item: T) => number,
    private readonly onTaken: (item: T) => void = () => undefined,
  ) {}

  get isFull(): boolean {
    return this.#weight > this.weightMax;
  }

  /** Always accepts the item, and resolves when there is room for more. Does nothing after `close`. */
  push(item: T): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    this.#items.push(item);
    this.#weight += this.weightOf(item);
    this.#reader?.();
    return this.isFull ? new Promise((resolve) => this.#writers.push(resolve)) : Promise.resolve();
  }

  /** Closes the queue. Queued items can still be read. */
  close(): void {
    this.#isClosed = true;
    this.#reader?.();
    this.#releaseWriters();
  }

  /** Closes the queue and discards its items. */
  abort(): void {
    this.#items = [];
    this.#weight = 0;
    this.close();
  }

  [Symbol.asyncIterator](): AsyncIterator<T, undefined> {
    return { next: () => this.#next() };
  }

  async #next(): Promise<IteratorResult<T, undefined>> {
    while (this.#items.length === 0) {
      if (this.#isClosed) return { done: true, value: undefined };
      await new Promise<void>((resolve) => {
        this.#reader = resolve;
      });
      this.#reader = undefined;
    }
    const item = this.#items.shift() as T;
    this.#weight -= this.weightOf(item);
    if (!this.isFull) this.#releaseWriters();
    this.onTaken(item);
    return { done: false, value: item };
  }

  #releaseWriters(): void {
    const writers = this.#writers;
    this.#writers = [];
    for (const writer of writers) writer();
  }
}
