/** When autoscalers are looked at after a start, and from then on. Pure. */
import type { HorizontalPodAutoscaler, ObjectKey } from '../../../schemas/meta/object.js';

/** Those that an earlier version only stored may all want to resize their targets, so they begin one after the other, and all within this. */
const UNTOUCHED_MS = 5 * 60_000;
const UNTOUCHED_STEP_MS = 1_000;

const SHARED_MS = 1_000;

export interface FirstLooks {
  /** Spread over the time between two looks, so that they never come all at once. */
  readonly afterMs: ReadonlyMap<ObjectKey, number>;
  /** No controller has ever looked at them. */
  readonly untouched: readonly ObjectKey[];
}

export function firstLooks(all: Iterable<[ObjectKey, HorizontalPodAutoscaler]>, intervalMs: number): FirstLooks {
  const groups = Map.groupBy(all, ([, { status }]) => (status?.conditions?.length ? 'known' : 'untouched'));
  const [known = [], untouched = []] = [groups.get('known'), groups.get('untouched')];
  const stepMs = Math.min(UNTOUCHED_STEP_MS, UNTOUCHED_MS / untouched.length);
  return {
    afterMs: new Map([
      ...known.map(([key], i) => [key, (i * intervalMs) / known.length] as const),
      ...untouched.map(([key], i) => [key, i * stepMs] as const),
    ]),
    untouched: untouched.map(([key]) => key),
  };
}

/** The pause that ends at the nearest whole second. Looks at the same time share a wake-up and a commit, which cost more than a look itself. */
export const untilShared = (pauseMs: number, nowMs: number): number =>
  Math.round((nowMs + pauseMs) / SHARED_MS) * SHARED_MS - nowMs;
