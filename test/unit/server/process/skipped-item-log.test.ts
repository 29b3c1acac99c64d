import test from 'ava';
import { familyText } from '../../../../runtime/metrics/prometheus-text.js';
import { tryItem } from '../../../../runtime/process/skipped-items.js';
import { logSkippedItems, skippedItemsFamily } from '../../../../server/process/skipped-item-log.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a skipped item is counted each time and logged once, and is thrown in a process without a log', (t) => {
  const attempt = () => tryItem('loop', 'pods/a/web', () => BigInt('x'));
  t.throws(attempt);
  const items: unknown[] = [];
  logSkippedItems({ warn: ({ item }) => items.push(item) }, new ManualClock());
  t.deepEqual([attempt(), attempt(), items], [undefined, undefined, ['pods/a/web']]);
  t.regex(familyText(skippedItemsFamily()), /troupe_skipped_items_total\{loop="loop"\} 2/);
});
