/**
 * Checks the scheduler against the model: see test/harness/scheduler-trials/trial.ts and test/reference/model/placement.ts.
 * A failure reports its seed, and `new Scenario(seed).tell()` reproduces it.
 */
import test from 'ava';
import { sized } from '../harness/test-size.js';
import { blindfolds, companyBlindfolds, storageBlindfolds } from '../harness/scheduler-trials/blindfolds.js';
import { Scenario } from '../harness/scheduler-trials/scenario.js';

const CASES = sized({ short: 8_000, long: 50_000 });
const BOUND_WITH_EVICTIONS = sized({ short: 800, long: 4_000 });
const BOUND_WITH_VOLUMES = sized({ short: 500, long: 1_500 });
const VOLUME_REASONS = [
  'node(s) had no available disk',
  'node(s) exceed max volume count',
  "node(s) didn't match PersistentVolume's node affinity",
  "node(s) didn't find available persistent volumes to bind",
  'node(s) had no available volume zone',
  'pod has unbound immediate PersistentVolumeClaims',
  'persistentvolumeclaim … not found',
];
const SHOWN_MAX = 5;
/** Each missing rule is detected in far fewer seeds. One seed yields about 25 cases. */
const SEEDS_TO_NOTICE_MAX = 400;

test(`in ${CASES} cases, every binding, pending pod and failure message agrees with the model`, async (t) => {
  const violations: string[] = [];
  const declines = new Map<string, number>();
  let [cases, bound] = [0, 0];
  for (let seed = 1; cases < CASES; seed++) {
    const trial = await new Scenario(seed).tell();
    cases += trial.cases;
    bound += trial.bound;
    for (const [reason, pods] of trial.declines) declines.set(reason, (declines.get(reason) ?? 0) + pods);
    violations.push(...trial.violations.map((violation) => `seed ${seed}: ${violation}`));
    if (violations.length > SHOWN_MAX) break;
  }
  t.deepEqual(violations.slice(0, SHOWN_MAX), []);
  t.true(
    bound > cases * 0.3 && bound < cases * 0.7,
    `${bound} of ${cases} cases were bound: both outcomes must be common`,
  );
  t.deepEqual(
    [...declines].filter(([, pods]) => pods < CASES / sized({ short: 200, long: 100 })),
    [],
  );
  t.log(`${cases} cases, ${bound} bound; ${[...declines].map(([reason, pods]) => `${pods} × ${reason}`).join(', ')}`);
});

test('with preemption, no eviction lacks a preemptor, no binding is invalid, and no pod that fits waits', async (t) => {
  const violations: string[] = [];
  let [bound, evictions] = [0, 0];
  for (let seed = 1; bound < BOUND_WITH_EVICTIONS; seed++) {
    const trial = await new Scenario(seed, {}, { preempts: true }).tell();
    bound += trial.bound;
    evictions += trial.evictions;
    violations.push(...trial.violations.map((violation) => `seed ${seed}: ${violation}`));
    if (violations.length > SHOWN_MAX) break;
  }
  t.deepEqual(violations.slice(0, SHOWN_MAX), []);
  t.true(evictions > bound / 50, `${evictions} evictions for ${bound} pods`);
});

test('pods with volumes are bound where the volumes are usable, or report why they are pending', async (t) => {
  const violations: string[] = [];
  const declines = new Set<string>();
  let bound = 0;
  for (let seed = 1; bound < BOUND_WITH_VOLUMES; seed++) {
    const trial = await new Scenario(seed, {}, { stores: true }).tell();
    bound += trial.bound;
    for (const [reason] of trial.declines) declines.add(reason);
    violations.push(...trial.violations.map((violation) => `seed ${seed}: ${violation}`));
    if (violations.length > SHOWN_MAX) break;
  }
  t.deepEqual(violations.slice(0, SHOWN_MAX), []);
  t.log([...declines].filter((reason) => /olume|disk/.test(reason)).join(', '));
  for (const reason of VOLUME_REASONS) t.true(declines.has(reason), reason);
});

const blind = [
  ...Object.entries({ ...blindfolds, ...companyBlindfolds }).map((entry) => [...entry, {}] as const),
  ...Object.entries(storageBlindfolds).map((entry) => [...entry, { stores: true }] as const),
];
for (const [what, blindfold, options] of blind) {
  test(`the model detects a scheduler that ignores ${what}`, async (t) => {
    for (let seed = 1; seed <= SEEDS_TO_NOTICE_MAX; seed++) {
      const { violations } = await new Scenario(seed, blindfold, options).tell();
      if (violations.length === 0) continue;
      t.log(`seed ${seed}: ${violations[0]!.split('\n')[0]}`);
      return t.pass();
    }
    t.fail(`no violation in ${SEEDS_TO_NOTICE_MAX} seeds`);
  });
}
