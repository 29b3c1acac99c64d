/** Holds one hub per watched type. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { ResourceCache } from '../../runtime/views/resource-cache.js';
import { WatchHub } from './watch-hub.js';

export class WatchHubs {
  readonly #hubs = new Map<ResourceCache, WatchHub>();
  readonly #closedCaches = new WeakSet<ResourceCache>();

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

  /**
   * Closes the watches of a type whose CRD has changed, as Kubernetes does, so that clients reconnect with the new one.
   */
  closeType(type: string): void {
    for (const cache of this.#hubs.keys()) if (cache.type === type) this.#finish(cache);
  }

  /** Closes current and future watches of a cache that will receive no more changes. */
  closeCache(cache: ResourceCache): void {
    this.#closedCaches.add(cache);
    this.#finish(cache);
  }

  #finish(cache: ResourceCache): void {
    const hub = this.#hubs.get(cache);
    this.#hubs.delete(cache);
    hub?.finish();
  }

  /** Closes all watches cleanly. */
  closeAll(): void {
    for (const hub of this.#hubs.values()) hub.closeAll();
  }

  /** Prometheus text: watches by resource. */
  metricsText(): string {
    const lines = [...this.#hubs.values()].map(
      (hub) => `apiserver_longrunning_requests{verb="WATCH",resource="${hub.cache.type}"} ${hub.watchers}`,
    );
    return lines.length === 0 ? '' : `# TYPE apiserver_longrunning_requests gauge\n${lines.join('\n')}\n`;
  }
}
