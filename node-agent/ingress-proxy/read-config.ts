/**
 * Caches the Secrets and ConfigMaps that this node's ingress proxy needs. Each is read when an Ingress or Gateway
 * refers to it, and again when it changes.
 */
import { dns1123Subdomain } from '../../schemas/meta/names.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';

export interface ConfigSource<Stored> {
  /** Returns undefined if the object does not exist. Rejects if it is unknown and cannot be fetched. */
  read(namespace: string, name: string): Promise<Stored | undefined>;
  onChange(listener: (key: ObjectKey) => void): void;
  /** Lets the source forget all other objects. */
  retainOnly(keys: ReadonlySet<ObjectKey>): void;
}

/** The interval for reading the source again, which decides whether its copy needs a check. */
const RETRY_MS = 60_000;
/** The interval grows with the number of objects, so that a node sends at most ten requests per second. */
const AGAIN_EACH_MS = 100;
const ASKS_MAX = 50;

export class ReadConfig<Stored extends KubeObject, Item> {
  readonly known = new Map<ObjectKey, Item>();
  /** The resourceVersion of each item in `known`. */
  readonly #versions = new Map<ObjectKey, string | undefined>();
  /** When each object was last read, on the monotonic clock. */
  readonly #readMs = new Map<ObjectKey, number>();

  constructor(
    private readonly source: Pick<ConfigSource<Stored>, 'read'>,
    private readonly itemOf: (stored: Stored) => Item,
  ) {}

  isStale(nowMs: number): boolean {
    return [...this.#readMs.values()].some((readMs) => nowMs - readMs > this.#refreshMs);
  }

  /** Invalidates an object. Returns false if it is not needed here. */
  changed(key: ObjectKey): boolean {
    return this.#readMs.delete(key);
  }

  /** Returns whether anything changed. Rejects if an object cannot be read; its cached value is kept. */
  async follow(keys: ReadonlySet<ObjectKey>, nowMs: number): Promise<boolean> {
    for (const key of this.#readMs.keys()) if (!keys.has(key)) this.#readMs.delete(key);
    for (const key of this.known.keys()) if (!keys.has(key)) this.#forget(key);
    const retryMs = this.#refreshMs;
    const old = [...keys].filter((key) => nowMs - (this.#readMs.get(key) ?? Number.NEGATIVE_INFINITY) > retryMs);
    let isOther = false;
    for (let done = 0; done < old.length; done += ASKS_MAX) {
      const read = await Promise.all(old.slice(done, done + ASKS_MAX).map((key) => this.#read(key, nowMs)));
      isOther ||= read.includes(true);
    }
    return isOther;
  }

  /** Like `follow`, for all objects that were read before. */
  refresh(nowMs: number): Promise<boolean> {
    return this.follow(new Set(this.#readMs.keys()), nowMs);
  }

  get #refreshMs(): number {
    return Math.max(RETRY_MS, this.#readMs.size * AGAIN_EACH_MS);
  }

  async #read(key: ObjectKey, nowMs: number): Promise<boolean> {
    const [namespace, name] = [key.slice(0, key.indexOf('/')), key.slice(key.indexOf('/') + 1)];
    this.#readMs.set(key, nowMs); // A change during the read invalidates this.
    try {
      // References are free text, and one rejected request would keep everything else from being served.
      const stored = dns1123Subdomain(name).length === 0 ? await this.source.read(namespace, name) : undefined;
      if (!stored) return this.#forget(key);
      const version = stored.metadata.resourceVersion;
      if (this.known.has(key) && version !== undefined && version === this.#versions.get(key)) return false;
      this.known.set(key, this.itemOf(stored));
      this.#versions.set(key, version);
      return true;
    } catch (error) {
      if (this.#readMs.has(key)) this.#readMs.set(key, Number.NEGATIVE_INFINITY); // Still needed, and due immediately.
      throw error;
    }
  }

  #forget(key: ObjectKey): boolean {
    this.#versions.delete(key);
    return this.known.delete(key);
  }
}
