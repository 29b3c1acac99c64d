/** Tells a copy of a directory from another path to the same one, such as a link or a bind mount. */
import { statSync } from 'node:fs';

/** False if either does not exist, or cannot be examined. */
export function isOtherDirectory(one: string, other: string): boolean {
  try {
    const [first, second] = [statSync(one, { bigint: true }), statSync(other, { bigint: true })];
    return first.dev !== second.dev || first.ino !== second.ino;
  } catch {
    return false;
  }
}
