import test from 'ava';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { type Controller, done } from '../../../../runtime/reconcile/controller.js';
import { ControllerRunner } from '../../../../runtime/reconcile/controller-runner.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import { ask } from '../../../../schemas/limits.js';
import { ComponentClients } from '../../../../server/wiring/component-clients.js';
import { ControllerRunners } from '../../../../server/wiring/controller-runners.js';
import { PORTS, type WiringPorts } from '../../../../server/wiring/wiring-ports.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { startStage } from '../../../harness/stage/stage.js';
import { FeedStage, TYPE } from '../views/feed-stage.js';

/**
 * A controller that records the contents of its view on every reconcile. Each entry of `commits` is treated as the
 * version that one reconcile committed.
 */
async function aRunner() {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const runs: string[] = [];
  const commits: { storeGeneration: number; revision: number }[] = [];
  const views = new LiveViews(reader.caches);
  const spec = { type: TYPE, project: (object: any) => object.metadata.name as string };
  let enqueue: (key: string) => void = () => {};
  const runner = new ControllerRunner(
    {
      name: 'test-controller',
      concurrency: 1,
      async start(context) {
        enqueue = (key) => context.enqueue(key);
        context.enqueue('key');
        await context.views.of(spec);
      },
      async reconcile() {
        runs.push(reader.names.join());
        return done;
      },
    },
    {
      clientFor: (_name, seen) => {
        const version = commits.shift();
        if (seen && version) seen.set(TYPE, version);
        return { by: () => ({}) } as any;
      },
      caches: reader.caches,
      views,
      events: {} as any,
      clock: stage.clock,
      random: { next: () => 0.5 } as any,
      turn: new SystemTurn(),
      logger: silentLogger,
    },
  );
  return { stage, writer, reader, runner, runs, commits, enqueue: (key: string) => enqueue(key) };
}

test('after a claim, no key is reconciled until the views have caught up, even if events were lost', async (t) => {
  const { stage, writer, runner, runs } = await aRunner();
  stage.silence();
  await writer.put('by-the-owner-before');
  const starting = runner.start();
  await settle();
  t.deepEqual(runs, []);
  await stage.clock.advance(50);
  await starting;
  await settle();
  t.deepEqual(runs, ['by-the-owner-before@2']);
});

test('a controller does not start while the newest revision cannot be read from the store', async (t) => {
  const { stage, runner, runs } = await aRunner();
  stage.store.newest = () => Promise.reject(new Error('away'));
  const refused = t.throwsAsync(runner.start(), { message: /the store is not responding/ });
  await stage.clock.advance(ask.unavailableAfterMs + 1_000);
  await refused;
  t.deepEqual(runs, []);
});

test('a key is reconciled again only after the view contains what its last reconcile committed', async (t) => {
  const { stage, writer, runner, runs, commits, enqueue } = await aRunner();
  commits.push({ storeGeneration: 0, revision: 2 });
  await runner.start();
  await settle();
  t.is(runs.length, 1);
  stage.silence();
  enqueue('key');
  await stage.clock.advance(100_000);
  t.is(runs.length, 1);
  await writer.put('own');
  stage.loud();
  await writer.put('other');
  await stage.clock.advance(100_000);
  t.deepEqual(runs.slice(1), ['other@3,own@2']);
});

test('a controller does not wait for its own writes if the store has lost them', async (t) => {
  const { stage, writer, reader, runner, runs, commits, enqueue } = await aRunner();
  const backup = stage.store.backup();
  commits.push({ storeGeneration: 0, revision: 9 });
  await runner.start();
  await settle();
  await stage.restart('second', backup);
  await writer.claim();
  await writer.put('a');
  await stage.clock.advance(100);
  t.true(reader.cache.storeGeneration > 0);
  enqueue('key');
  await settle();
  await settle();
  t.deepEqual(runs.slice(1), ['a@2']);
});

test('a reconcile in progress stops writing when its controller stops, since the next owner is active', async (t) => {
  const { container, controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const aMap = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' } });
  const runner = container.resolve(ControllerRunners).create({
    name: 'test-controller',
    concurrency: 1,
    start: async ({ enqueue }) => enqueue('key'),
    async reconcile(_key, client) {
      await client.create('configmaps', aMap('before'));
      runner.stop();
      await client.create('configmaps', aMap('after'));
      return done;
    },
  });
  await runner.start();
  for (let i = 0; i < 10; i++) await settle();
  const maps = controlPlane.caches.loaded('configmaps')!.list();
  t.deepEqual(
    maps.map(({ name }) => name),
    ['before'],
  );
});

test('after the store loses data, no key is reconciled until all views are at the new generation', async (t) => {
  const { container, controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const loaded: Record<string, { storeGeneration: number; fresh(): Promise<void> }> = {};
  // A view learns of a new generation when it receives a change, or when it is refreshed.
  for (const type of ['jobs.batch', 'pods'])
    loaded[type] = { storeGeneration: 1, fresh: async () => void (loaded[type]!.storeGeneration = generation) };
  let generation = 1;
  const runs: number[][] = [];
  let enqueue: (key: string) => void = () => {};
  const controller: Controller = {
    name: 'test-controller',
    concurrency: 1,
    async start(context) {
      enqueue = context.enqueue;
      for (const type of Object.keys(loaded)) await context.views.of({ type, project: () => undefined });
    },
    async reconcile() {
      runs.push(Object.values(loaded).map(({ storeGeneration }) => storeGeneration));
      return done;
    },
  };
  const runner = new ControllerRunner(controller, {
    ...container.resolve<WiringPorts>(PORTS),
    clientFor: (name, seen) => container.resolve(ComponentClients).clientFor(name, seen),
    caches: { loaded: (type: string) => loaded[type] } as any,
    views: container.resolve(LiveViews),
    events: {} as any,
  });
  await runner.start();
  generation = 2;
  loaded['jobs.batch']!.storeGeneration = 2;
  enqueue('key');
  for (let i = 0; i < 10; i++) await settle();
  t.deepEqual(runs, [[2, 2]]);
});
