import test from 'ava';
import { runToySimulation } from './full/run-toy-simulation.js';

test('creating and deleting a CRD while hosts crash loses no acknowledged write and leaves no orphans', async (t) => {
  let made = 0;
  for (let seed = 1; seed <= 2; seed++) {
    const life = await runToySimulation(seed);
    if (life.failure) return t.fail(`seed ${seed}: ${life.failure.message}\n${life.lastLines.slice(-25).join('\n')}`);
    made += life.made;
  }
  t.true(made > 20, `${made} toys`);
});
