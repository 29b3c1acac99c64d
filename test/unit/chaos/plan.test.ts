import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { actionText } from '../../../chaos/actions.js';
import { parsePlan, buildSchedule, describeShortenedStep, phaseEndMs } from '../../../chaos/plan.js';
import { SeededRandom } from '../../../server/process/seeded-random.js';
import { root } from '../../harness/source-rules.js';

const whole = `
seed: 7
for: 2m
calm: 10s
load: { writesPerSecond: 5 }
steps:
  - after: 5s
    do: kill host h1
  - after: 10s
    do: delay ask.> --rate 0.5 --by 1s --for 20s
rates:
  - every: 15s
    do: kill shard pods#*
`;

test('a plan specifies ordered steps and random faults', (t) => {
  const plan = parsePlan(whole);
  t.deepEqual([plan.seed, plan.forMs, plan.recoveryMs, plan.writesPerSecond], [7, 120_000, 10_000, 5]);
  t.deepEqual(
    plan.steps.map(({ afterMs, action }) => [afterMs, actionText(action)]),
    [
      [5_000, 'kill host h1'],
      [10_000, 'delay ask.> --rate 0.5 --by 1s --for 20s'],
    ],
  );
  t.deepEqual(
    plan.rates.map(({ everyMs, action }) => [everyMs, actionText(action)]),
    [[15_000, 'kill shard pods#*']],
  );
});

test('the example plan is valid', (t) => {
  const plan = parsePlan(readFileSync(path.join(root, 'deploy', 'examples', 'chaos.yaml'), 'utf8'));
  t.deepEqual([plan.forMs, plan.steps.length, plan.rates.length], [60_000, 5, 1]);
});

test('the schedule depends only on the seed', (t) => {
  const scheduled = (seed: number) => buildSchedule(parsePlan(whole), new SeededRandom(seed));
  t.deepEqual(scheduled(1), scheduled(1));
  t.notDeepEqual(scheduled(1), scheduled(2));
});

test('steps keep their times among random faults, and nothing is scheduled after the run ends', (t) => {
  const schedule = buildSchedule(parsePlan(whole), new SeededRandom(3));
  const times = schedule.map(({ atMs }) => atMs);
  t.deepEqual(
    times,
    [...times].sort((a, b) => a - b),
  );
  t.true(times.every((atMs) => atMs <= 120_000));
  const steps = schedule.filter(({ action }) => action.kind !== 'kill' || action.what === 'host');
  t.deepEqual(
    steps.map(({ atMs }) => atMs),
    [5_000, 15_000],
  );
  t.true(schedule.length > 4, 'one fault every 15 s for two minutes');
});

test('the number of scheduled faults is capped', (t) => {
  const schedule = buildSchedule(
    parsePlan('for: 60m\nrates: [{ every: 100ms, do: kill actor x/y }]'),
    new SeededRandom(1),
  );
  t.is(schedule.length, 1_000);
});

test('a late step postpones the end of the run, unless the plan has time to spare', (t) => {
  const endMs = (head: string, injectedAtMs: number): number => {
    const plan = parsePlan(`${head}steadyState: [{ ready: a/b }]\nsteps: [{ after: 1s, do: isolate pod a --for 15s }]`);
    return phaseEndMs(plan, buildSchedule(plan, new SeededRandom(1))[0]!, injectedAtMs);
  };
  t.is(endMs('', 1_000), 21_000);
  t.is(endMs('', 30_000), 50_000);
  t.is(endMs('for: 16s\n', 30_000), 45_000);
  t.is(endMs('for: 1m\n', 30_000), 60_000);
});

test('a plan without a steady state waits for its message faults, or reports that its duration ends one', (t) => {
  const steps = 'steps: [{ after: 1s, do: drop heads --for 20s }]';
  t.is(parsePlan(steps).forMs, 21_000);
  t.is(describeShortenedStep(parsePlan(steps)), undefined);
  t.regex(
    describeShortenedStep(parsePlan(`for: 20s\n${steps}`))!,
    /ends "drop heads .*" early: set it to at least 21s/,
  );
  const experiment = 'for: 2s\nsteadyState: [{ ready: a/b }]\nsteps: [{ do: isolate pod a --for 60s }]';
  t.regex(describeShortenedStep(parsePlan(experiment))!, /ends "isolate .*" early/);
});

const refusals: readonly [string, RegExp][] = [
  ['steps: []', /the plan is empty/],
  [
    'steps: [{ after: 1s, do: kill cat tom }]',
    /steps\[0\]\.do: cannot kill "cat": use actor, shard, host, gateway, agent, nats or redis/,
  ],
  ['steps: [{ after: 1s, do: pause shard pods#1 --for 1s }]', /cannot pause "shard"/],
  ['steps: [{ after: 1s, do: pause host h1 }]', /--for is missing/],
  ['steps: [{ after: 1s, do: drop ask.> --rate 2 --for 1s }]', /the rate must be a number from 0 to 1/],
  ['steps: [{ after: 1s, do: drop ask.> --by 1s --for 1s }]', /drop has no --by/],
  ['steps: [{ after: soon, do: kill host h1 }]', /steps\[0\]\.after: "soon" is not a duration/],
  ['steps: [{ when: 1s, do: kill host h1 }]', /steps\[0\] has an unknown field when; valid fields are after, do/],
  ['steps: [{ after: 1s }]', /do is missing/],
  ['rates: [{ every: 5s, do: kill host h1 }]', /a plan with rates needs a duration/],
  ['for: 5s\nsteps: [{ after: 6s, do: kill host h1 }]', /the steps take longer/],
  ['for: 3000m\nsteps: [{ do: kill host h1 }]', /for must be at most 60 minutes/],
  ['load: { writesPerSecond: "20" }\nsteps: [{ do: kill host h1 }]', /writesPerSecond must be a number without quotes/],
  ['for: [', /the plan is not valid YAML/],
  ['- 1', /the plan must be a mapping with the fields/],
];

for (const [text, message] of refusals)
  test(`an invalid plan is rejected with a one-line reason: ${text}`, (t) => {
    const error = t.throws(() => parsePlan(text), { name: 'ChaosError', message });
    t.false(error.message.includes('\n'));
  });
