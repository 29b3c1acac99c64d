/**
 * Simulates three control-plane nodes from a seed. Clients write and read from all locations while faults are injected.
 * Afterwards, every acknowledged write must exist.
 */
import { ownerExpiryMs } from '../../../fleet/failover/failover-timings.js';
import type { SeedReport } from '../simulation-kinds.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { World } from '../../../simulator/world/world.js';
import { type Fleet, SimControlPlaneNode } from './sim-control-plane-node.js';
import { Outages } from './outages.js';
import { SimNet } from './sim-net.js';
import { SimVoter } from './sim-voter.js';
import { Acknowledged, StoreClient } from './store-client.js';

const NAMES = ['m1', 'm2', 'm3'];
const STORM_MIN_MS = 10_000;
const STORM_MAX_MS = 240_000;
const CALM_MAX_MS = 20_000;
const COMMITS_MIN = 150;
const FAULTS_MIN = 5;
/** Longer than a failover. */
const TAKEOVER_MS = 8_000;
/** Longer than a replica needs to write a full resync to its disk. */
const ON_DISK_MS = 1_000;
const STEADY_WRITES = 10;

export async function runFailoverSimulation(seed: number): Promise<SeedReport> {
  const world = new World(seed);
  const onUnhandled = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  process.on('unhandledRejection', onUnhandled);
  try {
    return await new KeeperLifeRun(world).run();
  } finally {
    process.off('unhandledRejection', onUnhandled);
  }
}

class KeeperLifeRun {
  readonly #machines = new Map<string, SimControlPlaneNode>();
  readonly #net: SimNet;
  readonly #voter: SimVoter;
  readonly #acknowledged = new Acknowledged();
  readonly #clients: readonly StoreClient[];
  readonly #chance: SeededRandom;
  readonly #faults = new Map<string, number>();
  readonly #leasesPort: boolean;
  #isOver = false;

