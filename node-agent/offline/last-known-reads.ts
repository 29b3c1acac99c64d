/** Remembers what the agent has read from the control plane, and answers with it while that is unreachable. */
import type { Clock } from '../../runtime/process/clock.js';
import { StatusError } from '../../schemas/errors.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import type { OfflineCache } from './cache-directory.js';
import type { Connectivity } from './connectivity.js';

/** How long an unregistered agent waits for an answer if it has a value to fall back on. */
const OFFLINE_WAIT_MS = 2_000;

export interface LastKnownReadsDependencies {
  readonly clock: Clock;
  readonly connectivity: Connectivity;
  /** Without it, values are kept in memory only. */
  readonly cache: OfflineCache | undefined;
  /** Called when a fetch has returned another value than the known one. */
  readonly onChange: (key: string) => void;
}

/** Gets the last known value, and returns that same object if it is still current. */
export type Fetch<T> = (known: T | undefined) => Promise<T>;

interface Entry {
  /** `value` is undefined for an object that is known not to exist. */
  known?: { readonly value?: unknown };
  /** The monotonic time at which the fetch of `known` began. */
  fetchedMs: number;
  /** Set by `expire`, and cleared by the next fetch. */
  maxAgeMs?: number | undefined;
  pending?: Promise<unknown> | undefined;
}

/** The control plane has answered, and denies the request. */
export const isRefusal = (error: unknown): boolean =>
  error instanceof StatusError && [400, 403, 404, 422].includes(error.code);

export class LastKnownReads {
  readonly #entries = new SparseMap<string, Entry>();

  constructor(private readonly deps: LastKnownReadsDependencies) {
    for (const [key, value] of deps.cache?.saved ?? [])
      this.#entries.set(key, { known: { value }, fetchedMs: Number.NEGATIVE_INFINITY });
    deps.cache?.saved.clear();
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  keys(): Iterable<string> {
    return this.#entries.keys();
  }

  /** Undefined if nothing is known about the key. */
  peek(key: string): Entry['known'] {
    return this.#entries.get(key)?.known;
  }

  isFresh(key: string, maxAgeMs: number): boolean {
    const entry = this.#entries.get(key);
    if (!entry?.known) return false;
    return this.deps.clock.monotonic() - entry.fetchedMs < Math.min(maxAgeMs, entry.maxAgeMs ?? maxAgeMs);
  }

  /**
   * Returns the known value if it is younger than `maxAgeMs`, else fetches it. Rejects if the control plane refuses, or
   * if it is unreachable and no value is known.
   */
  async read<T>(key: string, maxAgeMs: number, fetch: Fetch<T>): Promise<T> {
    const { connectivity } = this.deps;
    const known = this.peek(key);
    if (!known) return this.fetch(key, fetch);
    const lastKnown = () => (this.peek(key) ?? known).value as T; // Stored by a fetch for the same key.
    if (this.isFresh(key, maxAgeMs)) return lastKnown();
    await connectivity.waitForStartup();
    if (connectivity.isDisconnected) return lastKnown();
    const fetched = this.fetch(key, fetch);
    // Refusals mean nothing before the registration, because the node-link does not know the node's pods yet.
    if (connectivity.isOffline) return this.#waitBriefly(fetched).then(lastKnown);
    return fetched.catch((error: unknown) => {
      if (isRefusal(error)) throw error;
      return lastKnown();
    });
  }

  /** Fetches and stores the value. Concurrent calls share one request. */
  fetch<T>(key: string, fetch: Fetch<T>): Promise<T> {
    const entry: Entry = this.#entries.get(key) ?? { fetchedMs: Number.NEGATIVE_INFINITY };
    this.#entries.set(key, entry);
    if (!entry.pending) return (entry.pending = this.#request(key, entry, fetch));
    if (entry.maxAgeMs !== 0) return entry.pending as Promise<T>;
    // The answer in flight may be outdated. Waiting for it makes the next request conditional.
    return entry.pending.then(() => this.fetch(key, fetch));
  }

  /** Limits the age of the value, even of one that is in flight, until its next fetch. It remains the fallback. */
  expire(key: string, maxAgeMs = 0): void {
    const entry = this.#entries.get(key);
    if (entry) entry.maxAgeMs = Math.min(maxAgeMs, entry.maxAgeMs ?? maxAgeMs);
  }

  /** Forgets the value, in memory and on disk. */
  remove(key: string): void {
    this.#entries.delete(key);
    this.deps.cache?.remove(key);
  }

  async #request<T>(key: string, entry: Entry, fetch: Fetch<T>): Promise<T> {
    const { clock, cache, onChange } = this.deps;
    const [{ known }, startedMs] = [entry, clock.monotonic()];
    [entry.fetchedMs, entry.maxAgeMs] = [Number.NEGATIVE_INFINITY, undefined];
    let value: T;
    try {
      value = await fetch(known?.value as T | undefined);
    } finally {
      entry.pending = undefined;
    }
    entry.fetchedMs = startedMs;
    if ((known && known.value === value) || this.#entries.get(key) !== entry) return value;
    entry.known = { value };
    cache?.write(key, () => value);
    if (known) onChange(key);
    return value;
  }

  #waitBriefly(work: Promise<unknown>): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.deps.clock.after(OFFLINE_WAIT_MS, resolve);
      const finish = () => {
        timer.cancel();
        resolve();
      };
      work.then(finish, finish);
    });
  }
}
