/** How long a pod may stay on a node with NoExecute taints. Pure. */
import type { Taint } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { tolerates } from '../../../schemas/meta/tolerations.js';
import type { PodItem } from '../pod-view.js';

export const isNoExecute = ({ effect }: Taint): boolean => effect === 'NoExecute';

export type DatedTaint = Taint & { readonly timeAdded: string };

/**
 * Returns the NoExecute taints. One without `timeAdded`, as kubectl creates them, is dated from when it was first
 * observed. `known` is the result of the previous call.
 */
export function noExecuteTaints(taints: readonly Taint[], known: readonly DatedTaint[], nowMs: number): DatedTaint[] {
  return taints.filter(isNoExecute).map((taint) => {
    const before = known.find(({ key, value }) => key === taint.key && value === taint.value);
    return { ...taint, timeAdded: taint.timeAdded ?? before?.timeAdded ?? formatTime(nowMs) };
  });
}

/**
 * Returns the eviction time in milliseconds since the epoch: `nowMs` if a taint is not tolerated, undefined if the pod
 * may stay.
 */
export function evictionTime(
  taints: readonly DatedTaint[],
  { tolerations, boundMs }: PodItem,
  nowMs: number,
): number | undefined {
  let soonest: number | undefined;
  for (const taint of taints) {
    const toleration = tolerations.find((each) => tolerates(each, taint));
    if (!toleration) return nowMs;
    if (toleration.tolerationSeconds === undefined) continue;
    // A pod bound after the taint gets its full toleration time. Otherwise replacements would be evicted in a loop.
    const since = Math.max(parseTime(taint.timeAdded), boundMs);
    const until = Math.max(nowMs, since + Math.max(0, toleration.tolerationSeconds) * 1000);
    soonest = Math.min(soonest ?? until, until);
  }
  return soonest;
}
