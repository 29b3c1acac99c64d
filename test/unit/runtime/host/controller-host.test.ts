import test from 'ava';
import { ControllerHost } from '../../../../runtime/host/controller-host.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import type { Controller } from '../../../../runtime/reconcile/controller.js';
import { ControllerShard } from '../../../../runtime/reconcile/controller-shard.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const TYPE = 'controller-a';
const named = (name: string) => ({ name }) as Controller;
const create = () => [named('a'), named('b'), named('c')] as const;

async function hosting(shard: ControllerShard, start: (names: string) => unknown = () => {}) {
  const clock = new ManualClock();
  const started: string[] = [];
  const active = new Set<{ names: string }>();
  const host = new ControllerHost({
    clock,
    logger: silentLogger,
    shards: [shard],
    run(controllers) {
      const instance = { names: controllers.map(({ name }) => name).join('') };
      return {
        async start() {
          started.push(instance.names);
          await start(instance.names);
          active.add(instance);
        },
        stop: () => void active.delete(instance),
      };
    },
  });
  await host.open(TYPE);
  const after = async (ms: number) => {
    await new Promise(setImmediate);
    await clock.advance(ms);
    await new Promise(setImmediate);
    return Array.from(active, ({ names }) => names).sort();
  };
  await after(0);
  return { host, started, after, restarts: () => ['a', 'b', 'c'].map((name) => host.restartCount(name)) };
}

test('a killed controller restarts without the others of its shard', async (t) => {
  const { host, started, after, restarts } = await hosting(new ControllerShard(create));
  t.deepEqual([host.restart(TYPE, 'b'), host.restart(TYPE, 'b'), host.restart(TYPE, 'x')], [true, true, false]);
  t.deepEqual(await after(0), ['a', 'b', 'c']);
  t.deepEqual(started, ['a', 'b', 'c', 'b', 'b']);
  t.deepEqual(restarts(), [0, 2, 0]);
});

test('controllers that share state restart together', async (t) => {
  const { host, started, after, restarts } = await hosting(ControllerShard.sharingState(create));
  host.restart(TYPE, 'b');
  t.deepEqual(await after(0), ['abc']);
  t.deepEqual(started, ['abc', 'abc']);
  t.deepEqual(restarts(), [1, 1, 1]);
});

test('a start that fails or hangs holds up no other controller, and none outlives its shard', async (t) => {
  const hanging = Promise.withResolvers<void>();
  const { host, started, after } = await hosting(new ControllerShard(create), (name) =>
    name === 'a' ? Promise.reject(new Error('no view')) : name === 'b' && hanging.promise,
  );
  t.deepEqual(await after(1_000), ['c']);
  t.deepEqual(started, ['a', 'b', 'c', 'a']);
  host.drop(TYPE);
  hanging.resolve();
  t.deepEqual(await after(5_000), []);
  t.is(started.length, 4);
});
