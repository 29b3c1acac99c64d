import test from 'ava';
import { MemoryHostLeases } from '../harness/stage/memory-host-leases.js';
import { ManualClock } from '../harness/stage/manual-clock.js';
import { hostLeasesContract } from './host-leases.js';

hostLeasesContract(test, 'MemoryHostLeases', async () => {
  const clock = new ManualClock();
  return { leases: new MemoryHostLeases(clock), pass: async (ms) => clock.jump(ms), end: async () => {} };
});
