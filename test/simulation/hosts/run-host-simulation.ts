/**
 * Simulates several hosts from a seed. They divide the shards, and then faults are injected. Afterwards, each shard
 * must be served by the host that ranks first for it.
 */
import { feed } from '../../../schemas/limits.js';
import { firstRanked, spreadEvenly } from '../../../runtime/shards/ranking.js';
import { hashOf, slotsOf } from '../../../runtime/snapshots/slots.js';
import { SeveralServers } from '../stores/several-servers.js';
import { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { World } from '../../../simulator/world/world.js';
import { hostOf } from '../../../runtime/snapshots/incarnation.js';
import { DirectReader } from './direct-reader.js';
import { HostAudit } from './host-audit.js';
import { HostGateway } from './host-gateway.js';
import { BUS, HostFaults, hostNameOf, type Phase } from './host-faults.js';
import { HostUser, KEYS } from './host-user.js';
import { HostWatchClient } from './host-watch-client.js';
import { HostWatcher } from './host-watcher.js';
import { ListCheck } from './list-check.js';
import { checkOverload } from './overload-check.js';
import { ALL_TYPES, SimHost, TYPES } from './sim-host.js';
import { StoreServer } from './store-server.js';
import { StoredLayout } from './stored-layout.js';

export interface HostSimulationReport {
  readonly seed: number;
  readonly commits: number;
  readonly faults: ReadonlyMap<string, number>;
  readonly faultsTotal: number;
  readonly steps: number;
  readonly virtualMs: number;
  readonly slowestMs: number;
  readonly digest: string;
  readonly failure: Error | undefined;
  readonly lastLines: readonly string[];
}

const noHomes = new Map<string, string>();
const HOSTS = 3;
/** In every third seed, shard counts change during the faults. */
const RESHARDED_EVERY = 3;
/** In every fourth seed, a process without caches reads from the store. */
const READ_DIRECTLY_EVERY = 4;
/** The first two follow every type all the time. The last has only clients, so it releases and reloads its caches. */
const USERS_BY_GATEWAY = [6, 6, 4];
const FOLLOWING_GATEWAYS = 2;
const STORM_MIN_MS = 5_000;
const STORM_MAX_MS = 240_000;
const COMMITS_MIN = 200;
const FAULTS_MIN = 5;
const CALM_MAX_MS = 20_000;
/**
 * The time allowed from a claim until every gateway has the newest revision. Less than the one-second interval at which
 * that revision is published anyway.
 */
const TOLD_WITHIN_MS = 300;
const ARMED_PHASES: readonly Phase[] = [
  'renew',
  'look',
  'claim',
  'claimed',
  'sent',
  'committed',
  'catch-up',
  // Listed twice because hosts rarely reach these phases.
  'release',
  'release',
  'raise',
  'raise',
];

/** With `hasSeveralServers`, types move between two store servers during the faults. */
export async function runHostSimulation(seed: number, hasSeveralServers = false): Promise<HostSimulationReport> {
  const world = new World(seed);
  const onUnhandled = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  process.on('unhandledRejection', onUnhandled);
  try {
    return await new HostLifeRun(world, hasSeveralServers).run();
  } finally {
    process.off('unhandledRejection', onUnhandled);
  }
}

interface Armed {
  readonly fault: 'crash' | 'freeze';
  readonly phase: Phase;
  countdown: number;
  /** Restricts the fault to this host. */
  readonly host?: SimHost;
}

class HostLifeRun {
  readonly #audit: HostAudit;
  readonly #faults: HostFaults;
  readonly #server: StoreServer;
  readonly #bus: FaultyBus;
  readonly #hosts = new Map<string, SimHost>();
  readonly #users: readonly HostUser[];
  readonly #watchers: readonly HostWatcher[];
  readonly #watchClients: readonly HostWatchClient[];
  readonly #gateways: readonly HostGateway[];
  readonly #directReader: DirectReader | undefined;
  readonly #lists: ListCheck;
  readonly #chance: SeededRandom;
  #armed: Armed | undefined;
  #isOver = false;

  constructor(
    private readonly world: World,
    hasSeveralServers: boolean,
  ) {
    this.#audit = new HostAudit(world);
    this.#faults = new HostFaults(world);
    this.#bus = new FaultyBus(this.#faults);
    const onPhase = (life: SimProcess, phase: Phase) => this.#onPhase(life, phase);
    this.#server = hasSeveralServers
      ? new SeveralServers({ world, faults: this.#faults, audit: this.#audit }, onPhase)
      : new StoreServer(world, this.#faults, this.#audit, onPhase, () => this.#knowTheGeneration());
    if (!hasSeveralServers && world.seed % RESHARDED_EVERY === 0) this.#server.layout = new StoredLayout();
    this.#chance = world.random('host story');
    for (let i = 1; i <= HOSTS; i++) this.#addHost(`host-${i}`);
    const gateways = USERS_BY_GATEWAY.map(
      (_, i) => new HostGateway(world.life(`gateway-${i + 1}`), world, this.#bus, this.#server),
    );
    this.#gateways = gateways.slice(0, FOLLOWING_GATEWAYS);
    if (!hasSeveralServers && world.seed % READ_DIRECTLY_EVERY === 0)
      this.#directReader = new DirectReader(world.life('direct-reader'), world, this.#bus, this.#server);
    this.#lists = new ListCheck(world, this.#audit);
    this.#watchers = this.#gateways.map(
      ({ life, caches }) => new HostWatcher(life, world, this.#audit, caches, this.#lists),
    );
    this.#users = gateways.flatMap((gateway, g) => this.#usersOf(gateway, g + 1));
    const isCurrent = (storeGeneration: number) => this.#server.isCurrent(storeGeneration);
    this.#watchClients = TYPES.map(
      (type, i) => new HostWatchClient(`watch${i + 1}`, type, world, this.#audit, gateways, this.#lists, isCurrent),
    );
  }

  #usersOf(gateway: HostGateway, number: number): HostUser[] {
    return Array.from(
      { length: USERS_BY_GATEWAY[number - 1]! },
      (_, i) => new HostUser(`user${number}${i + 1}`, gateway, this.world, this.#audit, this.#bus, this.#lists),
    );
  }

  async run(): Promise<HostSimulationReport> {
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

  #addHost(name: string): SimHost {
    const host = new SimHost(name, this.world, this.#bus, this.#server, this.#audit);
    this.#hosts.set(name, host);
    return host;
  }

  async #story(): Promise<void> {
    for (const host of this.#hosts.values())
      this.world.schedule(this.world.nature, this.#chance.next() * 500, () => host.start());
    for (const watcher of this.#watchers) watcher.start();
    for (const client of this.#watchClients) void client.run();
    await this.#settled();
    await this.#storm();
    await this.#settled();
    const stage = { world: this.world, faults: this.#faults, leases: this.#server.leases };
    await checkOverload({ ...stage, users: this.#users.slice(0, 2) }, this.#chance.pick([...this.#hosts.values()]));
    await this.#settled();
    await this.#sleep(feed.retryMaxMs); // After a store outage, a reader may wait this long to retry.
    await this.#lastWord();
    for (const type of TYPES) for (const key of this.#audit.keys(type)) await this.#users[0]!.read(type, key);
    this.#judge();
  }

  async #storm(): Promise<void> {
    const { world } = this;
    const beganMs = world.elapsedMs;
    this.#faults.isStorm = true;
    const isOn = () => {
      const forMs = world.elapsedMs - beganMs;
      if (forMs < STORM_MIN_MS) return true;
      return forMs < STORM_MAX_MS && (this.#audit.commits < COMMITS_MIN || this.#faults.total < FAULTS_MIN);
    };
    const users = this.#users.map((user) => user.run(isOn));
    void this.#directReader?.run(isOn);
    while (isOn()) {
      await this.#sleep(this.#chance.next() * 900);
      this.#accident();
      if (this.#server.layout && this.#chance.chance(0.3)) this.#reshard(this.#server.layout);
      if (this.#chance.chance(0.15)) this.#overload(this.#chance.pick([...this.#hosts.values()]));
    }
    this.#faults.isStorm = false;
    this.#armed = undefined;
    for (const host of this.#hosts.values()) {
      if (host.life) this.#faults.setBacklog(host.life, 0);
      host.life?.thaw();
      host.start();
    }
    await Promise.all(users);
  }

  #accident(): void {
    const chance = this.#chance;
    const host = chance.pick([...this.#hosts.values()]);
    const dice = chance.next();
    if (dice < 0.12) this.#crash(host, 'idle');
    else if (dice < 0.24) this.#freeze(host, 'idle');
    else if (dice < 0.5)
      this.#armed = {
        fault: chance.pick(['crash', 'freeze']),
        phase: chance.pick(ARMED_PHASES),
        countdown: chance.between(1, 12),
      };
    else if (dice < 0.68) this.#cut();
    else if (dice < 0.8) this.#restartStore();
    else if (dice < 0.88) this.#leave(host);
    else if (dice < 0.94 && this.#hosts.size < HOSTS + 1 && !this.#server.needsWhoKnows) {
      this.#faults.count('join', 'idle', '');
      this.#addHost(`host-${this.#hosts.size + 1}`).start();
    } else if (host.life) {
      this.#faults.count('clock jump', 'idle', host.name);
      host.life.clockOffsetMs += (chance.next() - 0.5) * 7_200_000;
    }
  }

  #reshard({ counts }: StoredLayout): void {
    const [type, count] = [this.#chance.pick(TYPES), this.#chance.pick([1, 2, 4, 8, 16])];
    this.#faults.count('reshard', 'idle', `${type} to ${count}`);
    counts.set(type, count);
  }

  #slotsOf(type: string): number {
    return this.#server.layout?.slotsOf(type) ?? slotsOf(type);
  }

  #onPhase(life: SimProcess, phase: Phase): void {
    const armed = this.#armed;
    const host = this.#hosts.get(hostNameOf(life));
    if (armed?.phase !== phase || host?.life !== life || (armed.host ?? host) !== host) return;
    if (--armed.countdown > 0) return;
    this.#armed = undefined;
    if (armed.fault === 'crash') this.#crash(host, phase);
    else this.#freeze(host, phase);
  }

  #crash(host: SimHost, phase: Phase): void {
    if (!host.life || this.#server.needsWhoKnows) return;
    this.#faults.count('crash', phase, host.name);
    host.kill();
    this.world.schedule(this.world.nature, this.#chance.next() * this.#chance.pick([100, 6_000]), () => host.start());
  }

  #freeze(host: SimHost, phase: Phase): void {
    if (!host.life || host.life.isFrozen) return;
    this.#faults.count('freeze', phase, host.name);
    host.freeze(this.#chance.next() * this.#chance.pick([300, 2_500, 7_000]));
  }

  /** Blocks a host's main thread, or makes the host fall behind for a while, so that it sheds writes. */
  #overload(host: SimHost): void {
    const { life } = host;
    if (!life || life.isFrozen) return;
    const forMs = this.#chance.next() * 5_000;
    const fault = this.#chance.pick(['stall', 'backlog'] as const);
    this.#faults.count(fault, 'idle', host.name);
    if (fault === 'stall') return host.freeze(forMs, fault);
    this.#faults.setBacklog(life, 600);
    void this.#sleep(1_000 + forMs).then(() => this.#faults.isStorm && this.#faults.setBacklog(life, 0));
  }

  #cut(): void {
    const chance = this.#chance;
    if (chance.chance(0.25)) return this.#cutOff(chance.pick([...this.#hosts.keys()]));
    const names = [...this.#hosts.keys(), 'store', 'gateway-1', 'gateway-2', 'gateway-3'];
    const [from, to] = [chance.pick([...this.#hosts.keys()]), chance.pick(names)];
    const forMs = chance.next() * chance.pick([500, 5_000]);
    this.#faults.count('link cut', 'idle', `${from} → ${to} for ${Math.round(forMs)} ms`);
    this.#faults.cut(from, to, forMs);
    if (chance.chance(0.5)) this.#faults.cut(to, from, forMs);
  }

  /** Cuts a host off from the bus only, sometimes for long enough that other hosts take over its shards. */
  #cutOff(name: string): void {
    const forMs = this.#chance.next() * this.#chance.pick([2_000, 10_000]);
    this.#faults.count('bus cut', 'idle', `${name} for ${Math.round(forMs)} ms`);
    this.#faults.cut(name, BUS, forMs);
    this.#faults.cut(BUS, name, forMs);
  }

  #restartStore(): void {
    const chance = this.#chance;
    if (this.#server.isAway) return;
    const losesTail = chance.chance(0.6);
    const awayMs = chance.next() * chance.pick([100, 1_500, 4_000]);
    this.#faults.count(losesTail ? 'tail lost' : 'store restart', 'idle', `${Math.round(awayMs)} ms`);
    this.#server.restart(awayMs, losesTail);
  }

  #knowTheGeneration(): boolean {
    return [...this.#hosts.values()].every(
      ({ life, running }) =>
        life && !life.isFrozen && (running?.membership.seenGeneration ?? -1) >= this.#server.generation,
    );
  }

  #leave(host: SimHost): void {
    if (!host.running || host.isLeaving || this.#server.needsWhoKnows) return;
    this.#faults.count('leave', 'release', host.name);
    void host
      .leave()
      .then(() => this.#sleep(this.#chance.next() * 3_000))
      .then(() => host.start());
  }

  /** Waits, without faults, until every shard is served by the host that ranks first for it. */
  async #settled(): Promise<void> {
    const untilMs = this.world.elapsedMs + CALM_MAX_MS;
    for (;;) {
      await this.#sleep(100);
      for (const host of this.#hosts.values()) host.start();
      const problems = await this.#problems();
      if (problems.length === 0) return;
      if (this.world.elapsedMs > untilMs)
        throw new Error(
          `every shard is served on its first-ranked host, and every gateway sees everything: ${problems.length} are not: ${problems.slice(0, 5).join('; ')}`,
        );
    }
  }

  #preferredHost(type: string, slot: number): string {
    const names = [...this.#hosts.keys()];
    return this.#server.layout
      ? spreadEvenly(names, type, this.#slotsOf(type))[slot]!
      : firstRanked(names, type, slot, noHomes)!;
  }

  async #problems(): Promise<string[]> {
    const problems = [...this.#watchers, ...this.#watchClients].flatMap((watcher) => watcher.missing());
    problems.unshift(...this.#server.problems());
    for (const type of ALL_TYPES) {
      for (let slot = 0; slot < this.#slotsOf(type); slot++) {
        const { token } = await this.#server.truth.owner(type, slot);
        const wanted = this.#preferredHost(type, slot);
        const owner = this.#hosts.get(wanted)?.running;
        const held = owner?.shards.token(type, slot);
        if (!token || hostOf(token.incarnation) !== wanted || held?.epoch !== token.epoch)
          problems.push(
            `${type}#${slot}: ${token?.incarnation ?? 'nobody'} for ${wanted}, which ${held ? 'has' : 'has not'} a token`,
          );
      }
    }
    return problems;
  }

  /**
   * The owner of a type's slot 0 commits and crashes before publishing the change, and nothing else happens. The host
   * that claims the shard must publish the newest revision immediately, so that every gateway sees it without a client
   * request.
   */
  async #lastWord(): Promise<void> {
    const type = this.#chance.pick(TYPES);
    const owner = this.#hosts.get(this.#preferredHost(type, 0))!;
    const key = KEYS.map((name) => `default/${name}`).find((each) => (hashOf(each) >>> 0) % this.#slotsOf(type) === 0);
    if (key === undefined) return;
    const user = this.#users[0]!;
    const exists = (await user.read(type, key)) !== undefined;
    const [life, before] = [owner.life, this.#audit.newest(type)];
    this.#armed = { fault: 'crash', phase: 'committed', countdown: 1, host: owner };
    const word = user.turn(type, key, exists);
    while (owner.life === life && this.#audit.newest(type) === before) await this.#sleep(1);
    await this.#heard(type, this.world.elapsedMs);
    this.#armed = undefined;
    await word;
  }

  async #heard(type: string, sinceMs: number): Promise<void> {
    const newest = this.#audit.newest(type);
    const isBehind = ({ caches }: HostGateway) => caches.loaded(type)!.revision < newest;
    while (this.#gateways.some(isBehind)) {
      await this.#sleep(20);
      const claimedMs = this.#audit.grantedMs(type, 0);
      if (claimedMs > sinceMs && this.world.elapsedMs - claimedMs > TOLD_WITHIN_MS)
        throw new Error(`a new shard owner publishes the newest revision: ${type} ${newest} was not received`);
      if (this.world.elapsedMs - sinceMs > CALM_MAX_MS) throw new Error(`no host has published ${type} ${newest}`);
    }
  }

  #judge(): void {
    for (const id of this.#users.flatMap(({ refused }) => refused)) {
      const committed = this.#audit.committedBy(id);
      if (committed)
        this.world.broken('a rejected write is not committed', `${id} was rejected, but committed ${committed}`);
    }
    const { commits } = this.#audit;
    const { total } = this.#faults;
    if (commits < COMMITS_MIN || total < FAULTS_MIN)
      this.world.broken('a run does some work', `${commits} commits, ${total} faults`);
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.schedule(this.world.nature, ms, resolve);
    });
  }

  #report(): HostSimulationReport {
    const { seed, steps, elapsedMs, failure, trace } = this.world;
    return {
      seed,
      steps,
      failure,
      commits: this.#audit.commits,
      faults: this.#faults.counts,
      faultsTotal: this.#faults.total,
      virtualMs: elapsedMs,
      slowestMs: Math.max(...this.#users.map(({ slowestMs }) => slowestMs)),
      lastLines: trace.lines,
      digest: trace.digest(),
    };
  }
}