  constructor(private readonly world: World) {
    this.#leasesPort = world.seed % 2 === 0;
    const fleet: Fleet = { names: NAMES, leasesPort: this.#leasesPort, machines: this.#machines };
    this.#net = new SimNet(world);
    for (const name of NAMES) this.#machines.set(name, new SimControlPlaneNode(name, world, this.#net, fleet));
    this.#voter = new SimVoter(world, this.#net, NAMES, (name) => !this.#machines.get(name)!.isDown);
    this.#chance = world.random('keeper story');
    this.#clients = ['outside', 'outside too', ...NAMES].map(
      (place) => new StoreClient(place, world, this.#net, fleet, this.#acknowledged),
    );
  }

  async run(): Promise<SeedReport> {
    const { world } = this;
    this.#story().then(
      () => {
        this.#isOver = true;
      },
      (error: Error) => world.fail(error),
    );
    await world.run(() => this.#isOver);
    if (!world.failure && !this.#isOver) world.broken('the simulation makes progress', 'nothing is left to do');
    const { seed, steps, elapsedMs, failure, trace } = world;
    const commits = this.#acknowledged.writes.length;
    const report = { seed, steps, failure, commits, faults: this.#faults, virtualMs: elapsedMs };
    return { ...report, lastLines: trace.lines, digest: trace.digest() };
  }

  async #story(): Promise<void> {
    this.#restore();
    await this.#settled();
    await this.#storm();
    this.#restore();
    await this.#settled();
    if (this.world.seed % 3 === 0) await this.#loseNodeBesideDrainedOne();
    if (this.#leasesPort) await this.#pausePrimary();
    await this.#outages();
    this.#judge();
  }

  async #outages(): Promise<void> {
    const { world } = this;
    const outages = new Outages({
      world,
      machines: [...this.#machines.values()],
      voter: this.#voter,
      client: this.#clients[0]!,
      die: (machine) => this.#die(machine),
      cut: ({ name }) => this.#cut(name, true, true),
      count: (fault) => this.#count(fault),
      sleep: (ms) => this.#sleep(ms),
      heal: () => this.#heal(),
    });
    await this.#sleep(TAKEOVER_MS); // Faults of the storm may still be scheduled to end.
    await this.#heal();
    await outages.losePowerAndOneNode();
    if (this.#chance.chance(0.6)) await outages.losePowerWithBadDisk();
    else await outages.failToStartRedis();
  }

  async #heal(): Promise<void> {
    this.#restore();
    await this.#settled();
    await this.#sleep(ON_DISK_MS);
  }

  #count(fault: string): void {
    this.#faults.set(fault, (this.#faults.get(fault) ?? 0) + 1);
  }

  /** It resumes with its port open, before or after the next primary has opened its own. */
  async #pausePrimary(): Promise<void> {
    await this.#sleep(TAKEOVER_MS);
    const paused = [...this.#machines.values()].find(({ redis }) => redis?.isMaster)!;
    const clients = this.#clients.filter(({ place }) => NAMES.includes(place) && place !== paused.name);
    for (const client of clients) client.isProtected = true;
    let isOn = true;
    const runs = clients.map((client) => client.run(() => isOn));
    this.#net.pause(paused.name);
    this.#freeze(paused, true);
    await this.#sleep(this.#chance.next() * TAKEOVER_MS);
    this.#net.resume(paused.name);
    paused.redis!.life.thaw();
    await this.#sleep(ownerExpiryMs);
    isOn = false;
    await Promise.all(runs);
    this.#restore();
    await this.#settled();
  }

  /** The drained node may have to become the primary, and must then remain it. */
  async #loseNodeBesideDrainedOne(): Promise<void> {
    const drained = this.#machines.get(this.#chance.pick(NAMES))!;
    drained.isDrained = true;
    await this.#sleep(TAKEOVER_MS);
    const { store } = this.#voter.view!;
    if (store.kind !== 'reign' || store.owner === drained.name)
      return this.world.broken('a drained node hands over', JSON.stringify(store));
    this.#die(this.#machines.get(store.owner)!);
    await this.#sleep(TAKEOVER_MS);
    for (let i = 0; i < STEADY_WRITES; i++) {
      if (!(await this.#clients[0]!.write()))
        return this.world.broken('a drained node and one other accept writes', JSON.stringify(this.#voter.view));
      await this.#sleep(200);
    }
    drained.isDrained = false;
    this.#restore();
    await this.#settled();
  }

  async #storm(): Promise<void> {
    const { world } = this;
    const beganMs = world.elapsedMs;
    const isOn = () => {
      const forMs = world.elapsedMs - beganMs;
      const isPoor = this.#acknowledged.writes.length < COMMITS_MIN || this.#total < FAULTS_MIN;
      return forMs < STORM_MIN_MS || (forMs < STORM_MAX_MS && isPoor);
    };
    const clients = this.#clients.map((client) => client.run(isOn));
    while (isOn()) {
      await this.#sleep(this.#chance.next() * this.#chance.pick([300, 6_000]));
      this.#accident();
    }
    await Promise.all(clients);
  }

  get #total(): number {
    return [...this.#faults.values()].reduce((sum, times) => sum + times, 0);
  }

  /** Injects a fault, usually on the primary's node, and sometimes on a second node before the first has recovered. */
  #accident(): void {
    const chance = this.#chance;
    const { store } = this.#voter.view ?? {};
    const master = store?.kind === 'reign' && chance.chance(0.6) ? store.owner : chance.pick(NAMES);
    const machine = this.#machines.get(master)!;
    const ms = chance.next() * chance.pick([300, 3_000, 7_000]);
    const faults: Readonly<Record<string, () => () => void>> = {
      'machine dies': () => this.#die(machine),
      'machine frozen': () => this.#freeze(machine, true),
      'machine paused': () => {
        this.#net.pause(master);
        const wake = this.#freeze(machine, true);
        return () => {
          this.#net.resume(master);
          wake();
        };
      },
      'machine frozen at a vote': () => this.#freezeAtVote(machine),
      'Redis and keeper frozen': () => this.#freeze(machine, false),
      'Redis killed': () => {
        machine.killRedis();
        return () => machine.startRedis();
      },
      'Redis frozen': () => {
        const life = machine.redis?.life;
        life?.freeze();
        return () => life?.thaw();
      },
      'keeper killed': () => {
        machine.killKeeper();
        return () => machine.startKeeper(this.#voter);
      },
      'keeper frozen': () => {
        const life = machine.keeper;
        life?.freeze();
        return () => life?.thaw();
      },
      ...(this.#leasesPort && {
        'rules flushed': () => {
          this.#net.flush(master);
          return () => {};
        },
      }),
      'machine cut off': () => this.#cut(master, true, true),
      'machine not heard': () => this.#cut(master, true, false),
      'machine deaf': () => this.#cut(master, false, true),
    };
    const fault = chance.pick(Object.keys(faults));
    this.#count(fault);
    this.world.trace.add(`FAULT ${fault}: ${master} for ${Math.round(ms)} ms`);
    const mend = faults[fault]!();
    if (chance.chance(0.3)) this.#voter.loseLeader();
    this.world.schedule(this.world.nature, ms, () => {
      this.world.trace.add(`OVER ${fault}: ${master}`);
      mend();
    });
  }

  #die(machine: SimControlPlaneNode): () => void {
    machine.killRedis();
    machine.killKeeper();
    machine.isDown = true;
    const join = this.#cut(machine.name, true, true);
    return () => {
      join();
      machine.isDown = false;
      machine.startRedis();
      machine.startKeeper(this.#voter);
    };
  }

  /** Freezes Redis and the failover manager. They resume in random order. */
  #freeze(machine: SimControlPlaneNode, isWhole: boolean): () => void {
    const lives = [machine.redis?.life, machine.keeper];
    for (const life of lives) life?.freeze();
    if (isWhole) machine.isDown = true;
    return () => {
      machine.isDown = false;
      for (const life of this.#chance.chance(0.5) ? lives : lives.toReversed())
        this.world.schedule(this.world.nature, this.#chance.next() * 50, () => life?.thaw());
    };
  }

  /** Freezes the node between the vote for its addresses and their renewal. */
  #freezeAtVote(machine: SimControlPlaneNode): () => void {
    let wake = () => {};
    this.#voter.onVote = (name) => {
      if (name !== machine.name) return;
      this.#voter.onVote = undefined;
      wake = this.#freeze(machine, false);
    };
    return () => wake();
  }

  #cut(name: string, isMute: boolean, isPartitioned: boolean): () => void {
    if (isMute) this.#net.mute.add(name);
    if (isPartitioned) this.#net.deaf.add(name);
    return () => {
      this.#net.mute.delete(name);
      this.#net.deaf.delete(name);
    };
  }

  #restore(): void {
    this.#voter.onVote = undefined;
    for (const name of NAMES) this.#net.resume(name);
    this.#net.mute.clear();
    this.#net.deaf.clear();
    for (const machine of this.#machines.values()) {
      machine.isDown = false;
      machine.redis?.life.thaw();
      machine.keeper?.thaw();
      machine.startRedis();
      machine.startKeeper(this.#voter);
    }
  }

  /** Waits until a write is acknowledged and all nodes have the same data. */
  async #settled(): Promise<void> {
    const untilMs = this.world.elapsedMs + CALM_MAX_MS;
    for (;;) {
      const isWritten = await this.#clients[0]!.write();
      await this.#sleep(50);
      const copies = [...this.#machines.values()].filter(({ redis }) => redis?.isCurrent);
      if (isWritten && copies.length === NAMES.length - 1 && this.#voter.view?.members.length === NAMES.length) return;
      if (this.world.elapsedMs > untilMs)
        throw new Error(
          `the store recovers by itself: ${copies.length} copies, view ${JSON.stringify(this.#voter.view)}`,
        );
    }
  }

  #judge(): void {
    const master = [...this.#machines.values()].find(({ redis }) => redis?.isMaster)!.redis!;
    const there = new Set<unknown>(master.entries);
    const { writes } = this.#acknowledged;
    const lost = writes.filter((number) => !there.has(number));
    if (lost.length > 0)
      this.world.broken(
        'nothing acknowledged is lost',
        `${lost.length} of ${writes.length} writes are lost: ${lost.slice(0, 5).join()}`,
      );
    if (writes.length < COMMITS_MIN || this.#total < FAULTS_MIN)
      this.world.broken('a run does some work', `${writes.length} writes, ${this.#total} faults`);
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.schedule(this.world.nature, ms, resolve);
    });
  }
}
