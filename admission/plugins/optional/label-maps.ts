/** Parses the node selectors that are configured for namespaces, such as `zone=a,disk=ssd`. */
import { StatusError } from '../../../schemas/errors.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import { labelValue, qualifiedName } from '../../../schemas/meta/names.js';

/** Throws StatusError. */
export function parseLabels(text: string): Labels {
  if (text === '') return {};
  const pairs = text.split(',').map((pair) => pair.split('=').map((part) => part.trim()));
  for (const [key = '', value, more] of pairs) {
    const reason =
      value === undefined || more !== undefined ? [`[${key}]`] : [...qualifiedName(key), ...labelValue(value)];
    if (reason.length > 0) throw new StatusError(500, '', `invalid selector: ${reason.join('; ')}`);
  }
  return Object.fromEntries(pairs);
}

/** Whether the two have different values for the same label. */
export const haveConflict = (a: Labels, b: Labels): boolean =>
  Object.entries(a).some(([key, value]) => Object.hasOwn(b, key) && b[key] !== value);
