/** Secrets and ConfigMaps that the edge needs on this node: read when an Ingress or Gateway names them, and again when they change. */
import { dns1123Subdomain } from '../../schemas/meta/names.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';

export interface ConfigSource<Stored> {
  /** Undefined where there is none. Rejects where the control plane doesn't answer. */
  read(namespace: string, name: string): Promise<Stored | undefined>;
  onChange(listener: (key: ObjectKey) => void): void;
}

/** A change may not have been heard of. */
const AGAIN_MS = 60_000;
/** Many are asked for again less often: the control plane has ten questions a second of each node at most. */
const AGAIN_EACH_MS = 100;
const ASKS_MAX = 50;

export class ReadConfig<Stored extends KubeObject, Item> {
  readonly known = new Map<ObjectKey, Item>();
  /** Of which version `known` is. */
  readonly #versions = new Map<ObjectKey, string | undefined>();
  /** When it was read last, by a clock that only grows. */
  readonly #readMs = new Map<ObjectKey, number>();

  constructor(
    private readonly source: Pick<ConfigSource<Stored>, 'read'>,
    private readonly itemOf: (stored: Stored) => Item,
  ) {}

  isStale(nowMs: number): boolean {
    return [...this.#readMs.values()].some((readMs) => nowMs - readMs > this.#againMs);
  }

  /** False where nobody needs it here. */
  changed(key: ObjectKey): boolean {
    return this.#readMs.delete(key);
  }

  /** Answers whether anything is another now. Rejects where one can't be read; what is known of it stays. */
  async follow(keys: ReadonlySet<ObjectKey>, nowMs: number): Promise<boolean> {
    for (const key of this.#readMs.keys()) if (!keys.has(key)) this.#readMs.delete(key);
    for (const key of this.known.keys()) if (!keys.has(key)) this.#forget(key);
    const againMs = this.#againMs;
    const old = [...keys].filter((key) => nowMs - (this.#readMs.get(key) ?? Number.NEGATIVE_INFINITY) > againMs);
    let isOther = false;
    for (let done = 0; done < old.length; done += ASKS_MAX) {
      const read = await Promise.all(old.slice(done, done + ASKS_MAX).map((key) => this.#read(key, nowMs)));
      isOther ||= read.includes(true);
    }
    return isOther;
  }

  /** The same for all that was read before. */
  again(nowMs: number): Promise<boolean> {
    return this.follow(new Set(this.#readMs.keys()), nowMs);
  }

  get #againMs(): number {
    return Math.max(AGAIN_MS, this.#readMs.size * AGAIN_EACH_MS);
  }

  async #read(key: ObjectKey, nowMs: number): Promise<boolean> {
    const [namespace, name] = [key.slice(0, key.indexOf('/')), key.slice(key.indexOf('/') + 1)];
    this.#readMs.set(key, nowMs); // A change while it is on its way takes this back.
    try {
      // References are free text, and a question that is refused would keep all others from being served.
      const stored = dns1123Subdomain(name).length === 0 ? await this.source.read(namespace, name) : undefined;
      if (!stored) return this.#forget(key);
      const version = stored.metadata.resourceVersion;
      if (this.known.has(key) && version !== undefined && version === this.#versions.get(key)) return false;
      this.known.set(key, this.itemOf(stored));
      this.#versions.set(key, version);
      return true;
    } catch (error) {
      if (this.#readMs.has(key)) this.#readMs.set(key, Number.NEGATIVE_INFINITY); // It is still needed, and due at once.
      throw error;
    }
  }

  #forget(key: ObjectKey): boolean {
    this.#versions.delete(key);
    return this.known.delete(key);
  }
}
