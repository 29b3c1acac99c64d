/** Holds one hub per watched type. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { ResourceCache } from '../../runtime/views/resource-cache.js';
import { WatchHub } from './watch-hub.js';
import { type Family, gauge, point } from '../../runtime/metrics/prometheus-text.js';

export class WatchHubs {
  readonly #hubs = new Map<ResourceCache, WatchHub>();
  readonly #closedCaches = new WeakSet<ResourceCache>();
  /** The functions that close streams other than watches, with the cache that each follows. */
  readonly #streams = new Map<() => void, ResourceCache>();

  constructor(
    private readonly clock: Clock,
    private readonly turn: Turn,
  ) {}

  of(cache: ResourceCache): WatchHub {
    let hub = this.#hubs.get(cache);
    if (!hub) {
      hub = new WatchHub(cache, this.clock, this.turn);
      if (this.#closedCaches.has(cache)) hub.finish();
      else this.#hubs.set(cache, hub);
    }
    return hub;
  }

  /** Calls `close` when the watches of `cache` are closed, unless `signal` has aborted by then. */
  closeWith(cache: ResourceCache, close: () => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    if (this.#closedCaches.has(cache)) return close();
    this.#streams.set(close, cache);
    signal.addEventListener('abort', () => this.#streams.delete(close));
  }

  /**
   * Closes the watches of a type whose CRD has changed, as Kubernetes does, so that clients reconnect with the new one.
   */
  closeType(type: string): void {
    for (const cache of this.#hubs.keys()) if (cache.type === type) this.#finish(cache);
    for (const [close, cache] of this.#streams) if (cache.type === type) close();
  }

  /** Closes current and future watches of a cache that will receive no more changes. */
  closeCache(cache: ResourceCache): void {
    this.#closedCaches.add(cache);
    this.#finish(cache);
    for (const [close, followed] of this.#streams) if (followed === cache) close();
  }

  #finish(cache: ResourceCache): void {
    const hub = this.#hubs.get(cache);
    this.#hubs.delete(cache);
    hub?.finish();
  }

  /** Closes all watches cleanly. */
  closeAll(): void {
    for (const hub of this.#hubs.values()) hub.closeAll();
    for (const close of this.#streams.keys()) close();
  }

  /** A custom type has one hub for each version that is watched. */
  family(): Family {
    const counts = new Map<string, number>();
    for (const { cache, watchers } of this.#hubs.values())
      counts.set(cache.type, (counts.get(cache.type) ?? 0) + watchers);
    const points = Array.from(counts, ([resource, count]) => point(count, { verb: 'WATCH', resource }));
    return gauge('apiserver_longrunning_requests', 'Open watches by resource.', points);
  }
}
