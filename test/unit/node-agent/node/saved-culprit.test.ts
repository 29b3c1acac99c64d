import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { SimulatedFleet } from '../../../../node-agent/node/simulated-fleet.js';
import { Containment } from '../../../../runtime/containment/containment.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { AsyncWorkTracker } from '../../../../server/watchdog/async-work-tracker.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

test('an agent does not act on the saved copy of a pod that has caused an incident', async (t) => {
  const stage = await startLinkStage();
  const { clock } = stage;
  for (const name of ['good', 'bad']) await stage.createPod(name, 'node-a');
  await stage.until(() => stage.pod('bad')?.status?.phase === 'Running');
  await stage.fleet.stop();
  const machine = stage.fleet.machines.get('node-a')!;
  for (const { id } of (await machine.runtime.list()).containers) await machine.runtime.removeContainer(id);

  const containment = new Containment(new AsyncWorkTracker(() => {}), clock);
  containment.setIncidents([
    { component: 'the node agent', key: 'default/bad', objects: [], cause: 'crashed', process: 'local', atMs: 1 },
  ]);
  const ports = { clock, random: new SystemRandom(), turn: new SystemTurn(), logger: silentLogger, containment };
  const startedWith = async (bus: MemoryBus) => {
    const fleet = new SimulatedFleet({ ...ports, bus });
    fleet.machines.set('node-a', machine);
    void fleet.restartAgent('node-a');
    for (let i = 0; i < 100; i++) await clock.advance(200);
    return (await machine.runtime.list()).containers.map(({ pod }) => pod.name).sort();
  };
  t.deepEqual(await startedWith(new MemoryBus()), ['good']);
  t.deepEqual(await startedWith(stage.bus), ['bad', 'good']);
});
