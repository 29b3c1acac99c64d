/** The RequestedToCapacityRatio strategy of NodeResourcesFit: a piecewise linear function of utilization. */
import type { ShapePoint } from '../../../schemas/messages/scheduler-profile.js';
import type { ResourceScore } from './allocation.js';

const SCALE = 10;

/** `shape` must have at least one point, sorted by utilization. The function is constant outside the points. */
export function requestedToCapacityRatio(shape: readonly ShapePoint[]): ResourceScore {
  const at = shape.map(({ utilization }) => utilization);
  const scores = shape.map(({ score }) => score * SCALE);
  const last = shape.length - 1;
  return (taken, total) => {
    const utilization = taken >= total ? 100 : (100 * taken) / total;
    if (utilization <= at[0]!) return scores[0]!;
    for (let i = 1; i <= last; i++) {
      const [from, to] = [at[i - 1]!, at[i]!];
      if (utilization > to) continue;
      const low = scores[i - 1]!;
      return low + ((scores[i]! - low) * (utilization - from)) / (to - from);
    }
    return scores[last]!;
  };
}
