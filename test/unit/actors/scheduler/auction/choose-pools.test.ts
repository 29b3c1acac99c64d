import test from 'ava';
import { choosePools } from '../../../../../actors/scheduler/auction/choose-pools.js';
import { defaultProfile } from '../../../../../actors/scheduler/profiles/default-profile.js';

const GIB = 2 ** 30;
/** Pool i has i tenths of its CPU and memory allocated. */
const pools: any[] = Array.from({ length: 10 }, (_, i) => ({
  name: `pool-${i}`,
  nodes: new Set([`n${i}`]),
  digest: {
    cpuMillis: 10_000,
    memoryBytes: 10 * GIB,
    usedCpuMillis: i * 1000,
    usedMemoryBytes: i * GIB,
    freeCpuMillisMost: (10 - i) * 1000,
    freeMemoryBytesMost: (10 - i) * GIB,
  },
}));
const request: any = { cpuMillis: 2000, memoryBytes: GIB, scoredCpuMillis: 2000, scoredMemoryBytes: GIB };

const asked = (profile: any): string[] => {
  const [first] = choosePools(
    pools,
    { request, count: 1024 },
    undefined,
    { census: undefined } as never,
    { ...defaultProfile, ...profile },
    () => 0,
  );
  return first.map(({ name }) => name);
};

test('the four emptiest pools bid first, or the share set by percentageOfNodesToScore', (t) => {
  t.deepEqual(asked({}), ['pool-0', 'pool-1', 'pool-2', 'pool-3']);
  t.deepEqual(asked({ percentageOfNodesToScore: 15 }), ['pool-0', 'pool-1']);
  t.is(asked({ percentageOfNodesToScore: 100 }).length, 10);
});

test('with MostAllocated, the fullest pools that have capacity bid first', (t) => {
  const scoring = { ...defaultProfile.scoring, type: 'MostAllocated' };
  t.deepEqual(asked({ scoring }), ['pool-8', 'pool-7', 'pool-6', 'pool-5']);
});
