/** Simulates nodes that watch each other. The seed selects the size of the cluster, or a site, and the first episode. */
import { World } from '../../../simulator/world/world.js';
import { runHealingSimulation } from '../healing/run-healing-simulation.js';
import { runInWorld } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { halfDeadShop } from './half-dead-shop.js';
import { Rack } from './rack.js';
import { episodes, firstEpisode } from './rack-episodes.js';

const LARGE_EVERY = 25;

/** Twenty nodes use the rules of 200, at a tenth of the cost. */
function sizeOf(seed: number): number {
  if (seed % LARGE_EVERY === 0) return 200;
  return seed % 4 === 2 ? 20 : 3;
}

async function story(rack: Rack): Promise<void> {
  const { random, world, machines } = rack;
  rack.count(`${machines.length} nodes`);
  await rack.open();
  await rack.settle();
  await firstEpisode(rack);
  const first = episodes[world.seed % episodes.length]!;
  for (const episode of rack.isSmall ? [first, random.pick(episodes), random.pick(episodes)] : [first]) {
    await episode(rack);
    await rack.settle();
  }
}

export async function runNeighborSimulation(seed: number): Promise<SeedReport> {
  if (seed % 4 === 3 && seed % LARGE_EVERY !== 0) return runHealingSimulation(seed, halfDeadShop);
  const world = new World(seed);
  let rack: Rack | undefined;
  const report = await runInWorld(world, (count) => story((rack = new Rack(world, sizeOf(seed), count))));
  return { ...report, commits: rack!.hub.commits };
}
