/** Runs a scripted story on a simulated single-process cluster. */
import { World } from '../../simulator/world/world.js';
import { Cluster } from './cluster.js';
import type { SeedReport } from './simulation-kinds.js';

type Story = (cluster: Cluster, count: (fault: string) => void) => Promise<void>;

export async function runStory(seed: number, story: Story): Promise<SeedReport> {
  const world = new World(seed);
  const cluster = new Cluster(world);
  return { ...(await runInWorld(world, (count) => story(cluster, count))), commits: cluster.auditor.history.count };
}

/** For a story that brings its own cluster. */
export async function runInWorld(
  world: World,
  story: (count: (fault: string) => void) => Promise<void>,
): Promise<Omit<SeedReport, 'commits'>> {
  const faults = new Map<string, number>();
  const count = (fault: string) => {
    faults.set(fault, (faults.get(fault) ?? 0) + 1);
    world.trace.add(`fault: ${fault}`);
  };
  const fail = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  let isOver = false;
  process.on('unhandledRejection', fail);
  story(count).then(() => (isOver = true), fail);
  await world.run(() => isOver);
  process.off('unhandledRejection', fail);
  if (!world.failure && !isOver) world.broken('the simulation makes progress', 'nothing is left to do');
  const { seed, steps, elapsedMs: virtualMs, failure, trace } = world;
  return { seed, faults, steps, virtualMs, digest: trace.digest(), failure, lastLines: trace.lines };
}
