/** Restores the objects that every cluster has, shortly after one of them is deleted or changed. */
import type { Draft } from '../../runtime/writes/resource-client.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Turn } from '../../runtime/process/turn.js';
import { WorkQueue } from '../../runtime/reconcile/work-queue.js';
import type { ChangeEvent } from '../../runtime/views/change.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { backOffMs } from '../../schemas/back-off.js';

/** The first delay lets one run restore all objects that were changed together. */
const DELAY_MS = 1_000;
const RETRY_MAX_MS = 60_000;
/** All objects are reconciled together, so the queue has a single key. */
const KEY = 'all';

export interface ReconcilerDependencies {
  readonly caches: ResourceCaches;
  readonly clock: Clock;
  readonly turn: Turn;
  readonly logger: Logger;
  readonly ensure: (objects: readonly Draft[]) => Promise<void>;
}

interface ManagedObjects {
  readonly types: readonly string[];
  readonly isTouched: (change: ChangeEvent) => boolean;
  readonly objects: () => readonly Draft[];
  /** Runs at the start, and after each restoration. */
  readonly updateStatuses?: () => Promise<void>;
  /** The log message for a failed attempt. */
  readonly failure: string;
}

/** Resolves with the function that stops it. */
export async function reconcileObjects(
  { caches, clock, turn, logger, ensure }: ReconcilerDependencies,
  { types, isTouched, objects, updateStatuses, failure }: ManagedObjects,
): Promise<() => void> {
  let failures = 0;
  let hasSeenChange = false;
  const queue = new WorkQueue(clock, turn, 1, async () => {
    try {
      if (hasSeenChange) await ensure(objects());
      await updateStatuses?.();
      failures = 0;
    } catch (error) {
      logger.warn({ error: (error as Error).message }, failure);
      queue.addAfter(KEY, backOffMs(++failures, DELAY_MS, RETRY_MAX_MS));
    }
  });
  const watched = await Promise.all(types.map((type) => caches.of(type)));
  const unsubscribers = watched.map((cache) =>
    cache.subscribe((changes) => {
      if (!changes.some(isTouched)) return;
      hasSeenChange = true;
      queue.addAfter(KEY, DELAY_MS);
    }),
  );
  if (updateStatuses) queue.add(KEY);
  return () => {
    for (const unsubscribe of unsubscribers) unsubscribe();
    queue.stop();
  };
}
