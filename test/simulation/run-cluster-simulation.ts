/**
 * Simulates a single-process cluster from a seed. It starts, goes through a phase of user activity and faults, and must
 * then converge to the desired state.
 */
import { ApiClient } from './api-client.js';
import { Cluster } from './cluster.js';
import { Convergence } from './convergence.js';
import type { FaultKind } from './faults.js';
import { ReadCheck } from './read-check.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';
import { World } from '../../simulator/world/world.js';
import { startUnloading } from './start-unloading.js';
import { WatchRecorder, type Watched } from './watch-recorder.js';
import { Workload } from './workload.js';

export interface ClusterSimulationReport {
  readonly seed: number;
  readonly commits: number;
  readonly faults: ReadonlyMap<FaultKind, number>;
  readonly faultsTotal: number;
  readonly watchEvents: number;
  readonly steps: number;
  readonly virtualMs: number;
  /** A hash of the whole trace, which is equal for equal seeds. */
  readonly digest: string;
  readonly failure: Error | undefined;
  readonly lastLines: readonly string[];
}

/** A run with fewer commits or faults than this proves nothing. */
export const commitsMin = 200;
export const faultsMin = 5;

const USERS = 3;
const ACTIONS_PER_USER_MIN = 10;
const ACTIONS_PER_USER_MAX = 150;
const STORM_FAULTS = 8;
/** Shorter than the auctioneer's periodic retry of pending pods, which would hide a missing wake-up. */
const CALM_MAX_MS = 280_000;
const LOOK_MS = 2_000;
/** How long the desired state must hold to count as converged. */
const HOLDS_MS = 12_000;
/** The fraction of simulations that last long enough for several CronJob runs. */
const NIGHTS = 0.15;
const NIGHT_MS = 130_000;
const MINUTE_MS = 60_000;
const SHORT_MS_MAX = 30_000;

const WATCHED: readonly Watched[] = [
  { type: 'pods', path: '/api/v1/pods' },
  { type: 'configmaps', path: '/api/v1/namespaces/default/configmaps', namespace: 'default', label: ['tier', 'a'] },
  { type: 'configmaps', path: '/api/v1/configmaps' },
  { type: 'deployments.apps', path: '/apis/apps/v1/namespaces/team-a/deployments', namespace: 'team-a' },
  { type: 'nodes', path: '/api/v1/nodes' },
];

export async function runClusterSimulation(seed: number): Promise<ClusterSimulationReport> {
  const world = new World(seed);
  const onUnhandled = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  process.on('unhandledRejection', onUnhandled);
  try {
    return await new LifeRun(world).run();
  } finally {
    process.off('unhandledRejection', onUnhandled);
  }
}

class LifeRun {
  readonly #cluster: Cluster;
  readonly #reads: ReadCheck;
  readonly #users: readonly Workload[];
  readonly #watches: readonly WatchRecorder[];
  readonly #chance: SeededRandom;
  readonly #client: ApiClient;
  #isOver = false;
  /** When the last fault cleared. */
  #wellSinceMs = 0;

  constructor(private readonly world: World) {
    this.#cluster = new Cluster(world);
    this.#cluster.onServing = startUnloading;
    this.#reads = new ReadCheck(world, this.#cluster.auditor);
    this.#users = Array.from({ length: USERS }, (_, i) => new Workload(this.#cluster, this.#reads, `user${i + 1}`));
    this.#watches = WATCHED.map((watched) => new WatchRecorder(this.#cluster, watched, this.#reads));
    this.#chance = world.random('story');
    this.#client = new ApiClient(this.#cluster, 'story');
  }

