/** `--timeout` of the commands that wait. */
import { parseDuration } from '../../../schemas/cel/values/time.js';

export function timeoutMs(text: string): number {
  const duration = parseDuration(text);
  if (!duration) throw new Error(`error: --timeout must be a duration such as 30s or 5m, not "${text}"`);
  return Number(duration.nanos / 1_000_000n);
}
