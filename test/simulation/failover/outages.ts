/** The failures that the storm leaves out: all three nodes lose power, a disk lies, or Redis cannot start. */
import { termAfter } from '../../../fleet/failover/next-step.js';
import { findPrimaryCopy, planManualElection, type StoreSurvey } from '../../../fleet/store/compare-copies.js';
import { MemberRepairer } from '../../../fleet/repair/member-repairer.js';
import { isStoreElsewhere } from '../../../fleet/repair/next-repair.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import type { SimControlPlaneNode } from './sim-control-plane-node.js';
import type { SimVoter } from './sim-voter.js';
import type { StoreClient } from './store-client.js';

export interface Stage {
  readonly world: World;
  readonly machines: readonly SimControlPlaneNode[];
  readonly voter: SimVoter;
  readonly client: StoreClient;
  /** Each returns the function that ends the fault. */
  readonly die: (machine: SimControlPlaneNode) => () => void;
  readonly cut: (machine: SimControlPlaneNode) => () => void;
  readonly count: (fault: string) => void;
  readonly sleep: (ms: number) => Promise<void>;
  /** Ends all faults, and waits until all three nodes have the same data. */
  readonly heal: () => Promise<void>;
}

/** Longer than an election that needs no operator. */
const RESUME_MS = 7_000;
const BOOT_GAP_MAX_MS = 6_000;
/** Long enough for a repair to be decided. */
const CANNOT_START_MS = 14_000;

export class Outages {
  readonly #chance: SeededRandom;

  constructor(private readonly stage: Stage) {
    this.#chance = stage.world.random('outages');
  }

