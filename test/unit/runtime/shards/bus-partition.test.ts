import test from 'ava';
import { hostsSubject } from '../../../../bus/subjects.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { HostMembership } from '../../../../runtime/shards/host-membership.js';
import { renewWhileBusy } from '../../../../runtime/shards/shared-lease.js';
import { HostAnnouncements } from '../../../../server/api/host-announcements.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { MemoryHostLeases } from '../../../harness/stage/memory-host-leases.js';

/** Each letter is a host with its own NATS server. `split` takes the sides, such as `ab|c`. */
async function startHosts(names: string) {
  const clock = new ManualClock();
  const leases = new MemoryHostLeases(clock);
  const buses = new Map(names.split('').map((name) => [name, new MemoryBus()]));
  const state = { sides: [names], stalled: '' };
  const hosts = [...buses].map(([host, bus]) => {
    const publish = (subject: string, message: unknown) => {
      for (const other of state.sides.find((side) => side.includes(host))!)
        MemoryBus.prototype.publish.call(buses.get(other), subject, message);
    };
    const after = (ms: number, fn: () => void) => clock.after(ms, () => state.stalled.includes(host) || fn());
    return new HostMembership({
      leases,
      leaseThread: { watch: (lease) => void renewWhileBusy(lease, leases, clock) },
      bus: Object.assign(bus, { publish }),
      clock: { now: () => clock.now(), monotonic: () => clock.monotonic(), after },
      random: new SystemRandom(),
      logger: silentLogger,
      host,
    });
  });
  for (const host of hosts) await host.start();
  await clock.advance(2_000);
  const holders = () => hosts.flatMap((one) => (one.mayAct() ? one.host : [])).join('');
  const split = async (sides: string, forMs: number) => {
    state.sides = sides.split('|');
    await clock.advance(forMs);
    return holders();
  };
  return { clock, leases, buses, hosts, state, split };
}

for (const [names, sides, holders] of [
  ['abc', 'a|bc', 'bc'],
  ['abc', 'ab|c', 'ab'],
  ['ab', 'a|b', 'a'],
  ['abcd', 'bc|ad', 'ad'],
  ['abcde', 'ab|cde', 'cde'],
  ['abc', 'a|b|c', 'abc'],
] as const)
  test(`when the bus splits into ${sides}, ${holders} keep their leases, and the others return afterwards`, async (t) => {
    const { split } = await startHosts(names);
    t.is(await split(sides, 3_000), names);
    t.is(await split(sides, 5_000), holders);
    for (let second = 0; second < 20; second++) t.is(await split(sides, 1_000), holders);
    t.is(await split(names, 2_000), names);
  });

test('a host keeps its lease while most others stall', async (t) => {
  const { hosts, state, split } = await startHosts('abc');
  const { incarnation } = hosts[2]!;
  state.stalled = 'ab';
  t.is(await split('abc', 9_000), 'abc');
  t.is(hosts[2]!.incarnation, incarnation);
});

test('a gateway is not ready on the side without hosts', async (t) => {
  const { clock, buses, split } = await startHosts('abc');
  const gateways = ['a', 'c'].map((name) => new HostAnnouncements(buses.get(name)!, clock));
  const areReady = () => gateways.map(({ failure }) => failure === undefined);
  await split('ab|c', 30_000);
  t.deepEqual(areReady(), [true, false]);
  await split('abc', 1_000);
  t.deepEqual(areReady(), [true, true]);
});

test('a gateway is not ready while it does not hear a host that keeps its shards', async (t) => {
  const { clock, buses, split } = await startHosts('abc');
  const gateway = new HostAnnouncements(buses.get('a')!, clock);
  t.is(gateway.findUnheard(['b', 'c']), undefined);
  await split('ab|c', 20_000);
  t.is(gateway.findUnheard(['b', 'c']), undefined);
  await split('ab|c', 20_000);
  t.regex(gateway.findUnheard(['b', 'c'])!, /^host c cannot be reached/);
  t.is(gateway.findUnheard(['b']), undefined);
});

test('a gateway is not ready while NATS refuses the subscriptions of a host', async (t) => {
  const { clock, buses, split } = await startHosts('ab');
  const gateway = new HostAnnouncements(buses.get('a')!, clock);
  const announcement = { kind: 'announced', host: 'c', storeGeneration: 0, lacksSubscriptions: true };
  buses.get('b')!.publish(hostsSubject, announcement);
  await split('ab', 500);
  t.regex(gateway.failure!, /host c: raise or remove its max_subscriptions/);
  await split('ab', 3_000);
  t.is(gateway.failure, undefined);
});

test('a host that starts on the winning side does not bring back those on the other', async (t) => {
  const { leases, split } = await startHosts('abc');
  await split('ab|c', 10_000);
  await leases.acquire('d~1', 60_000);
  t.is(await split('ab|c', 2_000), 'ab');
});
