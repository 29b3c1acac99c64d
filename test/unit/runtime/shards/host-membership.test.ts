import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { HostLeases } from '../../../../runtime/shards/host-leases.js';
import { HostMembership } from '../../../../runtime/shards/host-membership.js';
import { hosts as limits } from '../../../../schemas/limits.js';
import { ManualClock } from '../../../harness/manual-clock.js';

test('a host keeps renewing its lease while listing the live hosts hangs', async (t) => {
  const clock = new ManualClock();
  let renewals = 0;
  const leases: HostLeases = {
    acquire: async () => {},
    renew: async () => ++renewals > 0,
    release: async () => {},
    listLive: () => new Promise(() => {}),
    markDisconnected: async () => {},
    listDisconnected: async () => [],
  };
  const parts = { leases, bus: new MemoryBus(), clock, random: new SystemRandom(), logger: silentLogger, host: 'a' };
  const membership = new HostMembership(parts);
  void membership.start();
  await clock.advance(3 * limits.leaseTtlMs);
  t.true(membership.mayAct());
  t.is(renewals, (3 * limits.leaseTtlMs) / limits.renewIntervalMs);
  await membership.stop();
});
