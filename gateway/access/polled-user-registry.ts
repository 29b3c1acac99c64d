/**
 * The user registry of a gateway that shares the store with other processes. It is one ConfigMap, and reading it from
 * the store costs less than following all ConfigMaps. Each renewal of the access lease refreshes it.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { CacheEntry, ResourceCaches } from '../../runtime/views/resource-cache.js';
import { USER_REGISTRY } from '../../schemas/kinds/access/user-registry.js';

/** An idle gateway renews no lease, but must know recent revocations if the store fails before its next request. */
const POLL_MS = 1_000;

export class PolledUserRegistry {
  entry: CacheEntry | undefined;
  #started = 0;
  #applied = 0;
  #timer: Timer | undefined;

  constructor(
    private readonly caches: Pick<ResourceCaches, 'readFromStore'>,
    private readonly clock: Clock,
  ) {}

  /** Afterwards, `entry` reflects all commits from before the call. Throws ServiceUnavailableError. */
  async refresh(): Promise<void> {
    const read = ++this.#started;
    const entry = await this.caches.readFromStore(USER_REGISTRY.type, USER_REGISTRY.key);
    if (read < this.#applied) return;
    this.#applied = read;
    if (entry?.resourceVersion !== this.entry?.resourceVersion) this.entry = entry;
  }

  /** Refreshes periodically until `stop`. */
  start(): void {
    this.#timer = this.clock.after(POLL_MS, () => {
      this.start();
      this.refresh().catch(() => {}); // The last state stays in force while the store is unavailable.
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
