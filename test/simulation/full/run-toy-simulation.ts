/**
 * Simulates a CRD that is created and deleted while hosts, gateways and the store restart. No custom resource may
 * outlive its CRD, and no acknowledged write may be lost.
 */
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { World } from '../../../simulator/world/world.js';
import { FullWorld } from './full-world.js';
import { ToyUser, toyProblems } from './toys.js';

const STORM_MS = 25_000;
const CALM_MS = 40_000;
const USERS = 3;

export interface ToySimulationReport {
  readonly failure: Error | undefined;
  readonly lastLines: readonly string[];
  /** The number of acknowledged Toy creations. */
  readonly made: number;
}

export async function runToySimulation(seed: number): Promise<ToySimulationReport> {
  const world = new World(seed);
  const cluster = new FullWorld(world, { hosts: 3, gateways: 2, machines: 0 });
  const users = Array.from({ length: USERS }, (_, i) => new ToyUser(`child${i + 1}`, cluster));
  let isOver = false;
  story(cluster, users).then(
    () => (isOver = true),
    (error: Error) => world.fail(error),
  );
  await world.run(() => isOver);
  const made = users.reduce((sum, user) => sum + user.made, 0);
  return { failure: world.failure, lastLines: world.trace.lines, made };
}

async function story(cluster: FullWorld, users: readonly ToyUser[]): Promise<void> {
  const { world, faults } = cluster;
  const chance = world.random('accidents');
  cluster.startAll();
  while (!cluster.gateways.every(({ isReady }) => isReady)) await cluster.sleep(100);
  await users[0]!.define();
  let isOn = true;
  const running = users.map((user) => user.run(() => isOn));
  await cluster.sleep(3_000);
  faults.isStorm = true;
  for (const endMs = world.elapsedMs + STORM_MS; world.elapsedMs < endMs;) await accident(cluster, chance);
  isOn = false;
  faults.end();
  cluster.startAll();
  await Promise.all(running);
  for (const endMs = world.elapsedMs + CALM_MS; ; await cluster.sleep(500)) {
    const problems = toyProblems(cluster.audit);
    if (problems.length === 0) return;
    if (world.elapsedMs > endMs) throw new Error(`the cluster converges: ${problems.join('; ')}`);
  }
}

async function accident(cluster: FullWorld, chance: SeededRandom): Promise<void> {
  const host = chance.pick([...cluster.hosts.values()]);
  const dice = chance.next();
  if (dice < 0.5) host.kill();
  else if (dice < 0.7) host.freeze(chance.next() * 4_000);
  else if (dice < 0.85) chance.pick(cluster.gateways).kill();
  else cluster.server.restart(chance.next() * 1_000, chance.chance(0.5));
  await cluster.sleep(chance.next() * 3_000);
  cluster.startAll();
  await cluster.sleep(chance.next() * 2_000);
}
