/** Counts and logs the items that this process's shared loops skip. */
import { counter, type Family, point } from '../../runtime/metrics/prometheus-text.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { handleSkippedItems } from '../../runtime/process/skipped-items.js';
import { TokenBuckets } from '../../runtime/process/token-buckets.js';

/** A loop meets the same item in every round, and one namespace can have any number of bad items. */
const PER_ITEM = { burst: 1, perSecond: 1 / 600 };
const PER_LOOP = { burst: 100, perSecond: 1 };
const KEYS_MAX = 1_024;
/** An error may quote the value that is too long. */
const CAUSE_LENGTH_MAX = 500;

const counts = new Map<string, number>();

export function logSkippedItems(logger: Pick<Logger, 'warn'>, clock: Clock): void {
  const [items, loops] = [new TokenBuckets(PER_ITEM, KEYS_MAX, clock), new TokenBuckets(PER_LOOP, KEYS_MAX, clock)];
  handleSkippedItems((loop, item, { message }) => {
    counts.set(loop, (counts.get(loop) ?? 0) + 1);
    if (items.tryAcquire(`${loop} ${item}`) && loops.tryAcquire(loop))
      logger.warn({ loop, item, error: message.slice(0, CAUSE_LENGTH_MAX) }, 'skipped an item');
  });
}

export const skippedItemsFamily = (): Family =>
  counter(
    'troupe_skipped_items_total',
    'Items that a shared loop has skipped. The log names them.',
    Array.from(counts, ([loop, count]) => point(count, { loop })),
  );
