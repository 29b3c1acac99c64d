import test from 'ava';
import { reconcileApiService } from '../../../../server/api/api-service-reconciler.js';
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { bootstrapObjects } from '../../../../schemas/kinds/core/bootstrap-objects.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { startStage } from '../../../harness/stage/stage.js';

const facts = {
  caCertificatePem: 'PEM',
  apiHost: '0.0.0.0',
  apiPort: 6443,
  machineAddress: '192.0.2.7',
  serviceAddress: '10.96.0.1',
};

/** Lets asynchronous work that a timer started finish. Returns whether `isDone` became true. */
async function settled(isDone: () => boolean): Promise<boolean> {
  for (let i = 0; i < 500 && !isDone(); i++) await settle();
  return isDone();
}

test('the kubernetes Service is recreated with the same cluster IP after its deletion', async (t) => {
  const { clock, controlPlane } = await startStage();
  const { caches } = controlPlane;
  await controlPlane.ensure(bootstrapObjects(facts));
  const ensure = (objects: readonly Draft[]) => controlPlane.ensure(objects);
  const keeper = await reconcileApiService(
    { caches, clock, turn: new SystemTurn(), logger: silentLogger, ensure },
    facts,
  );
  const client = controlPlane.clientFor('test');
  const types = ['services', 'endpointslices.discovery.k8s.io', 'endpoints'];
  const find = () => types.map((type) => caches.loaded(type)!.get('default/kubernetes'));
  const clear = () => Promise.all(types.map((type) => client.delete(type, 'default/kubernetes')));
  await clear();
  t.deepEqual(find(), [undefined, undefined, undefined]);
  await clock.advance(1_000);
  t.true(await settled(() => find().every((entry) => entry !== undefined)));
  t.is(find()[0]?.object['spec'].clusterIP, '10.96.0.1');
  keeper.stop();
  await clear();
  await clock.advance(120_000);
  t.deepEqual(find(), [undefined, undefined, undefined], 'a stopped reconciler creates nothing');
});

test('a failed recreation is retried with increasing backoff', async (t) => {
  const { clock, controlPlane } = await startStage();
  const { caches } = controlPlane;
  await controlPlane.ensure(bootstrapObjects(facts));
  const triesMs: number[] = [];
  const ensure = async (objects: readonly Draft[]) => {
    triesMs.push(clock.monotonic());
    if (triesMs.length < 4) throw new Error('nobody answers');
    await controlPlane.ensure(objects);
  };
  await reconcileApiService({ caches, clock, turn: new SystemTurn(), logger: silentLogger, ensure }, facts);
  await controlPlane.clientFor('test').delete('services', 'default/kubernetes');
  await clock.advance(60_000);
  t.deepEqual(triesMs, [1_000, 3_000, 7_000, 15_000]);
  t.true(await settled(() => caches.loaded('services')!.get('default/kubernetes') !== undefined));
});
