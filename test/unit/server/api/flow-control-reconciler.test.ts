import test, { type ExecutionContext } from 'ava';
import { reconcileFlowControl } from '../../../../server/api/flow-control-reconciler.js';
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { flowControlObjects } from '../../../../schemas/kinds/flow-control/flow-control-objects.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { startStage } from '../../../harness/stage/stage.js';

const type = 'flowschemas.flowcontrol.apiserver.k8s.io';

async function startReconciler(t: ExecutionContext) {
  const { clock, controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const { caches } = controlPlane;
  const ensure = (objects: readonly Draft[]) => controlPlane.ensure(objects);
  await ensure(flowControlObjects);
  const client = controlPlane.clientFor('test');
  t.teardown(
    await reconcileFlowControl({ caches, clock, turn: new SystemTurn(), logger: silentLogger, ensure }, client),
  );
  const cache = await caches.of(type);
  for (let i = 0; i < 500 && cache.list().some(({ object }) => !object['status'].conditions); i++) await settle();
  return { clock, client, cache };
}

test('a deleted default FlowSchema is recreated, and a modified one is restored', async (t) => {
  const { clock, client, cache } = await startReconciler(t);
  const precedenceOf = (name: string) => cache.get(name)?.object['spec'].matchingPrecedence;
  const { object } = cache.get('global-default')!;
  await client.replace(type, { ...object, spec: { ...object['spec'], matchingPrecedence: 9000 } });
  await client.delete(type, 'service-accounts');
  t.deepEqual([precedenceOf('global-default'), precedenceOf('service-accounts')], [9000, undefined]);
  await clock.advance(1_000);
  for (let i = 0; i < 500 && precedenceOf('service-accounts') === undefined; i++) await settle();
  t.deepEqual([precedenceOf('global-default'), precedenceOf('service-accounts')], [9900, 9000]);
});

test('the Dangling condition of a FlowSchema follows its priority level', async (t) => {
  const { clock, client, cache } = await startReconciler(t);
  const expectDangling = async (name: string, expected: string) => {
    const read = () => cache.get(name)?.object['status'].conditions?.[0].status;
    await clock.advance(1_000);
    for (let i = 0; i < 500 && read() !== expected; i++) await settle();
    t.is(read(), expected);
  };
  await expectDangling('global-default', 'False');
  const level = flowControlObjects.find(({ metadata }) => metadata.name === 'workload-low')!;
  const own = { apiVersion: level.apiVersion, metadata: { name: 'own' } };
  await client.create(type, { ...own, kind: 'FlowSchema', spec: { priorityLevelConfiguration: { name: 'own' } } });
  await expectDangling('own', 'True');
  const levels = 'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io';
  await client.create(levels, { ...level, ...own });
  await expectDangling('own', 'False');
  await client.delete(levels, 'own');
  await expectDangling('own', 'True');
});
