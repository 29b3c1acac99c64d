/** Simulates a hub and its members. Consecutive seeds run each scripted case in turn, and then random faults. */
// The product imports these on first use, which would take real time in the middle of a run.
import '../../../actors/controllers/autoscaling/divided-metrics.js';
import '../../../features/federation/controller/hub.js';
import '../../../features/federation/controller/retention/retain-object.js';
import '../../../features/federation/links/member-link.js';
import '../../../schemas/federation/validate-placement.js';
import type { SeedReport } from '../simulation-kinds.js';
import { World } from '../../../simulator/world/world.js';
import { admissionCases } from './admission-cases.js';
import { changeCases } from './change-cases.js';
import { duplicateCases } from './duplicate-cases.js';
import { FederationStory } from './federation-story.js';
import { randomFaults } from './random-faults.js';
import { rejoinCases } from './rejoin-cases.js';
import { restoreCases } from './restore-cases.js';
import { restrictionCases } from './restriction-cases.js';
import { ruleCases } from './rule-cases.js';
import { serviceCases } from './service-cases.js';
import { type Case, trapCases } from './trap-cases.js';
import { workloadCases } from './workload-cases.js';
import { dependencyCases } from './dependency-cases.js';

export const scriptedCases: readonly (readonly [string, Case])[] = Object.entries({
  ...trapCases,
  ...ruleCases,
  ...restoreCases,
  ...workloadCases,
  ...changeCases,
  ...serviceCases,
  ...admissionCases,
  ...duplicateCases,
  ...dependencyCases,
  ...rejoinCases,
  ...restrictionCases,
});

/** The scripted cases repeat, with other timing, after this many seeds. */
const CYCLE = 100;

export function runFederationSimulation(seed: number): Promise<SeedReport> {
  const [rule, run] = scriptedCases[(seed - 1) % CYCLE] ?? ['random faults', randomFaults];
  return runStory(seed, (story) => {
    story.count(rule);
    return story.start().then(() => run(story, rule));
  });
}

export async function runStory(seed: number, run: (story: FederationStory) => Promise<unknown>): Promise<SeedReport> {
  const world = new World(seed);
  const story = new FederationStory(world);
  const fail = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  let isOver = false;
  process.on('unhandledRejection', fail);
  run(story).then(() => (isOver = true), fail);
  await world.run(() => isOver);
  process.off('unhandledRejection', fail);
  if (!world.failure && !isOver) world.broken('the simulation makes progress', 'nothing is left to do');
  const { steps, elapsedMs: virtualMs, failure, trace } = world;
  const faults = new Map([...story.faults, ...story.hub.faults.counts]);
  return {
    seed,
    commits: story.hub.commits,
    faults,
    steps,
    virtualMs,
    digest: trace.digest(),
    failure,
    lastLines: trace.lines,
  };
}
