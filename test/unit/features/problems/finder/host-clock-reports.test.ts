import test from 'ava';
import { MemoryBus } from '../../../../../bus/memory-bus.js';
import { hostsSubject } from '../../../../../bus/subjects.js';
import { reportClockOffsets } from '../../../../../features/problems/finder/host-clock-reports.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { HostMembership } from '../../../../../runtime/shards/host-membership.js';
import { HostClocks } from '../../../../../server/api/host-clocks.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { MemoryHostLeases } from '../../../../harness/stage/memory-host-leases.js';

function aGateway() {
  const [bus, clock] = [new MemoryBus(), new ManualClock()];
  const clocks = new HostClocks(bus, clock);
  const causes = async (mayListNodes = true): Promise<string[]> => {
    const reports = await reportClockOffsets(clocks.findOffsets(), { includes: async () => mayListNodes }, clock.now());
    return reports.map(({ finding }) => finding.cause);
  };
  return { bus, clock, causes };
}

test("a host's wrong clock is reported to administrators until it is corrected", async (t) => {
  const { bus, clock, causes } = aGateway();
  let offsetMs = 7_200_000;
  await new HostMembership({
    host: 'a',
    bus,
    leases: new MemoryHostLeases(clock),
    leaseThread: { watch: () => {} },
    clock: { now: () => clock.now() + offsetMs, monotonic: () => clock.monotonic(), after: clock.after.bind(clock) },
    random: new SystemRandom(),
    logger: silentLogger,
  }).start();
  await clock.advance(12_000);
  t.regex(String(await causes()), /^The clock of host a is 7200 s ahead of this gateway's/);
  t.deepEqual(await causes(false), []);
  offsetMs = -60_000;
  await clock.advance(1_000);
  t.regex(String(await causes()), /60 s behind/);
  offsetMs = 9_000;
  await clock.advance(1_000);
  t.deepEqual(await causes(), []);
});

test('delayed announcements, an unsupported host and one that has stopped are not reported', async (t) => {
  const { bus, clock, causes } = aGateway();
  const announce = (host: string, timeMs: number, version = '0.4.0') =>
    bus.publish(hostsSubject, { kind: 'announced', host, timeMs, version });
  for (let round = 0; round < 2; round++) {
    announce('unsupported', 0, '0.2.0');
    announce('stopped', 0);
    await clock.advance(20_000);
  }
  t.is((await causes()).length, 1);
  for (const delayMs of [60_000, 40_000, 20_000]) announce('delayed', clock.now() - delayMs);
  await clock.advance(15_000);
  t.deepEqual(await causes(), []);
});
