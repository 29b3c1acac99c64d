/**
 * Simulates an operator who makes a random sequence of mistakes with one application. No data may be deleted without a
 * request, no workload may vanish, and everything must run again once the mistakes are corrected.
 */
// The product imports this on first use, which would take real time in the middle of a run.
import '../../../features/federation/controller/sites/site-placer.js';
import { runStory } from '../federation/run-federation-simulation.js';
import type { SeedReport } from '../simulation-kinds.js';
import { adopted, APP, database, files, migration, operated, web } from './applications.js';
import { correctAll, mistakes } from './mistakes.js';
import { Operator } from './operator.js';
import { startMembers, startNodes } from './topology.js';

const STEPS = 8;

/** Consecutive seeds take these in turn. */
export const SETUPS = [
  ['sites', [web]],
  ['sites', [database]],
  ['sites', [files]],
  ['sites', [migration]],
  ['clusters', [web]],
  ['clusters', [database]],
  ['clusters', [files]],
  ['clusters', [adopted, operated]],
  ['plain', [web, database, files]],
] as const;

export const runMistakeSimulation = (seed: number): Promise<SeedReport> =>
  runStory(seed, async (story) => {
    const [kind, apps] = SETUPS.at((seed - 1) % SETUPS.length)!;
    const app = story.random.pick(apps);
    const operator = new Operator(
      story,
      await (kind === 'clusters' ? startMembers(story) : startNodes(story, kind)),
      app,
    );
    story.count(`${app.kind} in ${kind}`);
    await app.prepare?.(story);
    await app.apply(story);
    await recover(operator);
    let left = mistakes.filter(([, applies]) => applies(operator));
    for (let step = 0; step < STEPS && left.length > 0; step++) {
      const [name, , make] = story.random.pick(left);
      left = left.filter(([other]) => other !== name);
      story.count(name);
      await make(operator);
      await operator.settle();
      if (story.random.chance(0.4)) await recover(operator);
    }
    await recover(operator);
  });

async function recover(operator: Operator): Promise<void> {
  const { story, app, topology } = operator;
  story.world.trace.add('the operator corrects all mistakes');
  await correctAll(operator);
  await operator.settle();
  const expected = topology.kind === 'clusters' && app === database ? 1 : topology.locations.length;
  const runs = () => operator.running().filter(Boolean).length === expected;
  if (app.workload) await story.until('a workload runs once the mistakes are corrected', runs);
  if (app === migration) await story.until('a Job finishes', () => story.condition('Job', APP, 'Complete'));
}
