/**
 * Checks the changes that a process's caches receive: each change once, in order, with the committed content. At the
 * end, the caches must equal the store.
 */
import { sleep } from '../../../runtime/process/clock.js';
import type { ChangeEvent } from '../../../runtime/views/change.js';
import type { TypeCaches } from '../../../runtime/views/type-caches.js';
import { encodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import type { HostAudit } from './host-audit.js';
import type { ListCheck } from './list-check.js';
import { TYPES } from './sim-host.js';

export class HostWatcher {
  readonly #caches: TypeCaches;
  readonly #seen = new Map<string, number>();
  readonly #generations = new Map<string, number>();
  events = 0;
  reloads = 0;

  constructor(
    private readonly life: SimProcess,
    private readonly world: World,
    private readonly audit: HostAudit,
    caches: TypeCaches,
    private readonly lists: ListCheck,
  ) {
    this.#caches = caches;
  }

  start(): void {
    for (const type of TYPES) void this.#follow(type);
  }

  async #follow(type: string): Promise<void> {
    for (;;) {
      try {
        const cache = await this.#caches.of(type);
        this.#seen.set(type, cache.revision);
        cache.subscribe((changes, isReload) => this.#take(type, changes, isReload));
        return;
      } catch {
        await sleep(this.life.clock, 200); // The store is not available yet.
      }
    }
  }

  #take(type: string, changes: readonly ChangeEvent[], isReload: boolean | undefined): void {
    this.#mustNotGoBack(type);
    if (isReload) {
      this.reloads++;
      const cache = this.#caches.loaded(type)!;
      const found = cache.list().map(({ key, resourceVersion }) => `${key} ${resourceVersion}`);
      this.lists.mustBeState(type, cache.resourceVersion, found, `${this.life.name}: ${type} loaded anew`);
      this.#seen.set(type, cache.revision);
      return;
    }
    for (const change of changes) {
      this.events++;
      const seen = this.#seen.get(type)!;
      const where = `${this.life.name}: ${type} ${encodeResourceVersion(change)}`;
      if (change.revision !== seen + 1)
        this.world.broken('a watch has no gap, duplicate or reordering', `${where} follows ${seen}`);
      this.#seen.set(type, change.revision);
      if (change.kind !== 'marker') this.#mustBeCommitted(type, change, where);
    }
  }

  #mustNotGoBack(type: string): void {
    const { storeGeneration, resourceVersion } = this.#caches.loaded(type)!;
    if (storeGeneration < (this.#generations.get(type) ?? 0))
      this.world.broken('no cache returns to an earlier generation', `${this.life.name}: ${type} ${resourceVersion}`);
    this.#generations.set(type, storeGeneration);
  }

  #mustBeCommitted(type: string, change: ChangeEvent, where: string): void {
    const resourceVersion = encodeResourceVersion(change);
    const entry = this.audit.everAt(type, resourceVersion);
    const isSame = entry?.key === change.key && (entry.kind === 'delete') === (change.kind === 'deleted');
    if (!isSame) this.world.broken('a watch shows what was committed', `${where} ${change.kind} ${change.key}`);
  }

  /** Lists what the caches have not yet received. Valid only while the store is idle. */
  missing(): string[] {
    return TYPES.flatMap((type) => {
      const cache = this.#caches.loaded(type);
      if (!cache) return [`${this.life.name} has not loaded ${type}`];
      const newest = this.audit.newest(type);
      if (cache.revision !== newest) return [`${this.life.name}: ${type} is at ${cache.revision}, not ${newest}`];
      const found = cache.list().map(({ key, resourceVersion }) => `${key} ${resourceVersion}`);
      const expected = this.audit.present(type);
      return found.join() === expected.join()
        ? []
        : [`${this.life.name}: ${type} has ${found.join()}, not ${expected.join()}`];
    });
  }
}
