/** The value of the annotation `controller.kubernetes.io/pod-deletion-cost`. */
import { parseInteger } from '../../go/numbers.js';

/** An int32 that starts with neither a plus sign nor a leading zero; undefined for anything else. */
export function parseDeletionCost(text: string): number | undefined {
  const cost = /^(?:0$|[-1-9])/.test(text) ? parseInteger(text, 32) : undefined;
  return cost === undefined ? undefined : Number(cost);
}
