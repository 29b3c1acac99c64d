/** A simulated node begins a pod when the control plane leaves it time: much may have happened to the pod by then. */
import test from 'ava';
import { startLinkStage } from './link-stage.js';

async function busyStage() {
  let held: (() => void)[] | undefined;
  const turn = { afterThisTurn: (fn: () => void) => void (held ? held.push(fn) : setImmediate(fn)) };
  const stage = await startLinkStage({ turn });
  const machine = stage.fleet.machines.get('node-a')!;
  const whileBusy = async (work: () => Promise<unknown>) => {
    held = [];
    await work();
    await stage.clock.advance(100);
    const waiting = held;
    held = undefined;
    for (const fn of waiting) fn();
  };
  const containers = async () => (await machine.runtime.list()).containers.map(({ pod }) => pod.name);
  return { stage, machine, whileBusy, containers, client: stage.controlPlane.clientFor('test') };
}

test('a pod begins once, as it is wanted by then, and not at all if it was deleted', async (t) => {
  const { stage, machine, whileBusy, containers, client } = await busyStage();
  await whileBusy(async () => {
    for (const name of ['changed', 'deleted', 'forced']) await stage.createPod(name, 'node-a');
    const patch = { spec: { containers: [{ name: 'c', image: 'app:2' }] } };
    await client.patch('pods', 'default/changed', { patchType: 'strategic', patch, target: '' });
    await client.delete('pods', 'default/deleted');
    await client.delete('pods', 'default/forced', { gracePeriodSeconds: 0 });
    t.deepEqual([...machine.agent.pods], []);
  });
  await stage.until(() => stage.pod('changed')?.status?.phase === 'Running' && !stage.pod('deleted'));
  t.like(stage.pod('changed')!.status!.containerStatuses![0], { image: 'app:2', restartCount: 0 });
  t.deepEqual(await containers(), ['changed']);
});

test("an earlier agent's containers are removed where their pod has gone before its turn", async (t) => {
  const { stage, whileBusy, containers, client } = await busyStage();
  for (const name of ['stays', 'goes']) await stage.createPod(name, 'node-a');
  await stage.until(() => stage.pod('goes')?.status?.phase === 'Running');
  await whileBusy(async () => {
    await stage.fleet.restartAgent('node-a');
    await client.delete('pods', 'default/goes', { gracePeriodSeconds: 0 });
  });
  await stage.clock.advance(40_000);
  t.deepEqual(await containers(), ['stays']);
});
