import type { ExecutionContext } from 'ava';
import { handleSkippedItems } from '../../../runtime/process/skipped-items.js';

/** Collects skipped items as `loop: item`. The handler belongs to the process, so use it in serial tests only. */
export function recordSkippedItems(t: ExecutionContext): Set<string> {
  const skipped = new Set<string>();
  handleSkippedItems((loop, item) => skipped.add(`${loop}: ${item}`));
  t.teardown(() => handleSkippedItems(undefined));
  return skipped;
}
