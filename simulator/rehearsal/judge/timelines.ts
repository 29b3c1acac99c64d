/** Counts of ready pods over time. Pure. */
import type { Outcome } from '../model/report.js';
import type { Workload } from '../model/workloads.js';
import type { Sample } from '../run/run.js';

export type Timeline = Outcome['timeline'];

/** Sums up the workloads, which are given as they were before the step. */
export function timelineOfGroup(members: readonly Workload[], samples: readonly Sample[]): Timeline {
  const counts = new Map(members.map(({ id, serving }) => [id, serving.size]));
  let total = members.reduce((sum, { serving }) => sum + serving.size, 0);
  const timeline: [number, number][] = [[0, total]];
  for (const { workload, seconds, ready } of samples) {
    const count = counts.get(workload.id);
    if (count === undefined) continue;
    total += ready - count;
    counts.set(workload.id, ready);
    timeline.push([seconds, total]);
  }
  return timeline;
}

export function readyOf(timeline: Timeline, wanted: number): Outcome['ready'] {
  const lowest = timeline.reduce((min, [, count]) => Math.min(min, count), Number.POSITIVE_INFINITY);
  return { before: timeline[0]![1], lowest, after: timeline.at(-1)![1], wanted };
}

export const secondsBelow = (timeline: Timeline, needed: number): number =>
  timeline.reduce((sum, [at, ready], i) => sum + (ready < needed ? (timeline[i + 1]?.[0] ?? at) - at : 0), 0);
