/** `--timeout` of the commands that wait. */
import { parseDurationFlag } from '../../flags/duration-flag.js';

export function timeoutMs(text: string): number {
  const ms = parseDurationFlag(text, { minMs: 0 });
  if (ms === undefined) throw new Error(`error: --timeout must be a duration such as 30s or 5m, not "${text}"`);
  return ms;
}
