import test from 'ava';
import { byNameFlag, CONTROLLERS, ShardLayout } from '../../../../runtime/shards/shard-layout.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a process follows the format through a store outage, and back if the store loses the upgrade', async (t) => {
  const clock = new ManualClock();
  const answers = [new Error('unavailable'), 4, 4, 0, 3];
  const layout = new ShardLayout({ format: 3, counts: new Map() }, async () => {
    const format = answers.shift()!;
    if (format instanceof Error) throw format;
    return { format, counts: new Map() };
  });
  layout.follow(clock);
  let changes = 0;
  layout.onChange(() => changes++);
  const seen: boolean[] = [];
  while (answers.length > 0) {
    await clock.advance(1_000);
    await new Promise(setImmediate);
    seen.push(layout.placesNamespaces);
  }
  t.deepEqual(seen, [false, true, true, true, false]);
  t.is(changes, 2);
});

test("a namespace's pods share a shard from format 4 on, unless they are divided by name", (t) => {
  const shardsUsed = (format: number, flag: number) => {
    const layout = new ShardLayout({ format, counts: new Map([[byNameFlag('pods'), flag]]) });
    return new Set(Array.from({ length: 2_000 }, (_, i) => layout.slotOf('pods', `shop/web-${i}`))).size;
  };
  t.deepEqual([shardsUsed(3, 0), shardsUsed(4, 0), shardsUsed(4, 1)], [64, 1, 64]);
});

test("the owners of pods have at least the controllers' count by default", (t) => {
  const layout = new ShardLayout({ format: 4, counts: new Map([[CONTROLLERS, 32]]) });
  t.deepEqual(
    ['pods', 'deployments.apps', 'secrets'].map((type) => layout.slotsOf(type)),
    [64, 32, 8],
  );
});
