import test from 'ava';
import { SharedHeartbeats } from '../../../../actors/node-links/shared-heartbeats.js';
import { NoResponderError } from '../../../../bus/bus.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { heartbeatsSubject, nodeAskSubject } from '../../../../bus/subjects.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function twoHosts(t: { teardown(fn: () => void): void }) {
  const clock = new ManualClock();
  const bus = new MemoryBus();
  const hosts = [new SharedHeartbeats(bus, clock), new SharedHeartbeats(bus, clock)] as const;
  for (const host of hosts) {
    host.start();
    t.teardown(() => host.stop());
  }
  return { clock, bus, hosts };
}

test('heartbeats that one host receives reach every host within a second, in batches', async (t) => {
  const { clock, bus, hosts } = twoHosts(t);
  const sizes: number[] = [];
  bus.subscribe(heartbeatsSubject, (message) => sizes.push((message as { nodes: string[] }).nodes.length));
  for (let i = 0; i < 2_500; i++) hosts[0].record(`node-${i}`);
  t.is(hosts[1].lastSeen('node-2499'), undefined);
  await clock.advance(1_000);
  t.is(hosts[1].lastSeen('node-2499'), clock.monotonic());
  t.deepEqual(sizes, [1_000, 1_000, 500]);
});

test('a probe records a heartbeat for nodes that respond validly, and confirms the others as silent', async (t) => {
  const { bus, hosts, clock } = twoHosts(t);
  bus.serve(nodeAskSubject('there'), async () => ({ storeGeneration: 0, revision: 3 }));
  bus.serve(nodeAskSubject('odd'), async () => ({ storeGeneration: 'x' }));
  t.deepEqual(await hosts[0].confirmSilent(['there', 'odd', 'gone']), new Set(['odd', 'gone']));
  t.is(hosts[0].lastSeen('there'), clock.monotonic());
});

test('a host that cannot reach the bus reports no node as silent and restarts the grace period', async (t) => {
  const { clock, bus, hosts } = twoHosts(t);
  await clock.advance(60_000);
  bus.roundTrip = () => Promise.reject(new NoResponderError('NATS is away'));
  t.deepEqual(await hosts[0].confirmSilent(['gone']), new Set());
  t.is(hosts[0].connectedSinceMs, clock.monotonic());
});
