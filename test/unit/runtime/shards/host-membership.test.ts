import test from 'ava';
import { AskTimeoutError } from '../../../../bus/bus.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { type Clock, sleep } from '../../../../runtime/process/clock.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { BusProbe } from '../../../../runtime/shards/bus-probe.js';
import { HostMembership } from '../../../../runtime/shards/host-membership.js';
import { MemoryHostLeases } from '../../../harness/stage/memory-host-leases.js';
import { renewWhileBusy, type SharedLease } from '../../../../runtime/shards/shared-lease.js';
import { hosts as limits } from '../../../../schemas/limits.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function createHost() {
  const clock = new ManualClock();
  const leases = new MemoryHostLeases(clock);
  const state = { isStalled: false, threadRenewals: 0 };
  const mainClock: Clock = {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    after: (ms, fn) => clock.after(ms, () => state.isStalled || fn()),
  };
  const renew = (incarnation: string, ttlMs: number) => {
    state.threadRenewals++;
    return leases.renew(incarnation, ttlMs);
  };
  const membership = new HostMembership({
    leases,
    leaseThread: { watch: (lease: SharedLease) => void renewWhileBusy(lease, { renew }, clock) },
    bus: new MemoryBus(),
    clock: mainClock,
    random: new SystemRandom(),
    logger: silentLogger,
    host: 'a',
  });
  return { clock, leases, state, membership };
}

test('a host keeps renewing its lease while listing the live hosts hangs', async (t) => {
  const { clock, leases, membership } = createHost();
  leases.listLive = () => new Promise(() => {});
  void membership.start();
  await clock.advance(2 * limits.stallMaxMs);
  t.true(membership.mayAct());
  t.true(leases.isAlive(membership.incarnation));
  await membership.stop();
});

test('the lease thread sends nothing while the main thread renews in time, or after the host has stopped', async (t) => {
  const { clock, state, membership } = createHost();
  await membership.start();
  await clock.advance(3 * limits.leaseTtlMs);
  await membership.stop();
  await clock.advance(limits.leaseTtlMs);
  t.is(state.threadRenewals, 0);
});

test('a stalled host keeps its lease and may act, until it counts as hung', async (t) => {
  const { clock, leases, state, membership } = createHost();
  await membership.start();
  state.isStalled = true;
  await clock.advance(limits.stallMaxMs);
  t.deepEqual([leases.isAlive(membership.incarnation), membership.mayAct()], [true, true]);
  await clock.advance(limits.leaseTtlMs);
  t.deepEqual([leases.isAlive(membership.incarnation), membership.mayAct()], [false, false]);
});

test("a stall does not count towards a host's running time", async (t) => {
  const { clock, state, membership } = createHost();
  await membership.start();
  const startedMs = membership.runningMs();
  await clock.advance(3_000);
  state.isStalled = true;
  await clock.advance(limits.stallMaxMs);
  t.is(membership.runningMs() - startedMs, 3_000 + 2 * limits.renewIntervalMs);
});

test('a host whose probes time out is behind, and is disconnected only once nothing else arrives', async (t) => {
  const clock = new ManualClock();
  const traffic = { sentBytes: 0, receivedBytes: 0 };
  const roundTrip = (budgetMs: number) => sleep(clock, budgetMs).then(() => Promise.reject(new AskTimeoutError('')));
  const probe = new BusProbe({ roundTrip, traffic: () => traffic }, clock);
  const states = [];
  for (const bytes of [100, 100, 0, 0]) {
    void probe.probe();
    await clock.advance(limits.echoMaxMs);
    traffic.receivedBytes += bytes;
    states.push([probe.isBehind, probe.isDisconnected()]);
  }
  t.deepEqual(states, [
    [false, false],
    [true, false],
    [true, false],
    [true, true],
  ]);
});

test('a host that cannot reach a store server withdraws only while another host can', async (t) => {
  const clock = new ManualClock();
  const [leases, bus] = [new MemoryHostLeases(clock), new MemoryBus()];
  const cutOff = new Set<string>();
  const [a, b] = ['a', 'b'].map((host) => {
    const store = { unreachableServers: () => (cutOff.has(host) ? ['second'] : []) };
    const ports = { clock, random: new SystemRandom(), logger: silentLogger, leaseThread: { watch() {} } };
    return new HostMembership({ ...ports, leases, bus, store, host });
  }) as [HostMembership, HostMembership];
  const actingAfter = async (change: () => unknown) => {
    await change();
    await clock.advance(5 * limits.leaseTtlMs);
    return [a.mayAct(), b.mayAct()];
  };
  t.deepEqual(await actingAfter(() => Promise.all([a.start(), b.start()])), [true, true]);
  t.deepEqual(await actingAfter(() => cutOff.add('a').add('b')), [true, true]);
  t.deepEqual(await actingAfter(() => cutOff.delete('b')), [false, true]);
  t.deepEqual(await actingAfter(() => b.stop()), [true, false]);
  await a.stop();
});
