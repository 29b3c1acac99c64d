import test from 'ava';
import { reconcileFlowControl } from '../../../../server/api/flow-control-reconciler.js';
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { flowControlObjects } from '../../../../schemas/kinds/flow-control/flow-control-objects.js';
import { settle } from '../../../harness/manual-clock.js';
import { startStage } from '../../../harness/stage.js';

test('a deleted default FlowSchema is recreated, and a modified one is restored', async (t) => {
  const { clock, controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const { caches } = controlPlane;
  const ensure = (objects: readonly Draft[]) => controlPlane.ensure(objects);
  await ensure(flowControlObjects);
  t.teardown(await reconcileFlowControl({ caches, clock, turn: new SystemTurn(), logger: silentLogger, ensure }));
  const [type, client] = ['flowschemas.flowcontrol.apiserver.k8s.io', controlPlane.clientFor('test')];
  const cache = await caches.of(type);
  const precedenceOf = (name: string) => cache.get(name)?.object['spec'].matchingPrecedence;
  const { object } = cache.get('global-default')!;
  await client.replace(type, { ...object, spec: { ...object['spec'], matchingPrecedence: 9000 } });
  await client.delete(type, 'service-accounts');
  t.deepEqual([precedenceOf('global-default'), precedenceOf('service-accounts')], [9000, undefined]);
  await clock.advance(1_000);
  for (let i = 0; i < 500 && precedenceOf('service-accounts') === undefined; i++) await settle();
  t.deepEqual([precedenceOf('global-default'), precedenceOf('service-accounts')], [9900, 9000]);
});
