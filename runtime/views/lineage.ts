/** Determines which resourceVersions belong to the history that the store still has. */
import type { GenerationRecord } from '../snapshots/snapshot-store.js';
import { STORE_LIMITS } from '../snapshots/store-limits.js';

export interface Position {
  readonly storeGeneration: number;
  readonly revision: number;
}

/**
 * Whether `position` is part of the history of generation `current`. Its generation must be on record (a restored
 * backup lacks later generations), and no later generation may have started below its revision.
 */
export function isInHistory(generations: readonly GenerationRecord[], current: number, position: Position): boolean {
  const { storeGeneration, revision } = position;
  if (storeGeneration >= current) return storeGeneration === current;
  const onRecord =
    storeGeneration === 0
      ? generations.length < STORE_LIMITS.generationsMax
      : generations.some((record) => record.storeGeneration === storeGeneration);
  if (!onRecord) return false;
  const later = generations.filter((record) => record.storeGeneration > storeGeneration);
  return later.length > 0 && later.every(({ startedAfter }) => revision <= startedAfter);
}

/**
 * Returns the store generation of a cache at this position. A generation begins at its `startedAfter` revision, even
 * before its first commit.
 */
export function storeGenerationAt(
  generations: readonly GenerationRecord[],
  { storeGeneration, revision }: Position,
): number {
  let reached = storeGeneration;
  for (const record of generations) {
    if (record.storeGeneration > reached && record.startedAfter === revision) reached = record.storeGeneration;
  }
  return reached;
}
