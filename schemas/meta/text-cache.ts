/** A cache whose keys come from users' objects. One key can have megabytes, so their number alone is no bound. */
const KEYS_LENGTH_MAX = 4 * 1024 * 1024;

export class TextCache<V> {
  readonly #values = new Map<string, V>();
  #keysLength = 0;

  constructor(private readonly sizeMax: number) {}

  get size(): number {
    return this.#values.size;
  }

  get(key: string): V | undefined {
    return this.#values.get(key);
  }

  /** A full cache is emptied first. */
  set(key: string, value: V): void {
    if (this.#values.size >= this.sizeMax || this.#keysLength > KEYS_LENGTH_MAX) this.clear();
    this.#values.set(key, value);
    this.#keysLength += key.length;
  }

  clear(): void {
    this.#values.clear();
    this.#keysLength = 0;
  }
}
