import test from 'ava';
import { IndexKeeper } from '../../../../runtime/host/index-keeper.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import type { HostAnnouncement } from '../../../../schemas/messages/hosts.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('indexes are built once no host of an earlier release is left, and a failure delays no other type', async (t) => {
  const clock = new ManualClock();
  const built: string[] = [];
  let peer = {} as HostAnnouncement;
  const keeper = new IndexKeeper({
    store: {
      async ensureIndex(type) {
        built.push(type);
        if (type === 'pods') throw new Error('the store is unavailable');
      },
    },
    membership: { peers: () => [peer] },
    clock,
    logger: silentLogger,
    ownedTypes: () => ['pods', 'events'],
  });
  keeper.start();
  await clock.advance(3_000);
  t.deepEqual(built, []);
  peer = { ...peer, updatesIndexes: true };
  await clock.advance(15_000);
  t.deepEqual(built, ['pods', 'events']);
  keeper.stop();
  await clock.advance(60_000);
  t.is(built.length, 2);
});
