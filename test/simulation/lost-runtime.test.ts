/** The readiness of pods while the container runtime of a cluster's only node is down. */
import test from 'ava';
import type { Pod } from '../../schemas/meta/object.js';
import { World } from '../../simulator/world/world.js';
import { isReady } from './healing/shop.js';
import { Rack } from './neighbors/rack.js';
import { runInWorld } from './run-story.js';

const ALL = 'till web worker';

function readyApps(rack: Rack): string {
  const ready = (rack.hub.all('pods') as Pod[]).filter(isReady);
  return ready
    .map(({ metadata }) => metadata.labels!['app']!)
    .sort((a, b) => a.localeCompare(b))
    .join(' ');
}

const onOneNode = test.macro(async (t, story: (rack: Rack) => Promise<void>) => {
  const world = new World(1);
  const { failure } = await runInWorld(world, async (count) => {
    const rack = new Rack(world, 1, count);
    await rack.open();
    await rack.addWorker();
    await rack.within(60_000, 'all pods become Ready', () => readyApps(rack) === ALL);
    await rack.sleep(5_000);
    await story(rack);
    rack.machines[0]!.startEngine();
    await rack.within(90_000, 'all pods are Ready again', () => readyApps(rack) === ALL);
  });
  t.is(failure, undefined);
});

test.serial('pods that have died with the runtime stop being Ready', onOneNode, async (rack) => {
  rack.machines[0]!.stopEngine(false);
  await rack.within(15_000, 'no dead pod is Ready', () => readyApps(rack) === '');
});

test.serial('of the pods that outlive the runtime, only those of Services stay Ready', onOneNode, async (rack) => {
  rack.machines[0]!.stopEngine(true);
  await rack.throughout(25_000, 'a short outage changes no pod', () => readyApps(rack) === ALL);
  await rack.within(20_000, 'a pod that nothing observes is not Ready', () => readyApps(rack) === 'till web');
  await rack.throughout(60_000, 'pods that answer stay Ready', () => readyApps(rack) === 'till web');
});

test.serial('an agent that starts without its runtime leaves no pod Ready', onOneNode, async (rack) => {
  const machine = rack.machines[0]!;
  machine.crashAgent();
  machine.stopEngine(true);
  machine.startAgent();
  await rack.within(10_000, 'no unobserved pod is Ready', () => readyApps(rack) === '');
});
