/** Notifies node-links when an object that their pods use changes. Uses one subscription per type and process. */
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { ATTACHMENTS, DRIVERS } from '../../schemas/kinds/storage/attachments.js';

export const watchedTypes = {
  ConfigMap: 'configmaps',
  Secret: 'secrets',
  PersistentVolumeClaim: 'persistentvolumeclaims',
  PersistentVolume: 'persistentvolumes',
  CSIDriver: DRIVERS,
  VolumeAttachment: ATTACHMENTS,
} as const;

export type WatchedKind = keyof typeof watchedTypes;

type Listener = (key: string) => void;

export class ConfigWatch {
  /** The listeners for each `<kind>/<namespace>/<name>` or `<kind>/<name>`. */
  readonly #listeners = new Map<string, Set<Listener>>();
  readonly #watched = new Map<WatchedKind, Promise<void>>();

  constructor(private readonly caches: ResourceCaches) {}

  add(key: string, listener: Listener): void {
    const listeners = this.#listeners.get(key) ?? new Set();
    this.#listeners.set(key, listeners.add(listener));
    this.watch(key.slice(0, key.indexOf('/')) as WatchedKind).catch(() => {}); // The next read retries.
  }

  remove(key: string, listener: Listener): void {
    const listeners = this.#listeners.get(key);
    listeners?.delete(listener);
    if (listeners?.size === 0) this.#listeners.delete(key);
  }

  /** Resolves once no later change can be missed. Rejects while the store is unavailable. */
  watch(kind: WatchedKind): Promise<void> {
    const watching =
      this.#watched.get(kind) ??
      this.#subscribe(kind).catch((error: unknown) => {
        this.#watched.delete(kind);
        throw error;
      });
    this.#watched.set(kind, watching);
    return watching;
  }

  async #subscribe(kind: WatchedKind): Promise<void> {
    const cache = await (this.caches.metadata ?? this.caches).of(watchedTypes[kind]);
    cache.subscribe((changes) => {
      for (const { entry } of changes) {
        if (!entry) continue;
        const key = `${kind}/${entry.key}`;
        for (const listener of this.#listeners.get(key) ?? []) listener(key);
      }
    });
  }
}
