/** Keeps a process's kind catalog in sync with the cluster's CustomResourceDefinitions. */
import { type Clock, sleep } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { customResourceDefinition } from '../../schemas/custom/custom-resource-definition.js';
import { deriveCustomType } from './custom-type.js';
import type { KindCatalog } from './kind-catalog.js';

const retryMs = 1_000;

export interface CrdWatcherDependencies {
  readonly caches: ResourceCaches;
  readonly catalog: KindCatalog;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class CrdWatcher {
  #started: Promise<void> | undefined;
  #isStopped = false;

  constructor(private readonly dependencies: CrdWatcherDependencies) {}

  /** Resolves once the catalog has all existing custom types, retrying while the store is unavailable. Idempotent. */
  start(): Promise<void> {
    this.#started ??= this.#watch();
    return this.#started;
  }

  async #watch(): Promise<void> {
    const { caches, clock } = this.dependencies;
    for (; !this.#isStopped; await sleep(clock, retryMs)) {
      const cache = await caches.of(customResourceDefinition.type).catch(() => undefined);
      if (!cache) continue;
      cache.subscribe((changes) => {
        for (const { key, kind, entry } of changes)
          if (kind !== 'marker') this.#update(key, kind === 'deleted' ? undefined : entry?.object);
      });
      for (const { key, object } of cache.list()) this.#update(key, object);
      return;
    }
  }

  /** Stops retrying the initial load. */
  stop(): void {
    this.#isStopped = true;
  }

  #update(type: string, definition: KubeObject | undefined): void {
    const { catalog, logger } = this.dependencies;
    try {
      catalog.setCustomType(
        type,
        definition && deriveCustomType(definition as CustomResourceDefinition, catalog.customType(type)),
      );
    } catch (error) {
      logger.error({ type, error: (error as Error).stack }, 'failed to serve CustomResourceDefinition');
    }
  }
}
