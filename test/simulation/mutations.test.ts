import { readFileSync } from 'node:fs';
import test from 'ava';
import { deadlineFor } from '../harness/deadlines.js';
import { sized, testSeed } from '../harness/test-size.js';
import { allMutations } from './all-mutations.js';
import { runMutation } from './run-mutations.js';

const SEEDS_MAX = 2_000;

test('mutation names are unique', (t) => {
  t.is(new Set(allMutations.map(({ name }) => name)).size, allMutations.length);
});

test('the text that each mutation replaces occurs exactly once in its module', (t) => {
  const textOf = (module: string) => readFileSync(new URL(`../../${module}`, import.meta.url), 'utf8');
  const absent = allMutations.filter(({ module, find }) => textOf(module).split(find).length !== 2);
  t.deepEqual(
    absent.map(({ name }) => name),
    [],
  );
});

// One mutation for each kind of simulation. `npm run check -- mutations` runs all of them.
for (const kind of sized({
  short: ['clusters', 'hosts'],
  long: [
    'clusters',
    'hosts',
    'keepers',
    'full',
    'sites',
    'stores',
    'sinks',
    'helm',
    'devices',
    'shares',
    'federation',
    'copies',
    'mistakes',
    'clones',
    'outdated',
    'agents',
  ],
})) {
  const candidates = allMutations.filter(({ by }) => by === kind);
  const mutation = candidates[(testSeed - 1) % candidates.length]!;
  test.serial(`the simulation detects a mutation: ${mutation.name}`, async (t) => {
    t.timeout(deadlineFor(600_000));
    const { detectedBy, what } = await runMutation(mutation, SEEDS_MAX);
    t.true(detectedBy !== undefined, what);
    t.log(`${detectedBy}, ${what}`);
  });
}
