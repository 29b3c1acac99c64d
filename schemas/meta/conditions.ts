/** Reads and sets status conditions. The transition time changes only when a condition's status does. */
import { deepEqual } from './deep-equal.js';

export function conditionOf<C extends { type?: string }>(
  conditions: readonly C[] | undefined,
  type: string,
): C | undefined {
  return conditions?.find((condition) => condition.type === type);
}

interface Dated {
  type: string;
  status: string;
  lastTransitionTime?: string;
}

/**
 * Returns the list with `condition` replaced in place or appended. If the status changed, lastTransitionTime becomes
 * the given one or `now` (an API timestamp). Returns the same array if nothing changes.
 */
export function setCondition<C extends Dated>(
  conditions: readonly C[] | undefined,
  condition: C,
  now: string,
): readonly C[] {
  const list = conditions ?? [];
  const index = list.findIndex(({ type }) => type === condition.type);
  const previous = list[index];
  if (!previous) return [...list, { ...condition, lastTransitionTime: condition.lastTransitionTime ?? now }];
  const moved = previous.status !== condition.status;
  const lastTransitionTime = moved ? (condition.lastTransitionTime ?? now) : previous.lastTransitionTime;
  const next = { ...condition, lastTransitionTime };
  return deepEqual(previous, next) ? list : list.with(index, next);
}

export function removeCondition<C extends { type: string }>(
  conditions: readonly C[] | undefined,
  type: string,
): readonly C[] {
  const list = conditions ?? [];
  return list.some((condition) => condition.type === type) ? list.filter((condition) => condition.type !== type) : list;
}
