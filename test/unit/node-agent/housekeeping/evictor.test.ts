import test from 'ava';
import { Evictor } from '../../../../node-agent/housekeeping/evictor.js';
import type { Shortage } from '../../../../node-agent/housekeeping/thresholds.js';

const memory = { signal: 'memory.available', resource: 'memory' } as Shortage;
const disk = { signal: 'nodefs.available', resource: 'ephemeral-storage' } as Shortage;

test('once deleting images has made room, a lasting shortage of memory costs no logs and no pod', async (t) => {
  let shortages = [memory, disk];
  const shrinkLogs = async () => t.fail('archived logs were deleted');
  const evictor = new Evictor({
    agent: { pods: () => [], machine: { isInSite: false }, shrinkLogs } as never,
    images: { removeUnused: async () => void (shortages = [memory]) },
    gauge: { sizesOf: async () => new Map() },
    hasImageDisk: () => false,
    shortages: async () => shortages,
  });
  t.deepEqual(await evictor.reclaim(disk, true), []);
});
