/** A sample for `npm test`. test/sweeps/scheduler-model.test.ts has enough seeds to reach every rule. */
import test from 'ava';
import { Scenario } from '../../../../harness/scheduler-trials/scenario.js';

const SEEDS = 20;
const variants = { plain: {}, 'with preemption': { preempts: true }, 'with volumes': { stores: true } };

for (const [variant, options] of Object.entries(variants))
  test(`${SEEDS} generated clusters, ${variant}, are scheduled as the model says`, async (t) => {
    let bound = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const trial = await new Scenario(seed, {}, options).tell();
      bound += trial.bound;
      t.deepEqual(trial.violations, [], `seed ${seed}`);
    }
    t.true(bound > SEEDS, `${bound} pods were bound`);
  });
