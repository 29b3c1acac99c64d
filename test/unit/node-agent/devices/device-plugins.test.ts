import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { choiceOf, type DeviceAllocation } from '../../../../node-agent/devices/device-checkpoint.js';
import { DevicePlugins } from '../../../../node-agent/devices/device-plugins.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { waitFor } from '../../../harness/deadlines.js';
import { TestDevicePlugin } from '../../../harness/servers/device-plugin.js';

const TOY = 'example.com/toy';
const clock = new SystemClock();

async function aNode(t: ExecutionContext) {
  const folder = mkdtempSync('/tmp/troupe-devices-');
  const plugin = new TestDevicePlugin(folder, TOY, ['a', 'b', 'c']);
  const agents: DevicePlugins[] = [];
  const start = async () => {
    const agent = new DevicePlugins(folder, clock);
    agents.push(agent);
    await agent.open();
    return agent;
  };
  t.teardown(() => {
    for (const agent of agents) agent.stop();
    plugin.stop();
    rmSync(folder, { recursive: true });
  });
  return { plugin, start, folder };
}

const wish = (pod: string, container: string, toys: number, isPassing = false) => ({
  pod,
  container,
  isReusable: isPassing,
  amounts: { [TOY]: toys, 'example.com/by-hand': 1 },
});

test('devices are counted, and a container keeps its allocation across an agent restart', async (t) => {
  const { plugin, start, folder } = await aNode(t);
  const first = await start();
  await plugin.start(clock);
  await waitFor(() => first.counts.allocatable[TOY] === '3');
  const [granted] = await first.grant(wish('p1', 'main', 2));
  t.deepEqual(granted!.env, { TOYS: 'b,c' }); // The plugin's preferred allocation.
  t.deepEqual(granted!.devices, [{ hostPath: '/dev/null', containerPath: '/dev/toy', permissions: 'rw' }]);
  await t.throwsAsync(first.grant(wish('p2', 'main', 2)), { message: /Requested: 2, Available: 1$/ });
  plugin.setHealthy(['b', 'c']);
  await waitFor(() => first.counts.allocatable[TOY] === '2');
  t.is(first.counts.capacity[TOY], '3');
  plugin.setHealthy(['b']);
  await waitFor(() => first.counts.allocatable[TOY] === '1');
  const resources = [
    { resourceID: 'b', health: 'Healthy' },
    { resourceID: 'c', health: 'Unhealthy' },
  ];
  t.deepEqual(first.healthOf('p1', 'main'), [{ name: TOY, resources }]);
  first.stop();
  const second = await start();
  t.is(second.counts.allocatable[TOY], '0');
  await t.throwsAsync(second.grant(wish('p1', 'main', 2)), { message: `cannot allocate unregistered device ${TOY}` });
  await second.add(TOY, join(folder, 'toys.sock'));
  await waitFor(() => second.counts.allocatable[TOY] === '3');
  t.deepEqual(await second.grant(wish('p1', 'main', 2)), [granted]);
  t.is(plugin.calls.join('; '), 'allocate b,c; start b,c; start b,c');
});

test('app containers reuse the devices of init containers, and a removed pod frees its devices', async (t) => {
  const { plugin, start } = await aNode(t);
  const node = await start();
  await plugin.start(clock);
  await waitFor(() => node.counts.allocatable[TOY] === '3');
  await node.grant(wish('p1', 'prepare', 3, true));
  const [granted] = await node.grant(wish('p1', 'main', 3));
  t.is(granted!.env['TOYS'], 'a,b,c');
  await t.throwsAsync(node.grant(wish('p2', 'main', 1)), { message: /Available: 0$/ });
  await node.forget('p1');
  await node.grant(wish('p2', 'main', 1));
});

test('a container can choose from free devices and reusable devices of its own pod', (t) => {
  const held = (pod: string, isPassing: boolean, ...ids: string[]): DeviceAllocation => ({
    pod,
    container: 'x',
    resource: TOY,
    ids,
    isPassing,
    granted: { env: {}, mounts: [], devices: [], cdi: [] },
  });
  const holdings = [held('p1', true, 'a'), held('p1', false, 'b'), held('p2', true, 'c')];
  const asking = { pod: 'p1', container: 'main', resource: TOY };
  t.deepEqual(choiceOf(holdings, ['a', 'b', 'c', 'd'], asking), { reused: ['a'], available: ['a', 'd'] });
  t.deepEqual(choiceOf(holdings, ['a', 'd'], { ...asking, resource: 'other' }), { reused: [], available: ['a', 'd'] });
});
