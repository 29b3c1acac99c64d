/** Objects that every cluster has, made again or mended soon after somebody has touched them. */
import type { Draft } from '../../runtime/writes/resource-client.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { ChangeEvent } from '../../runtime/views/change.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';

/** One round makes all that was touched together. Doubles after each that fails, as while no host answers. */
const PAUSE_MS = 1_000;
const PAUSE_MAX_MS = 60_000;

export interface KeeperParts {
  readonly caches: ResourceCaches;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly ensure: (objects: readonly Draft[]) => Promise<void>;
}

interface Kept {
  readonly types: readonly string[];
  readonly isTouched: (change: ChangeEvent) => boolean;
  readonly objects: () => readonly Draft[];
  /** What the log says while they can't be made. */
  readonly failure: string;
}

/** Resolves with what ends it. */
export async function keepObjects(
  { caches, clock, logger, ensure }: KeeperParts,
  { types, isTouched, objects, failure }: Kept,
): Promise<() => void> {
  let round: Timer | undefined;
  const later = (pauseMs: number) => {
    round ??= clock.after(pauseMs, () => {
      round = undefined;
      ensure(objects()).catch((error: Error) => {
        logger.warn({ error: error.message }, failure);
        later(Math.min(pauseMs * 2, PAUSE_MAX_MS));
      });
    });
  };
  const kept = await Promise.all(types.map((type) => caches.of(type)));
  const ends = kept.map((cache) =>
    cache.subscribe((changes) => {
      if (changes.some(isTouched)) later(PAUSE_MS);
    }),
  );
  return () => {
    for (const end of ends) end();
    round?.cancel();
  };
}
