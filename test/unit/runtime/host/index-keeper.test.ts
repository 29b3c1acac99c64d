import test from 'ava';
import { IndexKeeper } from '../../../../runtime/host/index-keeper.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('missing indexes are built, and a failure delays no other type', async (t) => {
  const clock = new ManualClock();
  const built: string[] = [];
  const keeper = new IndexKeeper({
    store: {
      async ensureIndex(type) {
        built.push(type);
        if (type === 'pods') throw new Error('the store is unavailable');
      },
    },
    clock,
    logger: silentLogger,
    ownedTypes: () => ['pods', 'events'],
  });
  keeper.start();
  await clock.advance(3_000);
  t.deepEqual(built, ['pods', 'events']);
  keeper.stop();
  await clock.advance(60_000);
  t.is(built.length, 2);
});
