/** The current content of the store, which is the reference for all checks. */
import type { LogEntry } from '../../../runtime/snapshots/snapshot-store.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { encodeResourceVersion } from '../../../schemas/meta/resource-version.js';

export class Stored {
  #object: KubeObject | undefined;

  constructor(
    readonly log: LogEntry,
    readonly atMs: number,
  ) {}

  get resourceVersion(): string {
    return encodeResourceVersion(this.log);
  }

  /** The object with its resourceVersion; for a deletion, its last state. Undefined for markers. */
  get object(): KubeObject | undefined {
    if (!this.log.bytes) return undefined;
    this.#object ??= this.#parsed(JSON.parse(Buffer.from(this.log.bytes).toString()) as KubeObject);
    return this.#object;
  }

  #parsed(object: KubeObject): KubeObject {
    object.metadata.resourceVersion = this.resourceVersion;
    return object;
  }
}

export class FullHistory {
  readonly #types = new Map<string, Map<string, Stored>>();

  get types(): Iterable<string> {
    return this.#types.keys();
  }

  /** Returns the existing objects of a type. */
  current(type: string): ReadonlyMap<string, Stored> {
    return this.#of(type);
  }

  /** Returns the key's previous state. */
  append(type: string, stored: Stored): Stored | undefined {
    const current = this.#of(type);
    const { key } = stored.log;
    const before = key === undefined ? undefined : current.get(key);
    fold(current, stored);
    return before;
  }

  /** Rebuilds the current state from these commits, given by type. */
  restore(logs: ReadonlyMap<string, readonly LogEntry[]>, atMs: number): void {
    for (const [type, current] of this.#types) {
      current.clear();
      for (const log of logs.get(type) ?? []) fold(current, new Stored(log, atMs));
    }
  }

  #of(type: string): Map<string, Stored> {
    let current = this.#types.get(type);
    if (!current) this.#types.set(type, (current = new Map()));
    return current;
  }
}

function fold(current: Map<string, Stored>, stored: Stored): void {
  const { kind, key } = stored.log;
  if (key === undefined) return;
  if (kind === 'put') current.set(key, stored);
  if (kind === 'delete') current.delete(key);
}
