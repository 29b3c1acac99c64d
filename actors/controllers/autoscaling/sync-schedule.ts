/** Schedules the evaluations of autoscalers, at startup and afterwards. Pure. */
import type { HorizontalPodAutoscaler, ObjectKey } from '../../../schemas/meta/object.js';

/**
 * Autoscalers that an earlier release stored but never ran may all rescale at once, so their first evaluations are
 * staggered within this period.
 */
const STAGGER_PERIOD_MS = 5 * 60_000;
const STAGGER_STEP_MAX_MS = 1_000;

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
  const stepMs = Math.min(STAGGER_STEP_MAX_MS, STAGGER_PERIOD_MS / untouched.length);
  return {
    afterMs: new Map([
      ...known.map(([key], i) => [key, (i * intervalMs) / known.length] as const),
      ...untouched.map(([key], i) => [key, i * stepMs] as const),
    ]),
    untouched: untouched.map(([key]) => key),
  };
}

/**
 * Rounds a delay so that it ends on the nearest whole second. Simultaneous evaluations share a wake-up and a commit,
 * which cost more than the evaluation itself.
 */
export const alignToSecond = (pauseMs: number, nowMs: number): number =>
  Math.round((nowMs + pauseMs) / SECOND_MS) * SECOND_MS - nowMs;
