import test from 'ava';
import { slowStart } from '../../../../../actors/controllers/workloads/slow-start.js';

test('a fractional count is rounded down', async (t) => {
  const made: number[] = [];
  const make = async (ordinal: number) => void made.push(ordinal);
  t.deepEqual(await slowStart(0.5, make), { created: 0, error: undefined });
  t.deepEqual(await slowStart(2.5, make), { created: 2, error: undefined });
  t.deepEqual(made, [0, 1]);
});

test('batches double up to 128, so a late rejection wastes at most 128 calls', async (t) => {
  let calls = 0;
  const { created } = await slowStart(5_000, async (ordinal) => {
    calls++;
    if (ordinal >= 1_023) throw new Error('exceeded quota');
  });
  t.deepEqual([created, calls], [1_023, 1_023 + 128]);
});
