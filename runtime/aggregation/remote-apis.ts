/** The group versions served by extension API servers, kept in sync with the cluster's APIServices. */
import type { ResourceCaches } from '../views/resource-cache.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { API_SERVICES, type RemoteApi, parseRemoteApi } from './remote-api.js';

export class RemoteApis {
  readonly #byName = new Map<ObjectKey, RemoteApi>();
  readonly #byVersion = new Map<string, RemoteApi>();
  readonly #listeners = new Set<() => void>();
  #started: Promise<void> | undefined;

  constructor(private readonly caches: ResourceCaches) {}

  /**
   * Resolves once all APIServices are loaded. May be called again, including after it failed because the store was
   * unavailable.
   */
  start(): Promise<void> {
    this.#started ??= this.#watch().catch((error: unknown) => {
      this.#started = undefined;
      throw error;
    });
    return this.#started;
  }

  /** The number of aggregated APIs, which is usually zero. */
  get size(): number {
    return this.#byVersion.size;
  }

  get all(): readonly RemoteApi[] {
    return [...this.#byVersion.values()];
  }

  of(apiVersion: string): RemoteApi | undefined {
    return this.#byVersion.get(apiVersion);
  }

  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  async #watch(): Promise<void> {
    const cache = await this.caches.of(API_SERVICES);
    cache.subscribe((changes) => {
      for (const { key, kind, entry } of changes)
        if (kind !== 'marker') this.#update(key, kind === 'deleted' ? undefined : entry?.object);
    });
    for (const { key, object } of cache.list()) this.#update(key, object);
  }

  #update(name: ObjectKey, object: KubeObject | undefined): void {
    const [before, api] = [this.#byName.get(name), object && parseRemoteApi(object)];
    if (!before && !api) return;
    if (before) this.#byVersion.delete(before.apiVersion);
    this.#byName.delete(name);
    if (api) {
      this.#byName.set(name, api);
      this.#byVersion.set(api.apiVersion, api);
    }
    for (const listener of this.#listeners) listener();
  }
}
