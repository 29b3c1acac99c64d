import test from 'ava';
import { slowStart } from '../../../../../actors/controllers/workloads/slow-start.js';

test('a part of a call is not made, nor waited for', async (t) => {
  const made: number[] = [];
  const make = async (ordinal: number) => void made.push(ordinal);
  t.deepEqual(await slowStart(0.5, make), { created: 0, error: undefined });
  t.deepEqual(await slowStart(2.5, make), { created: 2, error: undefined });
  t.deepEqual(made, [0, 1]);
});

test('batches double up to 128, so a refusal late in a long row costs no more calls than that', async (t) => {
  let calls = 0;
  const { created } = await slowStart(5_000, async (ordinal) => {
    calls++;
    if (ordinal >= 1_023) throw new Error('exceeded quota');
  });
  t.deepEqual([created, calls], [1_023, 1_023 + 128]);
});
