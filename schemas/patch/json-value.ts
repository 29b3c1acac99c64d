/**
 * Helpers for immutable JSON values. A number that a double would round is an ExactNumber object, which must not be
 * mistaken for a JSON object.
 */

export type JsonObject = Record<string, unknown>;

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Number);
}

/** Reads own properties only, so that `toString` and `__proto__` are ordinary keys. */
export function valueAt(object: JsonObject, key: string): unknown {
  return Object.hasOwn(object, key) ? object[key] : undefined;
}

/** Sets an own property, even for `__proto__`, where assignment would set the prototype. */
export function setOwn(object: JsonObject, key: string, value: unknown): void {
  if (key === '__proto__') {
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  } else {
    object[key] = value;
  }
}

/** Collects changes to an object, copying it on the first one. */
export class ObjectDraft {
  #copy: JsonObject | undefined;
  constructor(readonly original: JsonObject) {}

  get current(): JsonObject {
    return this.#copy ?? this.original;
  }

  has(key: string): boolean {
    return Object.hasOwn(this.current, key);
  }

  get(key: string): unknown {
    return valueAt(this.current, key);
  }

  set(key: string, value: unknown): void {
    if (this.has(key) && this.get(key) === value) return;
    setOwn(this.#writable(), key, value);
  }

  delete(key: string): void {
    if (this.has(key)) delete this.#writable()[key];
  }

  #writable(): JsonObject {
    this.#copy ??= { ...this.original };
    return this.#copy;
  }
}

/** Returns `previous` if `next` has identical items, otherwise `next`. */
export function sharedList(previous: readonly unknown[], next: readonly unknown[]): readonly unknown[] {
  return previous.length === next.length && next.every((item, index) => item === previous[index]) ? previous : next;
}
