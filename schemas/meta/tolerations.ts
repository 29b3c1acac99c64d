/** Matches tolerations against taints. The scheduler, taint eviction and the node agent share this rule. */
import { parseInteger } from '../go/numbers.js';
import type { Taint, Toleration } from './object.js';

/** Ignores tolerationSeconds. An empty key matches all keys, and an empty effect matches all effects. */
export function tolerates(toleration: Toleration, taint: Taint): boolean {
  if (toleration.effect && toleration.effect !== taint.effect) return false;
  if (toleration.key && toleration.key !== taint.key) return false;
  switch (toleration.operator || 'Equal') {
    case 'Exists':
      return true;
    case 'Equal':
      return Boolean(toleration.key) && (toleration.value ?? '') === (taint.value ?? '');
    default:
      return comparesTo(toleration, taint);
  }
}

const decimalInteger = (text = '') => (/^(?:0$|-?[1-9])/.test(text) ? parseInteger(text) : undefined);

/** Gt and Lt of KEP-5471: the taint's value is compared with the toleration's. */
function comparesTo({ operator, value }: Toleration, taint: Taint): boolean {
  const [actual, bound] = [decimalInteger(taint.value), decimalInteger(value)];
  if (actual === undefined || bound === undefined) return false;
  return operator === 'Gt' ? actual > bound : operator === 'Lt' && actual < bound;
}

export const isTolerated = (taint: Taint, tolerations: readonly Toleration[]): boolean =>
  tolerations.some((toleration) => tolerates(toleration, taint));
