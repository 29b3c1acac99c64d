/**
 * Simulates several complete control planes from a seed. They start, and fault scenarios run while users work.
 * Afterwards, the cluster must converge to the desired state.
 */
import { Convergence } from '../convergence.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { World } from '../../../simulator/world/world.js';
import { Accidents } from './accidents.js';
import { Forger } from './forger.js';
import { FullUser } from './full-user.js';
import { FullWorld } from './full-world.js';
import { rivalControllers } from './rival-controllers.js';
import { byNameFlag, CONTROLLERS } from '../../../runtime/shards/shard-layout.js';
import { checkPlacement, reshardControllers, widenRoutes } from './routing-audit.js';

export interface FullSimulationReport {
  readonly seed: number;
  readonly commits: number;
  /** Also counts the events of the run, such as binds, re-binds, taints and forged messages. */
  readonly faults: ReadonlyMap<string, number>;
  readonly steps: number;
  readonly virtualMs: number;
  readonly digest: string;
  readonly failure: Error | undefined;
  readonly lastLines: readonly string[];
}

type Scene = 'accidents' | 'silence' | 'deaf host' | 'no news' | 'loss' | 'bus away' | 'store away';

const SCENES: readonly Scene[] = [
  'accidents',
  'silence',
  'deaf host',
  'no news',
  'loss',
  'loss',
  'bus away',
  'store away',
];
const USERS = 2;
const UP_MAX_MS = 60_000;
const CALM_MAX_MS = 200_000;
const HOLDS_MS = 8_000;
const LOOK_MS = 2_000;
/** An unanswered bind is retried within 5 s, and each attempt may take 10 s. */
const RESERVED_CALM_MS = 30_000;
/** Enough for a new pod's container to start, and less than the interval between backups. */
const RUNNING_MS = 200;
const CLOCK_LOOK_MS = 60_000;
const COMMITS_MIN = 200;
const FAULTS_MIN = 5;

export async function runFullSimulation(seed: number): Promise<FullSimulationReport> {
  const world = new World(seed);
  const onUnhandled = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  process.on('unhandledRejection', onUnhandled);
  try {
    return await new FullLifeRun(world).run();
  } finally {
    process.off('unhandledRejection', onUnhandled);
  }
}

class FullLifeRun {
  readonly #chance: SeededRandom;
  readonly #cluster: FullWorld;
  readonly #accidents: Accidents;
  readonly #users: readonly FullUser[];
  readonly #forger: Forger;
  #isOver = false;
  /** When the faults had stopped and every periodic clock check had seen the corrected time. */
  #wellSinceMs = 0;