  async run(): Promise<ClusterSimulationReport> {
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
    cluster.begin();
    for (let i = this.#chance.between(2, 4); i > 0; i--) cluster.addMachine();
    for (const watch of this.#watches) void watch.run();
    await this.#until(
      'the cluster comes up',
      120_000,
      () => cluster.serving !== undefined && cluster.auditor.history.current('nodes').size === cluster.machines.size,
    );
    await this.#users[0]!.createNamespace('team-a');
    while (!(await this.#users[0]!.quotas.setUp())) await this.#client.sleep(200);
    while (!(await this.#users[0]!.createPriorityClass())) await this.#client.sleep(200);
    await this.#storm();
    if (this.#chance.chance(NIGHTS)) await this.#night();
    await this.#calm();
    await this.#users[0]!.makeRoom();
    await this.#calm();
    this.#judge();
  }

  async #storm(): Promise<void> {
    const { faults, auditor } = this.#cluster;
    const isEnough = () => auditor.history.count >= commitsMin && faults.total >= STORM_FAULTS;
    faults.isStorm = true;
    let isOn = true;
    const accidents = this.#accidents(() => isOn);
    void this.#minutes(() => isOn);
    await Promise.all(this.#users.map((user) => user.run(ACTIONS_PER_USER_MIN, ACTIONS_PER_USER_MAX, isEnough)));
    isOn = false;
    await accidents;
    if (this.#chance.chance(0.4)) this.#fillDisk(this.#chance.pick([...this.#cluster.machines.keys()]));
    faults.isStorm = false;
    this.#cluster.disarm();
  }

  /** An idle phase in which only CronJobs run, while the process crashes occasionally. */
  async #night(): Promise<void> {
    await this.#users[0]!.jobs.createCronJob('nightly', this.#chance.pick(['Forbid', 'Replace']), true);
    const untilMs = this.world.elapsedMs + NIGHT_MS;
    await this.#minutes(() => this.world.elapsedMs < untilMs);
    this.#cluster.disarm();
  }

  /** Crashes the process at the start of a minute, when CronJobs are due. */
  async #minutes(isOn: () => boolean): Promise<void> {
    const chance = this.#chance;
    while (isOn()) {
      await this.#client.sleep(MINUTE_MS - (this.world.nowMs % MINUTE_MS));
      if (!isOn() || chance.chance(0.4)) continue;
      this.#cluster.arm(chance.pick(['before commit', 'in commit', 'before answer']), chance.between(1, 8));
    }
  }

  /** Injects external events: crashes, killed containers, and added or lost nodes. */
  async #accidents(isOn: () => boolean): Promise<void> {
    const [cluster, chance] = [this.#cluster, this.#chance];
    while (isOn()) {
      await this.#client.sleep(chance.next() * 1_500);
      if (!isOn()) return;
      const machines = [...cluster.machines.values()];
      const machine = chance.pick(machines);
      const dice = chance.next();
      if (dice < 0.35)
        cluster.arm(
          chance.pick(['step', 'step', 'before commit', 'in commit', 'before answer', 'in start', 'in start']),
          chance.between(1, 30),
        );
      else if (dice < 0.5) this.#crashAgent(machine.name);
      else if (dice < 0.6) void this.#restartAgent(machine.name);
      else if (dice < 0.8) await this.#killContainer(machine.name);
      else if (dice < 0.85 && machines.length > 2) cluster.loseMachine(machine.name);
      else if (dice < 0.9 && machines.length < 5) cluster.addMachine();
      else if (dice > 0.97) this.#runShort(machine.name);
      else if (dice > 0.9) this.#fillDisk(machine.name);
    }
  }

  #crashAgent(name: string): void {
    const machine = this.#cluster.machines.get(name);
    if (!machine?.hasAgent) return;
    this.#cluster.faults.count('agent crash', name);
    machine.crashAgent(this.#chance.chance(0.3));
    void this.#client.sleep(this.#chance.next() * 5_000).then(() => machine.startAgent());
  }

  /** Makes a node run short of memory, so that its pods are evicted one by one. */
  #runShort(name: string): void {
    this.#cluster.faults.count('machine short', name);
    this.#cluster.machines.get(name)?.runShort(this.#chance.next() * SHORT_MS_MAX);
  }

  #fillDisk(name: string): void {
    this.#cluster.faults.count('disk filled', name);
    this.#cluster.machines.get(name)?.disk.fill();
  }

  async #restartAgent(name: string): Promise<void> {
    const machine = this.#cluster.machines.get(name);
    if (!machine?.hasAgent) return;
    this.#cluster.faults.count('agent restart', name);
    await machine.stopAgent();
    machine.startAgent();
  }

  async #killContainer(name: string): Promise<void> {
    const machine = this.#cluster.machines.get(name);
    const running = (await machine?.runtime.list())?.containers.filter(({ state }) => state === 'running') ?? [];
    if (running.length === 0) return;
    const container = this.#chance.pick(running);
    this.#cluster.faults.count('container killed', `${container.pod.namespace}/${container.pod.name} on ${name}`);
    machine!.runtime.crash(container.id);
  }

  /** The recovery phase: without faults, the cluster must reach the desired state in time and stay in it. */
  async #calm(): Promise<void> {
    const [cluster, convergence] = [this.#cluster, new Convergence(this.#cluster)];
    this.world.trace.add('calm');
    for (const machine of cluster.machines.values()) machine.isCalm = true;
    const until = this.world.elapsedMs + CALM_MAX_MS;
    let heldSince: number | undefined;
    let isRepaired = false;
    let looked = -1;
    this.#wellSinceMs ||= this.world.nowMs;
    for (;;) {
      await this.#client.sleep(LOOK_MS);
      for (const machine of cluster.machines.values()) machine.startAgent();
      isRepaired ||= cluster.serving !== undefined && (await this.#users[0]!.repair());
      if (!cluster.serving) this.#wellSinceMs = this.world.nowMs;
      cluster.auditor.batch.judgeMissing(this.#wellSinceMs);
      const { count } = cluster.auditor.history;
      const isSame = heldSince !== undefined && count === looked && this.world.elapsedMs - heldSince < HOLDS_MS;
      if (isSame) continue;
      looked = count;
      const problems = await convergence.problems(this.world.nowMs);
      const missing = this.#watches
        .filter((watch) => watch.missing > 0)
        .map((watch) => `watch ${watch.where} misses ${watch.missing}`);
      if (problems.length === 0 && missing.length === 0) {
        heldSince ??= this.world.elapsedMs;
        if (this.world.elapsedMs - heldSince >= HOLDS_MS) return;
      } else heldSince = undefined;
      if (this.world.elapsedMs > until)
        throw new Error(`the cluster converges to the desired state: ${[...problems, ...missing].join('; ')}`);
    }
  }

  #judge(): void {
    for (const op of this.#users.flatMap(({ refused }) => refused)) {
      const committed = this.#cluster.auditor.operation(op);
      if (committed)
        this.world.broken(
          'a rejected write is not committed',
          `operation ${op} was rejected, but committed ${committed.resourceVersion}`,
        );
    }
    const { count } = this.#cluster.auditor.history;
    const { total } = this.#cluster.faults;
    if (count < commitsMin || total < faultsMin)
      this.world.broken('a run does some work', `${count} commits, ${total} faults`);
  }

  async #until(what: string, withinMs: number, isTrue: () => boolean): Promise<void> {
    const end = this.world.elapsedMs + withinMs;
    while (!isTrue()) {
      if (this.world.elapsedMs > end) throw new Error(`${what}: not within ${withinMs} ms`);
      await this.#client.sleep(50);
    }
  }

  #report(): ClusterSimulationReport {
    const { seed, steps, elapsedMs, failure, trace } = this.world;
    const { faults, auditor } = this.#cluster;
    for (const watch of this.#watches) watch.stop();
    return {
      seed,
      commits: auditor.history.count,
      faults: faults.counts,
      faultsTotal: faults.total,
      watchEvents: this.#watches.reduce((sum, { events }) => sum + events, 0),
      steps,
      virtualMs: elapsedMs,
      lastLines: trace.lines,
      digest: trace.digest(),
      failure,
    };
  }
}
