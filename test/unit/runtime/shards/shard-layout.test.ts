import test from 'ava';
import { byNameFlag, CONTROLLERS, ShardLayout } from '../../../../runtime/shards/shard-layout.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a process follows the counts through a store outage, and back if the store loses a change', async (t) => {
  const clock = new ManualClock();
  const answers = [new Error('unavailable'), 32, 32, 8];
  const layout = new ShardLayout(new Map([[CONTROLLERS, 8]]), async () => {
    const count = answers.shift()!;
    if (count instanceof Error) throw count;
    return new Map([[CONTROLLERS, count]]);
  });
  layout.follow(clock);
  let changes = 0;
  layout.onChange(() => changes++);
  const seen: number[] = [];
  while (answers.length > 0) {
    await clock.advance(1_000);
    await new Promise(setImmediate);
    seen.push(layout.controllerShards);
  }
  t.deepEqual(seen, [8, 32, 32, 8]);
  t.is(changes, 2);
});

test("a namespace's pods share a shard, unless they are divided by name", (t) => {
  const shardsUsed = (flag: number) => {
    const layout = new ShardLayout(new Map([[byNameFlag('pods'), flag]]));
    return new Set(Array.from({ length: 2_000 }, (_, i) => layout.slotOf('pods', `shop/web-${i}`))).size;
  };
  t.deepEqual([shardsUsed(0), shardsUsed(1)], [1, 64]);
});

test("the owners of pods have at least the controllers' count by default", (t) => {
  const layout = new ShardLayout(new Map([[CONTROLLERS, 32]]));
  t.deepEqual(
    ['pods', 'deployments.apps', 'secrets'].map((type) => layout.slotsOf(type)),
    [64, 32, 8],
  );
});
