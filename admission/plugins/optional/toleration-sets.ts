/** Merges and compares sets of tolerations. */
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Toleration } from '../../../schemas/meta/object.js';

/** Whether `wide` tolerates all that `narrow` does. */
function covers(wide: Toleration, narrow: Toleration): boolean {
  if (deepEqual(wide, narrow)) return true;
  const isForAll = !wide.key && wide.operator === 'Exists';
  if ((narrow.key ?? '') !== (wide.key ?? '') && !isForAll) return false;
  if (wide.effect && narrow.effect !== wide.effect) return false;
  if (wide.effect === 'NoExecute' && wide.tolerationSeconds !== undefined) {
    const { tolerationSeconds: seconds } = narrow;
    if (seconds === undefined || seconds > wide.tolerationSeconds) return false;
  }
  if (wide.operator === 'Exists') return true;
  return narrow.operator === 'Equal' && (narrow.value ?? '') === (wide.value ?? '');
}

/** Merges the lists and drops tolerations that others cover. Of equal ones, the first is kept. */
export function mergeTolerations(first: readonly Toleration[], second: readonly Toleration[]): Toleration[] {
  const all = [...first, ...second];
  const merged: Toleration[] = [];
  for (const [i, toleration] of all.entries()) {
    const isLater = (other: Toleration) => !deepEqual(other, toleration) && covers(other, toleration);
    if (!merged.some((other) => covers(other, toleration)) && !all.slice(i + 1).some(isLater)) merged.push(toleration);
  }
  return merged;
}

export const areAllCovered = (tolerations: readonly Toleration[], by: readonly Toleration[]): boolean =>
  tolerations.every((toleration) => by.some((other) => covers(other, toleration)));
