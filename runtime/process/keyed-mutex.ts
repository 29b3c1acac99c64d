/** Runs one task at a time per key, in call order. */
export class KeyedMutex {
  readonly #last = new Map<string, Promise<unknown>>();

  run<T>(key: string, work: () => Promise<T>): Promise<T> {
    const mine = (this.#last.get(key) ?? Promise.resolve()).then(work, work);
    const settled = mine.then(
      () => {},
      () => {},
    );
    this.#last.set(key, settled);
    void settled.then(() => {
      if (this.#last.get(key) === settled) this.#last.delete(key);
    });
    return mine;
  }

  /** Waits for the key like a task. Resolves with the function that releases it, which is idempotent. */
  acquire(key: string): Promise<() => void> {
    return new Promise((acquired) => void this.run(key, () => new Promise<void>((release) => acquired(release))));
  }
}
