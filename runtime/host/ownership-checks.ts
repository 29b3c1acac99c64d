/**
 * Confirms with the store that this host still owns a shard. A former owner receives the same asks as its successor
 * until it notices its loss, so it must not reject an ask that the successor may commit.
 */
export class OwnershipChecks {
  #last: Promise<void> = Promise.resolve();
  #waiting: Promise<void> | undefined;

  /** Resolves after a `check` that began after this call. One runs at a time, and all waiting calls share the next. */
  confirm(check: () => Promise<void>): Promise<void> {
    const start = (): Promise<void> => {
      this.#waiting = undefined;
      return check();
    };
    this.#waiting ??= this.#last.then(start, start);
    this.#last = this.#waiting;
    return this.#waiting;
  }
}