  /** Any two nodes return in any order. Writes must resume, by themselves or after one command. */
  async losePowerAndOneNode(): Promise<void> {
    const { stage } = this;
    const [lagging, other] = this.#replicas();
    if (this.#chance.chance(0.7)) stage.cut(lagging);
    await this.#writeFor(300);
    if (this.#chance.chance(0.3)) await this.#writeDuringResync(other);
    const [first, second] = this.#shuffled(this.#losePower());
    first!.boot();
    await stage.sleep(this.#chance.next() * BOOT_GAP_MAX_MS);
    second!.boot();
    if (await this.#resumes()) stage.count('two nodes resume by themselves');
    else await this.#recover();
    await stage.heal();
  }

  /** One disk is set back or emptied during the outage. All three return, and must need no operator. */
  async losePowerWithBadDisk(): Promise<void> {
    const { stage } = this;
    const [lagging] = this.#replicas();
    const bad = this.#chance.pick(stage.machines);
    const snapshot = this.#chance.chance(0.7) ? [...bad.disk.entries] : [];
    await this.#writeFor(300);
    stage.cut(lagging);
    await this.#writeFor(300);
    const [first, second, third] = this.#shuffled(this.#losePower());
    bad.disk.entries = snapshot;
    stage.count(snapshot.length > 0 ? 'disk set back' : 'disk emptied');
    first!.boot();
    second!.boot();
    second!.machine.killRedis(); // It takes a while to load.
    await stage.sleep(this.#chance.next() * BOOT_GAP_MAX_MS);
    second!.machine.startRedis();
    await this.#writeFor(this.#chance.next() * BOOT_GAP_MAX_MS);
    third!.boot();
    await stage.heal();
  }

  /** Redis exits at each start on some nodes, for a reason that may or may not be in its files. */
  async failToStartRedis(): Promise<void> {
    const { stage } = this;
    const broken = this.#shuffled(stage.machines).slice(0, this.#chance.pick([1, 1, 2, 3]));
    const stop = new AbortController();
    for (const machine of broken) {
      machine.killRedis();
      void this.#repairerOf(machine).run(stop.signal);
    }
    await this.#writeFor(CANNOT_START_MS);
    stop.abort();
    if (broken.length === 1 && !broken[0]!.redis)
      stage.world.broken('a node beside two healthy ones repairs its Redis', broken[0]!.name);
    await stage.heal();
  }

  #repairerOf(machine: SimControlPlaneNode): MemberRepairer {
    const { world, count } = this.stage;
    let exits = 0;
    const part = () => ({ isWorking: machine.redis !== undefined, isAnswering: machine.redis !== undefined });
    return new MemberRepairer({
      lastWorkedMs: () => Number.NEGATIVE_INFINITY, // Nobody else measures a simulated node.
      measure: async () => ({
        machine: machine.name,
        parts: { redis: part() },
        routes: [],
        freeDiskBytes: 2 ** 40,
        timeMs: 0,
      }),
      askPeers: async () => ({
        areOthersHealthy: false,
        isStoreElsewhere: isStoreElsewhere(this.#survey(), machine.name),
      }),
      exitsOf: () => (machine.redis ? exits : ++exits),
      trimLog: async () => false,
      repair: async (_, repair) => {
        if (repair !== 'recopy') return;
        count('Redis files set aside');
        machine.disk.entries = [];
        machine.startRedis();
      },
      clock: world.nature.clock,
      print: (line) => world.trace.add(`${machine.name}: ${line}`),
    });
  }

  /** An operator who is warned of missing writes starts the third node instead. */
  async #recover(): Promise<void> {
    const { world, voter, count } = this.stage;
    const plan = planManualElection(this.#survey());
    const rule = 'two intact disks bring the store back';
    if (!plan) return world.broken(rule, `there is nothing to elect in ${JSON.stringify(voter.view)}`);
    if (plan.doubts.length > 0) return count('recovery warns of missing writes');
    count('recovery by one command');
    const view = voter.view!;
    voter.overwrite({ ...view, number: view.number + 1, store: termAfter(plan.election, plan.newest) });
    if (!(await this.#resumes())) world.broken(rule, JSON.stringify(voter.view));
  }

  /** The replica confirms writes that its disk does not have yet. */
  async #writeDuringResync(replica: SimControlPlaneNode): Promise<void> {
    replica.killRedis();
    replica.startRedis();
    for (let tries = 0; tries < 200 && replica.redis!.sight().isOnDisk; tries++) await this.stage.sleep(5);
    await this.#writeFor(20);
  }

  #losePower(): { readonly machine: SimControlPlaneNode; readonly boot: () => void }[] {
    this.stage.count('power failure');
    this.stage.world.trace.add('FAULT power failure');
    return this.stage.machines.map((machine) => ({ machine, boot: this.stage.die(machine) }));
  }

  #survey(): StoreSurvey {
    const copies = this.stage.machines.flatMap(({ name, redis }) => {
      if (!redis) return [];
      const { mark, followers } = redis.sight();
      const { position, isMaster: isPrimary } = redis;
      return [{ name, term: mark?.term ?? 0, position, isPrimary, hasReplica: followers.length > 0 }];
    });
    return { view: this.stage.voter.view, copies };
  }

  #replicas(): [SimControlPlaneNode, SimControlPlaneNode] {
    const primary = findPrimaryCopy(this.#survey())?.name;
    const [one, other] = this.#shuffled(this.stage.machines.filter(({ name }) => name !== primary));
    return [one!, other!];
  }

  #shuffled<T>(items: readonly T[]): T[] {
    const keyed = items.map((item) => ({ item, key: this.#chance.next() }));
    return keyed.toSorted((a, b) => a.key - b.key).map(({ item }) => item);
  }

  async #resumes(): Promise<boolean> {
    const { world, client } = this.stage;
    for (const endMs = world.elapsedMs + RESUME_MS; world.elapsedMs < endMs;) if (await client.write()) return true;
    return false;
  }

  async #writeFor(ms: number): Promise<void> {
    const { world, client, sleep } = this.stage;
    for (const endMs = world.elapsedMs + ms; world.elapsedMs < endMs; await sleep(ms / 20)) await client.write();
  }
}