  constructor(private readonly world: World) {
    this.#chance = world.random('full story');
    const sizes = { hosts: this.#chance.between(2, 3), gateways: 1, machines: this.#chance.between(3, 4) };
    const cluster = (this.#cluster = new FullWorld(world, sizes));
    this.#accidents = new Accidents(cluster);
    const nodes = () => [...cluster.machines.keys()];
    this.#users = Array.from(
      { length: USERS },
      (_, i) => new FullUser(`user${i + 1}`, world, cluster.audit, cluster.gateways, nodes),
    );
    this.#forger = new Forger(world, cluster.bus, cluster.audit);
  }

  async run(): Promise<FullSimulationReport> {
    const { world } = this;
    this.#story().then(
      () => {
        this.#isOver = true;
      },
      (error: Error) => world.fail(error),
    );
    await world.run(() => this.#isOver);
    if (!world.failure && !this.#isOver) world.broken('the simulation makes progress', 'nothing is left to do');
    return this.#report();
  }

  async #story(): Promise<void> {
    const cluster = this.#cluster;
    cluster.startAll();
    await this.#until('the cluster comes up', () => {
      const nodes = cluster.audit.history.current('nodes').size;
      return cluster.gateways.every(({ isReady }) => isReady) && nodes === cluster.machines.size;
    });
    while (!(await this.#users[0]!.quotas.setUp())) await cluster.sleep(200);
    await this.#users[0]!.createDeployment('web', 5);
    await this.#users[0]!.createDeployment('api', 4);
    await this.#storm();
    await this.#calm();
    checkPlacement(cluster);
    await reshardControllers(cluster, this.#chance);
    await rivalControllers(cluster, this.#users[0]!, this.#chance);
    await this.#users[0]!.makeRoom();
    await this.#calm();
    await widenRoutes(cluster, this.#users[0]!);
    const { commits } = cluster.audit;
    const { total } = cluster.faults;
    if (commits < COMMITS_MIN || total < FAULTS_MIN)
      this.world.broken('a run does some work', `${commits} commits, ${total} faults`);
  }

  async #storm(): Promise<void> {
    const { faults } = this.#cluster;
    const chance = this.#chance;
    faults.isStorm = true;
    let isOn = true;
    const users = this.#users.map((user) => user.run(() => isOn));
    void this.#changeLayout();
    await this.#scene('accidents');
    for (let i = 0; i < 2; i++) await this.#scene(chance.pick(SCENES));
    isOn = false;
    faults.end();
    this.#mend();
    for (const { life } of this.#cluster.hosts.values()) if (life) life.clockOffsetMs = 0;
    this.#wellSinceMs = this.world.nowMs + CLOCK_LOOK_MS;
    await Promise.all(users);
  }

  /** Changes shard counts during the first scene. */
  async #changeLayout(): Promise<void> {
    const { server, faults } = this.#cluster;
    const chance = this.world.random('layout');
    await this.#cluster.sleep(chance.next() * 5_000);
    for (const name of [CONTROLLERS, 'pods']) {
      await this.#cluster.sleep(chance.next() * 3_000);
      const count = chance.pick([2, 4, 8]);
      faults.count('reshard', 'idle', `${name} to ${count}`);
      server.layout!.counts.set(name, count);
    }
    await this.#cluster.sleep(chance.next() * 3_000);
    if (chance.chance(0.3)) server.layout!.counts.set(byNameFlag('pods'), 1);
  }

  #mend(): void {
    const cluster = this.#cluster;
    this.#accidents.disarm();
    for (const { life } of cluster.hosts.values()) life?.thaw();
    for (const { agentLife } of cluster.machines.values()) agentLife?.thaw();
    cluster.startAll();
  }

  async #scene(scene: Scene): Promise<void> {
    const chance = this.#chance;
    const cluster = this.#cluster;
    this.world.trace.add(`scene: ${scene}`);
    switch (scene) {
      case 'accidents':
        for (const untilMs = this.world.elapsedMs + 12_000; this.world.elapsedMs < untilMs;) {
          await cluster.sleep(chance.next() * 1_500);
          this.#accidents.any();
        }
        return;
      case 'silence':
        this.#mend();
        this.#accidents.agentOffBus(chance.pick([...cluster.machines.values()]), 22_000 + chance.next() * 25_000);
        return this.#liesFor(48_000);
      case 'deaf host':
        this.#mend();
        this.#accidents.hostOffBus(chance.pick([...cluster.hosts.values()]), 20_000 + chance.next() * 20_000);
        return cluster.sleep(42_000);
      case 'no news':
        this.#mend();
        this.#accidents.newsLost(22_000 + chance.next() * 8_000);
        return cluster.sleep(32_000);
      case 'loss':
        return this.#loss();
      case 'bus away':
        await this.#accidents.busAway(chance.next() * chance.pick([2_000, 30_000]));
        return cluster.sleep(5_000);
      case 'store away': {
        const awayMs = chance.next() * chance.pick([2_000, 30_000]);
        this.#accidents.storeRestart(awayMs, chance.chance(0.5));
        return cluster.sleep(awayMs + 5_000);
      }
    }
  }

  /** The store loses its latest writes while no other fault is active, so no pod may run twice. */
  async #loss(): Promise<void> {
    const { faults } = this.#cluster;
    faults.isQuiet = true;
    this.#mend();
    await this.#cluster.sleep(12_000);
    faults.isCleanLoss = true;
    const pods = await this.#bindsAroundBackups();
    // Agents on slow links report their pods only after the auctioneer could have awarded them to other nodes.
    for (const machine of this.#cluster.machines.values())
      if (this.#chance.chance(0.8)) this.#accidents.agentSlow(machine, 300 + this.#chance.next() * 600, 12_000);
    this.#accidents.storeRestart(this.#chance.next() * this.#chance.pick([100, 1_500]), true);
    await this.#liesFor(18_000);
    await this.#users[0]!.delete(pods);
    faults.isCleanLoss = false;
    faults.isQuiet = false;
  }

  /** Takes backups while new pods exist but are not yet bound. Restoring one loses the bindings of running pods. */
  async #bindsAroundBackups(): Promise<string[]> {
    const pods: string[] = [];
    for (let i = 0; i < 3; i++) {
      pods.push(...(await this.#users[0]!.burst(3)));
      this.#cluster.server.backUp();
    }
    await this.#cluster.sleep(RUNNING_MS);
    return pods;
  }

  async #liesFor(ms: number): Promise<void> {
    const untilMs = this.world.elapsedMs + ms;
    while (this.world.elapsedMs < untilMs) {
      await this.#cluster.sleep(this.#chance.next() * 4_000);
      await this.#forger.lie(this.#chance.pick([...this.#cluster.machines.keys()]));
    }
  }

  /** The recovery phase: without faults, the cluster must reach the desired state in time and stay in it. */
  async #calm(): Promise<void> {
    const cluster = this.#cluster;
    this.world.trace.add('calm');
    for (const machine of cluster.machines.values()) machine.isCalm = true;
    const beganMs = this.world.elapsedMs;
    let heldSinceMs: number | undefined;
    for (;;) {
      await cluster.sleep(LOOK_MS);
      cluster.startAll();
      cluster.audit.batch.judgeMissing(this.#wellSinceMs);
      const forMs = this.world.elapsedMs - beganMs;
      const problems = await this.#problems();
      if (forMs > RESERVED_CALM_MS)
        for (const leak of cluster.leaked()) this.world.broken('no reservation leaks', leak);
      if (problems.length > 0) heldSinceMs = undefined;
      else heldSinceMs ??= this.world.elapsedMs;
      if (heldSinceMs !== undefined && this.world.elapsedMs - heldSinceMs >= HOLDS_MS) return;
      if (forMs > CALM_MAX_MS)
        throw new Error(`the cluster converges to the desired state: ${problems.slice(0, 8).join('; ')}`);
    }
  }

  async #problems(): Promise<string[]> {
    const cluster = this.#cluster;
    if (!(await this.#users[0]!.repair())) return ['nodes are cordoned'];
    const problems = await new Convergence(cluster.judged).problems(this.world.nowMs);
    if (problems.length > 0) return problems;
    return [...(await cluster.misplaced()), ...cluster.leaked()];
  }

  async #until(what: string, isTrue: () => boolean): Promise<void> {
    const endMs = this.world.elapsedMs + UP_MAX_MS;
    while (!isTrue()) {
      if (this.world.elapsedMs > endMs) throw new Error(`${what}: not within ${UP_MAX_MS} ms`);
      await this.#cluster.sleep(100);
    }
  }

  #report(): FullSimulationReport {
    const { seed, steps, elapsedMs, failure, trace } = this.world;
    const { audit, faults } = this.#cluster;
    return {
      seed,
      steps,
      failure,
      commits: audit.commits,
      faults: new Map([...faults.counts, ...audit.counts]),
      virtualMs: elapsedMs,
      lastLines: trace.lines,
      digest: trace.digest(),
    };
  }
}
