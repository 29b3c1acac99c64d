import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { parsePlan } from '../../../chaos/plan.js';
import { type Sampler, SteadyStateMonitor } from '../../../chaos/steady-state/monitor.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { root } from '../../harness/source-rules.js';

test('the example experiment is valid, has no load, and goes on after its last fault', (t) => {
  const plan = parsePlan(readFileSync(path.join(root, 'deploy', 'examples', 'experiment.yaml')));
  t.like(plan, { forMs: 11_000, writesPerSecond: 0, steadyState: { length: 3, 1: { tolerateMs: 15_000 } } });
  t.is(parsePlan('steadyState: [{ ready: a/b }]\nsteps: [{ do: drop heads --for 20s }]').forMs, 25_000);
});

const refusals: readonly [string, RegExp][] = [
  ['', /steadyState must have 1 to 20 checks/],
  ['[{ redy: deploy/a }]', /steadyState\[0\] must have exactly one of the fields ready, /],
  ['[{ ready: deploy/a, http: "http://a/" }]', /exactly one/],
  ['[{ ready: deploy/a, status: 200 }]', /unknown field status/],
  ['[{ ready: a }]', /ready must be TYPE\/NAME/],
  ['[{ ready: deploy/a, atLeast: 0 }]', /atLeast must be a whole number from 1/],
  ['[{ ready: deploy/a, tolerate: 10 }]', /tolerate: "10" is not a duration/],
  ['[{ ready: deploy/a, namespace: a/b }]', /must be the name of a namespace/],
  ['[{ condition: deploy/a }]', /type is missing/],
  ['[{ http: "ftp://a/" }]', /must be an http or https URL/],
  ['[{ http: service/a/../../secrets }]', /must be an http or https URL/],
  ['[{ noNewProblems: false }]', /must be true/],
];

for (const [checks, message] of refusals)
  test(`an invalid steady state is rejected: ${checks || 'empty'}`, (t) => {
    t.throws(() => parsePlan(`steps: [{ do: kill pod a }]\nsteadyState: ${checks}`), { name: 'ChaosError', message });
  });

/** A monitor whose only check has passed before the faults. */
async function anArmedMonitor(tolerateMs: number) {
  const clock = new ManualClock();
  const violations: string[] = [];
  const app: { respond: Sampler } = { respond: async () => undefined };
  const probe = { name: 'web', tolerateMs, timeoutMs: 5_000, intervalMs: 500, sample: () => app.respond(false) };
  const monitor = new SteadyStateMonitor([probe], clock, {
    onChange: () => {},
    onViolation: (why) => violations.push(why),
  });
  const within = async <T>(work: Promise<T>, ms: number): Promise<T> =>
    (await Promise.all([work, clock.advance(ms)]))[0];
  await within(monitor.begin(1_000, new AbortController().signal), 100);
  const respondFor = (ms: number, respond: Sampler) => {
    app.respond = respond;
    return clock.advance(ms);
  };
  return { monitor, violations, within, respondFor };
}

test('only an uninterrupted failure that outlasts the tolerance is a violation', async (t) => {
  const { violations, respondFor } = await anArmedMonitor(2_000);
  for (let i = 0; i < 3; i++) {
    await respondFor(1_500, async () => 'down');
    await respondFor(500, async () => undefined);
  }
  t.deepEqual(violations, []);
  await respondFor(5_000, () => Promise.reject(new Error('connection refused')));
  t.deepEqual(violations, ['"web" failed for more than 2s: connection refused']);
});

test('a sample that hangs when the run ends is awaited, and fails the check', async (t) => {
  const { monitor, violations, within, respondFor } = await anArmedMonitor(0);
  await respondFor(500, () => new Promise(() => {}));
  t.like(await within(monitor.stop(), 6_000), [{ before: 'held', during: 'broken', failedSamples: 1 }]);
  t.deepEqual(violations, ['"web" failed: no response within 5s']);
});

test('a failure that is tolerated but has not ended after the faults fails the run', async (t) => {
  const { monitor, within, respondFor } = await anArmedMonitor(60_000);
  await respondFor(500, async () => 'down');
  t.is(await within(monitor.finish(1_000), 2_000), '"web": down');
});
