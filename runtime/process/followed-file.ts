/** A small JSON file that another process replaces atomically, and that this one rereads while it runs. */
import { readFileSync } from 'node:fs';
import type { Clock, Timer } from './clock.js';

/** Shorter than the start of a failover manager, so that hosts wait for a replica before a failover is possible. */
const POLL_INTERVAL_MS = 250;

/** A value that may change while the process runs. */
export interface Followed<T> {
  readonly current: T;
  /** Calls `listener` after each change. Returns a function that removes it. */
  listen(listener: () => void): () => void;
}

/** Polls only while it has a listener. */
export class FollowedFile<T> implements Followed<T> {
  readonly #listeners = new Set<() => void>();
  #text: string;
  #value: T;
  #timer: Timer | undefined;

  /** Throws if the file cannot be read. After a later failure, the last value stays in effect. */
  constructor(
    private readonly file: string,
    private readonly clock: Clock,
    private readonly intervalMs = POLL_INTERVAL_MS,
  ) {
    this.#text = readFileSync(file, 'utf8');
    this.#value = JSON.parse(this.#text);
  }

  get current(): T {
    if (this.#listeners.size === 0) this.#reread();
    return this.#value;
  }

  listen(listener: () => void): () => void {
    if (this.#listeners.size === 0) this.#schedulePoll();
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) this.#timer?.cancel();
    };
  }

  #schedulePoll(): void {
    this.#timer = this.clock.after(this.intervalMs, () => {
      this.#schedulePoll();
      if (this.#reread()) for (const listener of this.#listeners) listener();
    });
  }

  /** Returns whether the content has changed. */
  #reread(): boolean {
    try {
      const text = readFileSync(this.file, 'utf8');
      if (text === this.#text) return false;
      this.#value = JSON.parse(text);
      this.#text = text;
      return true;
    } catch {
      return false;
    }
  }
}
