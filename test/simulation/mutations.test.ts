import { readFileSync } from 'node:fs';
import test from 'ava';
import { deadlineFor } from '../harness/deadlines.js';
import { allMutations } from './all-mutations.js';
import { runMutation } from './run-mutations.js';

const SEEDS_MAX = 2_000;
const A_DAY = 5;
const DAY_MS = 86_400_000;

test('no two rules that are taken out have the same name', (t) => {
  t.is(new Set(allMutations.map(({ name }) => name)).size, allMutations.length);
});

test('each rule that is taken out is in the code exactly once', (t) => {
  const textOf = (module: string) => readFileSync(new URL(`../../${module}`, import.meta.url), 'utf8');
  const absent = allMutations.filter(({ module, find }) => textOf(module).split(find).length !== 2);
  t.deepEqual(
    absent.map(({ name }) => name),
    [],
  );
});

// Others every day, so that all have their turn; far apart in the list, so that they are of different parts.
const day = Math.floor(Date.now() / DAY_MS);
const stride = Math.ceil(allMutations.length / A_DAY);
for (let i = 0; i < A_DAY; i++) {
  const mutation = allMutations[((day % stride) + i * stride) % allMutations.length]!;
  test.serial(`the simulation misses the rule of the day that is taken out: ${mutation.name}`, async (t) => {
    t.timeout(deadlineFor(600_000));
    const { seed, what } = await runMutation(mutation, SEEDS_MAX);
    t.true(seed !== undefined, what);
    t.log(`seed ${seed}, ${what}`);
  });
}
