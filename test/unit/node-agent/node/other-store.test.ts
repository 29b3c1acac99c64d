import test from 'ava';
import { forgetStorePosition } from '../../../../node-agent/node/agent-state.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { encodeResourceVersion } from '../../../../schemas/meta/resource-version.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

test('a node that followed a later copy of the store is not Ready until it forgets its position', async (t) => {
  const stage = await startLinkStage();
  const client = stage.controlPlane.clientFor('test');
  const { state, runtime } = stage.fleet.machines.get('node-a')!;
  const restartAfter = async (change: () => Promise<void>) => {
    const load = state.load.bind(state);
    state.load = async () => {
      state.load = load;
      await change();
      return load();
    };
    const restarted = stage.fleet.restartAgent('node-a');
    for (let second = 0; second < 60; second++) await stage.clock.advance(1_000);
    await restarted;
  };
  const ready = async () =>
    conditionOf(((await client.read('nodes', 'node-a'))!.object as Node).status?.conditions, 'Ready')!;
  const running = async () => (await runtime.list()).containers.map(({ pod }) => pod.name).sort();

  await stage.createPod('kept', 'node-a');
  await stage.until(() => stage.pod('kept')?.status?.phase === 'Running');
  await restartAfter(async () => {
    const [kept] = (await state.load())!.pods;
    const position = { storeGeneration: 9_000_000, revision: 7 };
    const metadata = { ...kept!.metadata, name: 'stale', uid: 'u', resourceVersion: encodeResourceVersion(position) };
    await state.save({ ...position, token: '9000000.1.old', pods: [kept!, { ...kept!, metadata, status: {} }] });
  });
  t.is((await ready()).status, 'False');
  t.regex((await ready()).message!, /another copy of the control plane.*troupe join/);
  t.deepEqual(await running(), ['kept', 'stale']);

  await stage.createPod('new', 'node-a');
  await restartAfter(() => forgetStorePosition(state));
  t.is((await ready()).status, 'True');
  t.deepEqual(await running(), ['kept', 'new']);
  t.is(stage.pod('kept')!.status!.containerStatuses![0]!.restartCount, 0);
});
