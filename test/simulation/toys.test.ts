import test from 'ava';
import { runToySimulation } from './full/run-toy-simulation.js';

test('a custom type that comes and goes while hosts die loses nothing acknowledged and leaves nothing behind', async (t) => {
  let made = 0;
  for (let seed = 1; seed <= 2; seed++) {
    const life = await runToySimulation(seed);
    if (life.failure) return t.fail(`seed ${seed}: ${life.failure.message}\n${life.lastLines.slice(-25).join('\n')}`);
    made += life.made;
  }
  t.true(made > 20, `${made} toys`);
});
