/** Schedules the evaluations of autoscalers, at startup and afterwards. Pure. */
import { staggerUntouched } from '../../../migrations/readers/actors/controllers/autoscaling/stagger-untouched.js';
import type { HorizontalPodAutoscaler, ObjectKey } from '../../../schemas/meta/object.js';

const SECOND_MS = 1_000;

export interface InitialSchedule {
  /** Delay of each first evaluation. The delays are spread so that evaluations do not all run at once. */
  readonly afterMs: ReadonlyMap<ObjectKey, number>;
  /** Autoscalers that no controller has evaluated yet. */
  readonly untouched: readonly ObjectKey[];
}

export function initialSchedule(
  all: Iterable<[ObjectKey, HorizontalPodAutoscaler]>,
  intervalMs: number,
): InitialSchedule {
  const groups = Map.groupBy(all, ([, { status }]) => (status?.conditions?.length ? 'known' : 'untouched'));
  const [known = [], untouched = []] = [groups.get('known'), groups.get('untouched')];
  const untouchedKeys = untouched.map(([key]) => key);
  return {
    afterMs: new Map([
      ...known.map(([key], i) => [key, (i * intervalMs) / known.length] as const),
      ...staggerUntouched(untouchedKeys),
    ]),
    untouched: untouchedKeys,
  };
}

/**
 * Rounds a delay so that it ends on the nearest whole second. Simultaneous evaluations share a wake-up and a commit,
 * which cost more than the evaluation itself.
 */
export const alignToSecond = (pauseMs: number, nowMs: number): number =>
  Math.round((nowMs + pauseMs) / SECOND_MS) * SECOND_MS - nowMs;
