/**
 * Runs seeded sequences of edits and commands under the real Compose and under Troupe, and compares the rows, files,
 * responses and containers after each step. `--seed 7 --seeds 1 --steps 10` repeats one sequence.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { Progress } from '../../../../../server/process/progress.js';
import { ownRoot } from '../../../../harness/checkout.js';
import { deadlineFor } from '../../../../harness/deadlines.js';
import type { Platform } from '../platform.js';
import { withPlatforms } from '../platforms.js';
import { generateSteps, generateTimedUpdates, type Step } from './generate-steps.js';
import { type Observation, SequenceRun } from './sequence-run.js';

/** The only difference that is allowed, in the words of the reference. */
const STALE_ADDRESS = 'Under Compose, a proxy that resolves a name once can lose a replaced container';
const FIRST_PORT = 8120;
const TIMED_UPDATES = 5;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '20' },
    jobs: { type: 'string', default: '2' },
    steps: { type: 'string', default: '10' },
  },
});
for (const [name, value] of Object.entries(values))
  assert.match(value, /^[1-9]\d*$/, `--${name} must be a positive integer`);
assert.ok(
  readFileSync(path.join(ownRoot, 'docs/reference/compose.md'), 'utf8').includes(STALE_ADDRESS),
  `the reference lacks: ${STALE_ADDRESS}`,
);

const updates: { composeMs: number; troupeMs: number }[] = [];
let [passed, staleAddresses] = [0, 0];
await withPlatforms(['compose', 'troupe'], new Progress(), async (platforms) => {
  const seeds = Array.from({ length: Number(values.seeds) }, (_, index) => Number(values.seed) + index).values();
  const jobs = Array.from({ length: Number(values.jobs) }, async (_, job) => {
    for (const seed of seeds)
      if (await runSequence(platforms, `seed-${seed}`, generateSteps(seed, Number(values.steps)), FIRST_PORT + job))
        passed++;
  });
  await Promise.all(jobs);
  await runSequence(platforms, 'updates', generateTimedUpdates(TIMED_UPDATES), FIRST_PORT);
});
console.log(`${passed} of ${values.seeds} sequences agree. ${STALE_ADDRESS}: seen ${staleAddresses} times`);
const median = (key: 'composeMs' | 'troupeMs') =>
  Math.round(updates.map((one) => one[key]).sort((a, b) => a - b)[updates.length >> 1]!);
if (updates.length > 0)
  console.log(
    `Update of one service, median of ${updates.length}: Troupe ${median('troupeMs')} ms, docker compose up -d --wait ${median('composeMs')} ms`,
  );

async function runSequence(
  platforms: readonly Platform[],
  name: string,
  steps: readonly Step[],
  port: number,
): Promise<boolean> {
  const runs = platforms.map((platform) => new SequenceRun(platform, name, port));
  const [done, startedMs] = [[] as string[], performance.now()];
  try {
    for (const [index, step] of steps.entries()) {
      done.push(
        `${index}: ${step.commands.map((args) => args.join(' ')).join('; ')} with ${JSON.stringify(step.settings)}`,
      );
      await compareStep(runs[0]!, runs[1]!, step, `step${index}`);
    }
    console.log(`ok   ${name} in ${Math.round((performance.now() - startedMs) / 1_000)} s`);
    return true;
  } catch (error) {
    process.exitCode = 1;
    console.log(
      [`FAIL ${name} (+ Troupe, - Compose)`, ...done, (error as Error).message].join('\n').replaceAll('\n', '\n     '),
    );
    return false;
  } finally {
    await Promise.all(runs.map((run) => run.command(['down', '--volumes', '--remove-orphans'])));
  }
}

async function compareStep(compose: SequenceRun, troupe: SequenceRun, step: Step, note: string): Promise<void> {
  const first = compose.perform(step);
  if (step.isTimed) await first;
  const both = [first, troupe.perform(step)] as const;
  await Promise.allSettled(both);
  const [theirs, ours] = await Promise.all(both);
  if (step.isTimed) updates.push({ composeMs: theirs.tookMs, troupeMs: ours.tookMs });
  assert.equal(ours.output, theirs.output);

  // Compose's `start` and `restart` return before the services respond.
  const isUp = (seen: Observation) => works(step, seen);
  let expected = await observeUntil(compose, note, isUp, 3_000);
  if (!isUp(expected) && expected['gateway']) {
    staleAddresses++;
    await compose.command(['exec', '-T', 'proxy', 'kill', '-HUP', '1']);
  }
  if (!isUp(expected)) expected = await observeUntil(compose, note, isUp, deadlineFor());
  assert.ok(isUp(expected), `the project does not work under Compose: ${JSON.stringify(expected)}`);
  assert.deepEqual(
    await observeUntil(troupe, note, (seen) => isDeepStrictEqual(seen, expected), deadlineFor(3_000)),
    expected,
  );
}

/** Keeps two stacks that are both broken from agreeing. */
function works({ stopped }: Step, seen: Observation): boolean {
  if (stopped.includes('proxy')) return seen['banner'] === undefined;
  if (stopped.includes('app')) return seen['gateway'] === 'down';
  return (
    seen['banner'] !== undefined && seen['rows']?.includes(stopped.includes('db') ? 'unavailable' : 'step0') === true
  );
}

async function observeUntil(
  run: SequenceRun,
  note: string,
  isDone: (seen: Observation) => boolean,
  waitMs: number,
): Promise<Observation> {
  for (const endMs = performance.now() + waitMs; ; await pause(200)) {
    const seen = await run.observe(note);
    if (isDone(seen) || performance.now() > endMs) return seen;
  }
}
