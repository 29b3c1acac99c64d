/** Simulates a site with healing, of two or three nodes, through three episodes. The seed selects the first. */
// Loaded in advance, because an import takes real time.
import '../../../actors/controllers/nodes/healing/site-healer.js';
import '../../../actors/node-links/sites/can-replace-pod.js';
import '../../../node-agent/housekeeping/evictor.js';
import '../../../node-agent/housekeeping/image-manager.js';
import { World } from '../../../simulator/world/world.js';
import type { SeedReport } from '../simulation-kinds.js';
import { episodes, openBehindFirewall } from './episodes.js';
import { Shop } from './shop.js';

async function story(shop: Shop): Promise<void> {
  const { random, world } = shop;
  await (world.seed % 7 === 0 ? openBehindFirewall(shop) : shop.open());
  await shop.settle();
  for (const episode of [episodes[world.seed % episodes.length]!, random.pick(episodes), random.pick(episodes)]) {
    for (const machine of shop.machines) machine.offsetMs = random.between(-600_000, 600_000);
    await episode(shop);
    await shop.settle();
  }
}

export async function runHealingSimulation(seed: number, play = story): Promise<SeedReport> {
  const world = new World(seed);
  const fail = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  const shop = new Shop(world);
  let isOver = false;
  process.on('unhandledRejection', fail);
  play(shop).then(() => (isOver = true), fail);
  await world.run(() => isOver).finally(() => process.off('unhandledRejection', fail));
  if (!world.failure && !isOver) world.broken('the simulation makes progress', 'nothing is left to do');
  const { steps, elapsedMs: virtualMs, failure, trace } = world;
  const { faults, hub } = shop;
  return {
    seed,
    commits: hub.commits,
    faults,
    steps,
    virtualMs,
    digest: trace.digest(),
    failure,
    lastLines: trace.lines,
  };
}
