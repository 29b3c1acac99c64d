import test from 'ava';
import { type MachineDependencies, machineName, startMachine } from '../../../../server/node/machine.js';
import type { Bus } from '../../../../bus/bus.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { ProcessMetrics } from '../../../../runtime/metrics/metrics-registry.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { dns1123Subdomain, labelValue } from '../../../../schemas/meta/names.js';
import { node as nodeKind } from '../../../../schemas/kinds/core/node.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const partsOn = (bus: Bus, clock: ManualClock): MachineDependencies => ({
  bus,
  clock,
  random: new SystemRandom(),
  turn: new SystemTurn(),
  logger: silentLogger,
  metrics: new ProcessMetrics(),
  progress: { print: () => {} },
  dataDirectory: '',
  clusterId: 'test',
  serviceRange: '10.96.0.0/12',
});

test('any hostname is converted to a valid node name', (t) => {
  t.is(machineName('web-1.example.com'), 'web-1.example.com');
  t.is(machineName('My_Laptop.local.'), 'my-laptop.local');
  for (const host of ['_a_._b_', 'a..b', '-', '', 'ü', `${'x'.repeat(62)}.example.com`]) {
    const name = machineName(host);
    t.deepEqual([dns1123Subdomain(name), labelValue(name)], [[], []], `${host} became ${name}`);
  }
});

test('a machine that cannot register its node logs that once and still finishes starting', async (t) => {
  const clock = new ManualClock();
  const said: string[] = [];
  const starting = startMachine(
    { runtime: 'simulated', nodes: 2 },
    { ...partsOn(new MemoryBus(), clock), progress: { print: (line) => said.push(line) } },
  );
  for (let seconds = 0; seconds < 60; seconds++) await clock.advance(1_000);
  const machine = await starting;
  t.deepEqual(said, ['Waiting: failed to register the node: no host is responding']);
  await machine.stop();
});

for (const [what, nodes, isControlPlane, role] of [
  ['the only node of a control plane', 1, true, 'control-plane'],
  ['one of several simulated nodes', 2, true, '<none>'],
  ['a machine that runs only an agent', 1, false, '<none>'],
] as const) {
  test(`${what} has the role ${role}, no taints and no load balancer exclusion label`, async (t) => {
    const { clock, controlPlane, bus } = await startLinkStage({ nodes: [] });
    const starting = startMachine({ runtime: 'simulated', nodes }, { ...partsOn(bus, clock), isControlPlane });
    for (let i = 0; i < 100; i++) await clock.advance(20);
    const machine = await starting;
    const [first] = controlPlane.caches.loaded('nodes')!.list();
    const object = first!.object as Node;
    t.is(nodeKind.cells(object, clock.now())[2], role);
    t.is(object.spec?.taints, undefined);
    t.false(Object.keys(object.metadata.labels ?? {}).some((label) => label.includes('exclude')));
    await machine.stop();
  });
}
