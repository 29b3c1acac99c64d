/**
 * Notifies node-links when a ConfigMap or Secret that their pods reference changes. Uses one subscription per type and
 * process.
 */
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ConfigKind } from '../../schemas/messages/config-reads.js';

const typeOf: Record<ConfigKind, string> = { ConfigMap: 'configmaps', Secret: 'secrets' };

type Listener = (kind: ConfigKind, namespace: string, name: string) => void;

export class ConfigWatch {
  /** The listeners for each `<kind>/<namespace>/<name>`. */
  readonly #listeners = new Map<string, Set<Listener>>();
  readonly #watched = new Map<ConfigKind, Promise<void>>();

  constructor(private readonly caches: ResourceCaches) {}

  add(key: string, listener: Listener): void {
    const listeners = this.#listeners.get(key) ?? new Set();
    this.#listeners.set(key, listeners.add(listener));
    this.watch(key.startsWith('Secret/') ? 'Secret' : 'ConfigMap').catch(() => {}); // The next read retries.
  }

  remove(key: string, listener: Listener): void {
    const listeners = this.#listeners.get(key);
    listeners?.delete(listener);
    if (listeners?.size === 0) this.#listeners.delete(key);
  }

  /** Resolves once no later change can be missed. Rejects while the store is unavailable. */
  watch(kind: ConfigKind): Promise<void> {
    const watching =
      this.#watched.get(kind) ??
      this.#subscribe(kind).catch((error: unknown) => {
        this.#watched.delete(kind);
        throw error;
      });
    this.#watched.set(kind, watching);
    return watching;
  }

  async #subscribe(kind: ConfigKind): Promise<void> {
    const cache = await this.caches.of(typeOf[kind]);
    cache.subscribe((changes) => {
      for (const { entry } of changes) {
        if (!entry) continue;
        for (const listener of this.#listeners.get(`${kind}/${entry.key}`) ?? [])
          listener(kind, entry.namespace ?? '', entry.name);
      }
    });
  }
}
