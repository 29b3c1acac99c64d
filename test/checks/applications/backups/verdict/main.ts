/** `npm run check -- backup-verdict [SEED|STORY…]`. */
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { Progress } from '../../../../../server/process/progress.js';
import { parseAmount, selectParts } from '../../../runner/parts.js';
import { buildOf, ownRoot } from '../../../../harness/checkout.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';
import { wrapRestic } from './cheap-keys/wrap-restic.js';
import type { Programs } from './machine.js';
import { nameOf, runSteps } from './run-steps.js';
import { findUnusedActions, SEEDS, sequenceOf } from './sequences.js';
import { STORIES } from './stories.js';

const isSeed = (name: string): boolean => /^\d+$/.test(name);

function selectSequences(given: readonly string[]): string[] {
  const stories = selectParts(
    Object.keys(STORIES),
    given.filter((name) => !isSeed(name)),
  );
  const seeds = Array.from({ length: SEEDS }, (_, index) => String(index + 1));
  return given.length > 0 ? [...given] : [...seeds, ...stories];
}

const { TROUPE_TEST_BUILD: build, TROUPE_TEST_FAKETIME: faketimeLibrary, TROUPE_VERDICT_LABS: labs } = process.env;
const waiting = selectSequences(process.argv.slice(2));
// A sequence waits for about half of its time.
const labCount = labs === undefined ? availableParallelism() * 2 : parseAmount('TROUPE_VERDICT_LABS', labs);
assert.deepEqual(findUnusedActions(), [], 'the default seeds must use every action');
assert.ok(faketimeLibrary, 'this check needs libfaketime, which `npm run check -- backup-verdict` provides');

const progress = new Progress();
const programs: Programs = {
  troupe: build === undefined ? ownRoot : buildOf(build, (text) => progress.print(text)),
  resticDirectory: wrapRestic(await provideRestic()),
  faketimeLibrary,
};

async function runSequence(name: string): Promise<void> {
  const title = isSeed(name) ? `seed ${name}` : name;
  const steps = isSeed(name) ? sequenceOf(Number(name)) : STORIES[name]!;
  progress.print(`${title}: ${steps.map(nameOf).join(', ')}`);
  const startMs = performance.now();
  const faults = await runSteps(steps, programs);
  if (faults.length === 0) {
    progress.print(`${title}: passed in ${Math.round((performance.now() - startMs) / 1_000)} s`);
    return;
  }
  process.exitCode = 1;
  progress.print(`${title}: FAILED. \`npm run check -- backup-verdict ${name}\` repeats these steps:`);
  for (const [index, step] of steps.entries()) progress.print(`  ${index + 1}. ${nameOf(step)}`);
  for (const line of faults.flatMap((fault) => `WRONG: ${fault}`.split('\n'))) progress.print(`  ${line}`);
}

async function runWaitingSequences(): Promise<void> {
  for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) await runSequence(name);
}

await Promise.all(Array.from({ length: Math.ceil(labCount) }, runWaitingSequences));
