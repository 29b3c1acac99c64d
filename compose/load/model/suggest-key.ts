/** Suggests a fix for an unknown key. */
import { editDistance } from '../../../schemas/nearest-word.js';

/** Returns the end of the message, or '' if there is nothing to suggest. `path` is the unknown key's full path. */
export function suggestKey(key: string, known: readonly string[], path: string): string {
  const limit = key.length > 4 ? 2 : 1;
  const nearest = known
    .filter((name) => Math.abs(name.length - key.length) <= limit)
    .map((name) => ({ name, distance: editDistance(key.toLowerCase(), name) }))
    .sort((a, b) => a.distance - b.distance)[0];
  if (nearest && nearest.distance <= limit) return `: did you mean "${nearest.name}"?`;
  return path === key ? ': services belong below "services", and your own keys must start with "x-"' : '';
}
