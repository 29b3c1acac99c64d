import test from 'ava';
import { UsageReader } from '../../../../runtime/usage/usage-reader.js';
import type { NodeUsage } from '../../../../schemas/messages/node-usage.js';
import { nodeAskSubject } from '../../../../bus/subjects.js';
import { type LinkStage, startLinkStage } from './link-stage.js';

const LOAD = { 'simulated.troupe.dev/cpu-usage': '250m', 'simulated.troupe.dev/memory-usage': '64Mi' };

async function running() {
  const stage = await startLinkStage();
  const { uid } = (await stage.createPod('web', 'node-a', {}, LOAD)).metadata;
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.clock.advance(5_000);
  return { stage, uid, reader: new UsageReader(stage.controlPlane.directory) };
}

/** Returns the result of the promise and how long it took. */
async function timed<T>(stage: LinkStage, promise: Promise<T>): Promise<[T, number]> {
  const { clock } = stage;
  const startedMs = clock.monotonic();
  let result: { value: T } | undefined;
  void promise.then((value) => (result = { value }));
  await stage.until(() => result !== undefined);
  return [result!.value, clock.monotonic() - startedMs];
}

test('the first usage query takes a second, and later ones return at once', async (t) => {
  const { stage, uid, reader } = await running();
  const [usage, tookMs] = await timed<NodeUsage | undefined>(stage, reader.of('node-a'));
  t.true(tookMs >= 1_000 && tookMs < 1_500, `${tookMs}`);
  const [pod] = usage!.pods;
  t.is(pod?.uid, uid);
  t.deepEqual(pod?.containers, [{ name: 'c', cpuNanoCores: 250_000_000, memoryBytes: 64 * 1024 ** 2 }]);
  t.true(usage!.cpuNanoCores >= 250_000_000);
  const [again, laterMs] = await timed(stage, reader.of('node-a'));
  t.deepEqual([again, laterMs], [usage, 0]);
});

test('the usage window starts at the previous query, and is reset after a minute without queries', async (t) => {
  const { stage, reader } = await running();
  await timed(stage, reader.of('node-a'));
  await stage.clock.advance(15_000);
  const [second, tookMs] = await timed(stage, reader.of('node-a'));
  t.deepEqual([second?.windowMs, tookMs], [15_000, 0]);
  await stage.clock.advance(61_000);
  const [third] = await timed(stage, reader.of('node-a'));
  t.true(third!.windowMs < 1_500);
});

test('a node that is unavailable, unknown or returns a malformed response is omitted', async (t) => {
  const { stage, reader } = await running();
  stage.bus.serve(nodeAskSubject('odd'), async () => ({ timeMs: 'now' }));
  const [found] = await timed(stage, reader.readAll(['node-a', 'odd', 'away']));
  t.deepEqual([...found.keys()], ['node-a']);
});
