/**
 * The hosts' shared store, modelled as a server with connections. Calls take time in each direction, responses can be
 * lost, and a call can arrive long after its caller gave up.
 */
import { MemoryHostLeases } from '../../harness/stage/memory-host-leases.js';
import type { HostLeases } from '../../../runtime/shards/host-leases.js';
import { type LeaseThread, renewWhileBusy } from '../../../runtime/shards/shared-lease.js';
import { starved, STARVED_SHARE } from './overload-check.js';
import { type MemoryBackup, MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import {
  type CommitEntry,
  type CommitOutcome,
  type SnapshotStore,
  StoreUnavailableError,
  UnknownOutcomeError,
} from '../../../runtime/snapshots/snapshot-store.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import type { AuditMark, HostAudit } from './host-audit.js';
import { type HostFaults, hostNameOf, type Phase } from './host-faults.js';
import { SHARDS_GUARD } from '../../../runtime/shards/resharding.js';
import { hashOf, namespaceShard, slotsOf } from '../../../runtime/snapshots/slots.js';
import type { IndexedReads, SimulatedIndex } from './simulated-index.js';
import type { StoredLayout } from './stored-layout.js';

type Outcomes = ReadonlyMap<string, readonly CommitOutcome[] | Error>;

const phases: Readonly<Record<string, readonly [before: Phase, after: Phase]>> = {
  begin: ['renew', 'renew'],
  renew: ['renew', 'renew'],
  living: ['renew', 'renew'],
  noteDeaf: ['renew', 'renew'],
  deaf: ['renew', 'renew'],
  owner: ['look', 'look'],
  claim: ['claim', 'claimed'],
  asks: ['claimed', 'claimed'],
  load: ['claimed', 'claimed'],
  get: ['claimed', 'claimed'],
  commitAll: ['sent', 'committed'],
  release: ['release', 'release'],
  raise: ['raise', 'raise'],
  newest: ['catch-up', 'catch-up'],
  readLog: ['catch-up', 'catch-up'],
  readPast: ['catch-up', 'catch-up'],
  generations: ['catch-up', 'catch-up'],
};

const idle: readonly [Phase, Phase] = ['idle', 'idle'];
/** Calls whose outcome is unknown if no response arrives. */
const writes = new Set(['commitAll', 'claim', 'release', 'raise', 'begin', 'setGuards', 'swapGuards']);

/** How long a client waits for a server that does not respond. */
const giveUpMs = 600;
const backupEveryMs = 250;
/** How long a replaced server may continue to answer its connected clients. */
const pastMaxMs = 2_500;

interface Backup {
  readonly atMs: number;
  readonly backup: MemoryBackup;
  readonly mark: AuditMark;
}

/** A replaced server that some readers are still connected to. */
interface PastServer {
  readonly store: SnapshotStore;
  readonly readers: ReadonlySet<SimProcess>;
  fromMs: number;
  untilMs: number;
}

export class StoreServer {
  /** The number of commit batches received. Redis runs one script for each. */
  batches = 0;
  /** Absent in a run whose shard counts are fixed. Set it before any process starts. */
  layout: StoredLayout | undefined;
  /** Absent in a run whose store needs no index. Set it before any process starts. */
  index: SimulatedIndex | undefined;
  readonly leases: MemoryHostLeases;
  /** The highest generation that any incarnation of the server has started. */
  generation = 0;
  readonly #store: MemoryStore;
  readonly #random: SeededRandom;
  readonly #life: SimProcess;
  #isAway = false;
  /** The server's incarnation number. Responses from earlier incarnations never arrive. */
  #servers = 1;
  /** The server incarnation that last had a generation bump. */
  #raised = 1;
  #backups: readonly Backup[] = [];
  /** Whether a newer backup was restored and the generation has not been bumped since. */
  #wentForth = false;
  /** Backups newer than the one last restored. An operator may still switch to one of them. */
  #newerBackups: readonly Backup[] = [];
  #past: PastServer | undefined;
  readonly #readers: SimProcess[] = [];
  readonly #pastAnswers = new Map<SimProcess, number>();
  /** The lease that each process requested last. */
  readonly #newestLeases = new Map<SimProcess, string>();

  constructor(
    private readonly world: World,
    private readonly faults: HostFaults,
    private readonly audit: HostAudit,
    /** Called at each step of a call. It may kill or freeze the calling host. */
    private readonly onPhase: (life: SimProcess, phase: Phase) => void,
    /**
     * Whether every host that may bump the generation knows all generations. Otherwise one could repeat, which the
     * protocol does not promise to prevent.
     */
    private readonly mayGoForth: () => boolean = () => false,
  ) {
    this.#life = world.life('store');
    this.#random = world.random('store');
    const { clock, turn } = this.#life;
    this.leases = new MemoryHostLeases(clock);
    this.#store = new MemoryStore({
      clock,
      turn,
      incarnation: 'server-1',
      faults,
      limits: { pageEntriesMax: 2 },
      isAlive: (incarnation) => this.leases.isAlive(incarnation),
      onDurable: (type, entries) => audit.durable(type, entries),
    });
    this.#keepBackups();
  }

  get isAway(): boolean {
    return this.#isAway;
  }

  /**
   * Whether lost writes were restored, so that only running hosts know the latest generation. No host may start until
   * one of them has bumped it.
   */
  get needsWhoKnows(): boolean {
    return this.#wentForth;
  }

  /** Stops the server and restarts it as a new process after `awayMs`, without its latest writes if `loseTail`. */
  restart(awayMs: number, loseTail: boolean): void {
    if (this.#isAway) return;
    const losesTail = loseTail && this.#backups.length > 0;
    if (losesTail) this.#leavePast();
    this.#isAway = true;
    this.#servers++;
    this.#store.crash();
    this.#life.clock.after(awayMs, () => {
      this.#isAway = false;
      const name = `server-${this.#servers}`;
      if (losesTail) this.#restore(this.#whatIsLeft(), name);
      else {
        this.#store.reopen(name, false);
        this.world.trace.add(`${name} begins`);
      }
      this.#backups = [];
    });
  }

  /**
   * Chooses the backup to restore. Sometimes it is newer than the last one restored: then all writes since that restore
   * are lost, and some previously lost writes reappear.
   */
  #whatIsLeft(): Backup {
    const newer = this.#newerBackups;
    if (newer.length > 0 && this.mayGoForth() && this.#random.chance(0.9)) {
      this.faults.count('other backup', 'idle', '');
      this.#newerBackups = [];
      this.#wentForth = true;
      return this.#random.pick(newer);
    }
    // Avoids the latest backup if possible, so that a newer one can be restored later.
    const at = this.#random.between(0, Math.max(0, this.#backups.length - 2));
    this.#newerBackups = this.#backups.slice(at + 1);
    return this.#backups[at]!;
  }

  #restore({ atMs, backup, mark }: Backup, name: string): void {
    this.#store.restore(backup, name);
    this.audit.restored(mark);
    this.#limitPast();
    this.world.trace.add(`${name} begins with what was there ${Math.round(this.world.elapsedMs - atMs)} ms ago`);
  }

  /** Some readers do not notice that their server was replaced. It answers them for a while, and accepts no writes. */
  #leavePast(): void {
    if (this.#raised !== this.#servers || this.#readers.length === 0 || !this.#random.chance(0.3)) return;
    const { clock, turn } = this.#life;
    const incarnation = `server-${this.#servers}`;
    const store = new MemoryStore({ clock, turn, incarnation, limits: { pageEntriesMax: 2 } });
    store.restore(this.#store.backup(), incarnation);
    const readers = new Set(this.#readers.filter(() => this.#random.chance(0.7)));
    this.#past = { store: asItWas(store), readers, fromMs: this.world.elapsedMs, untilMs: Number.POSITIVE_INFINITY };
    for (const { name } of readers) this.faults.count('store past', 'idle', name);
  }

  /**
   * Some readers stay on the old server for a while. Others are routed back to it after they have seen its successor.
   */
  #limitPast(): void {
    const past = this.#past;
    if (past?.untilMs !== Number.POSITIVE_INFINITY) return;
    const nowMs = this.world.elapsedMs;
    if (this.#random.chance(0.6)) past.fromMs = nowMs + this.#random.next() * 600;
    past.untilMs = Math.max(nowMs, past.fromMs) + this.#random.next() * pastMaxMs;
  }

  /** How many responses this reader got from a replaced server. */
  answersFromPast(life: SimProcess): number {
    return this.#pastAnswers.get(life) ?? 0;
  }

  /** Whether this is the generation of the current server. */
  isCurrent(storeGeneration: number | undefined): boolean {
    return storeGeneration === this.generation && this.#raised === this.#servers;
  }

  #pastOf(life: SimProcess): PastServer | undefined {
    if (!this.faults.isStorm) return undefined;
    const [past, nowMs] = [this.#past, this.world.elapsedMs];
    return past?.readers.has(life) && past.fromMs <= nowMs && nowMs < past.untilMs ? past : undefined;
  }

  /** Takes the backups that a failover may restore: at most a second old, and never from before the last failover. */
  #keepBackups(): void {
    this.#life.clock.after(backupEveryMs, () => {
      this.#keepBackups();
      this.backUp();
    });
  }

  backUp(): void {
    // If a generation bump is lost and no running process knows of it, the generation may repeat within a minute. The
    // protocol does not promise to survive that.
    if (this.#isAway || !this.faults.isStorm || this.#raised !== this.#servers) return;
    const kept = { atMs: this.world.elapsedMs, backup: this.#store.backup(), mark: this.audit.mark() };
    this.#backups = [...this.#backups.slice(-3), kept];
  }

  /** Lists what has not recovered yet, beyond shards and caches. */
  problems(): string[] {
    return [];
  }

  /** Direct access to the store, without faults. */
  get truth(): MemoryStore {
    return this.#store;
  }

  /** The server incarnation that this process is connected to, or 0 if none. */
  #serverOf(life: SimProcess): number {
    return this.#pastOf(life) ? -this.#servers : this.#isAway ? 0 : this.#servers;
  }

  #connection(life: SimProcess): Connection {
    return new Connection(life, this.faults, () => this.#serverOf(life), this.onPhase);
  }

  /** Connects a read-only process to the store. It may reach a replaced server for a while. */
  readerOf(life: SimProcess): SnapshotStore {
    this.#readers.push(life);
    return this.storeOf(life);
  }

  /** Connects a host to the store. */
  storeOf(life: SimProcess): SnapshotStore {
    const connection = this.#connection(life);
    const current = () => {
      const past = this.#pastOf(life);
      if (past) this.#pastAnswers.set(life, this.answersFromPast(life) + 1);
      return past?.store ?? this.#store;
    };
    const commitAll = (batches: ReadonlyMap<string, readonly CommitEntry[]>): Promise<Outcomes> => {
      this.#judgeLeases(life, batches);
      this.batches += batches.size;
      return connection
        .call('commitAll', () => this.#commit(batches))
        .catch((error: Error) => new Map([...batches.keys()].map((type) => [type, error])));
    };
    const claim: SnapshotStore['claim'] = (type, slots, incarnation, ...seen) =>
      connection.call('claim', async () => {
        const granted = this.#store.claim(type, slots, incarnation, ...seen);
        void granted.then((tokens) => {
          // Only resharding claims without comparing tokens, and it replaces live owners.
          for (const [slot, token] of tokens)
            this.audit.granted(type, slot, token, (other) => seen.length > 0 && this.leases.isAlive(other));
        });
        return granted;
      });
    const store = this.#store;
    const raise: SnapshotStore['bumpGeneration'] = (types, seen) =>
      connection.call('raise', async () => {
        const server = this.#servers;
        if (this.#raised !== server) this.audit.voided();
        await store.bumpGeneration(types, seen);
        for (const { storeGeneration } of (await store.newest(types)).values())
          this.generation = Math.max(this.generation, storeGeneration);
        if (server !== this.#servers) return;
        this.#raised = server;
        this.#wentForth = false;
      });
    const release: SnapshotStore['release'] = (type, slots, incarnation) =>
      connection.call('release', async () => {
        this.audit.released(type, slots, incarnation);
        await store.release(type, slots, incarnation);
      });
    const indexed = this.index?.connect(life, connection);
    return life.scoped(
      new Proxy(store as SnapshotStore, {
        get(target, name) {
          if (indexed && Object.hasOwn(indexed, name)) return indexed[name as keyof IndexedReads];
          if (name === 'commitAll') return commitAll;
          if (name === 'claim') return claim;
          if (name === 'bumpGeneration') return raise;
          if (name === 'release') return release;
          const member = Reflect.get(target, name, target) as unknown;
          if (typeof member !== 'function') return member;
          if (name === 'load')
            return (...args: Parameters<SnapshotStore['load']>) => connection.pages(() => current().load(...args));
          return (...args: unknown[]) =>
            connection.call(String(name), () => {
              const now = current();
              return Reflect.apply(Reflect.get(now, name, now) as () => unknown, now, args) as Promise<unknown>;
            });
        },
      }),
    );
  }

  /** Call it when the process starts. */
  leaseThreadOf(life: SimProcess): LeaseThread {
    const thread = life.startThread('lease');
    const leases = this.leasesOf(thread);
    const { clock } = thread;
    const cpuWaitMs = () => (starved.has(life) ? clock.monotonic() * STARVED_SHARE : 0);
    return { watch: (lease) => void clock.after(0, () => void renewWhileBusy(lease, leases, clock, cpuWaitMs)) };
  }

  leasesOf(life: SimProcess): HostLeases {
    const connection = this.#connection(life);
    const { leases } = this;
    return life.scoped<HostLeases>({
      acquire: (incarnation, ttlMs) => {
        this.#newestLeases.set(life, incarnation);
        return connection.call('begin', () => leases.acquire(incarnation, ttlMs));
      },
      renew: (incarnation, ttlMs) => connection.call('renew', () => leases.renew(incarnation, ttlMs)),
      release: (incarnation) => connection.call('end', () => leases.release(incarnation)),
      listLive: () => connection.call('living', () => leases.listLive()),
      markDisconnected: (incarnation, forMs, from) =>
        connection.call('noteDeaf', () => leases.markDisconnected(incarnation, forMs, from)),
      listDisconnected: (from) => connection.call('deaf', () => leases.listDisconnected(from)),
    });
  }

  /** A host that requests a new lease knows that its previous one has expired, and that others may own its shards. */
  #judgeLeases(life: SimProcess, batches: ReadonlyMap<string, readonly CommitEntry[]>): void {
    const newest = this.#newestLeases.get(life);
    for (const [type, entries] of batches)
      for (const { slot, token } of entries)
        if (token.incarnation !== newest)
          this.world.broken('nothing is written under an expired lease', `${type}#${slot}: ${token.incarnation}`);
  }

  async #commit(batches: ReadonlyMap<string, readonly CommitEntry[]>): Promise<Outcomes> {
    const counts = this.layout && Promise.all([...batches.keys()].map((type) => this.#store.guard(type, SHARDS_GUARD)));
    const deciding = this.#store.commitAll(batches);
    const outcomes = await deciding;
    // Audit before any other await, or a later claim in the same flush would be recorded first.
    const committed = [...batches].map(([type, entries]) => {
      const decided = outcomes.get(type);
      if (decided instanceof Error || !decided) return { type, entries: [] };
      const accepted = entries.filter((entry, i) => {
        const outcome = decided[i]!;
        if (outcome.kind === 'committed') this.audit.accepted(type, entry, outcome);
        return outcome.kind === 'committed';
      });
      for (const entry of accepted) this.index?.committed(type, entry);
      return { type, entries: accepted };
    });
    const recorded = counts && (await counts.catch(() => undefined));
    for (const [i, { type, entries }] of committed.entries()) {
      const count = recorded && Number.parseInt(recorded[i] ?? String(slotsOf(type)), 10);
      const slotOf = (key: string, of: number) =>
        recorded?.[i]?.endsWith('by namespace') ? namespaceShard(key.split('/')[0]!, of) : (hashOf(key) >>> 0) % of;
      for (const { key, slot } of entries)
        if (count && key && slotOf(key, count) !== slot)
          this.world.broken('only its shard writes an object', `${type}#${slot} of ${count}: ${key}`);
    }
    return outcomes;
  }
}

/** A server that does not know that it was replaced, so it never reports that a generation bump is due. */
function asItWas(store: MemoryStore): SnapshotStore {
  const newest: SnapshotStore['newest'] = async (types) => {
    const found = await store.newest(types);
    return new Map(
      [...found].map(([type, { runId, storeGeneration, revision }]) => [type, { runId, storeGeneration, revision }]),
    );
  };
  return new Proxy(store as SnapshotStore, {
    get(target, name) {
      if (name === 'newest') return newest;
      const member = Reflect.get(target, name, target) as unknown;
      return typeof member === 'function' ? (member.bind(target) as unknown) : member;
    },
  });
}

/** Calls made in one step are sent together, as in a client's pipeline. */
interface Packet {
  readonly step: number;
  readonly calls: (() => void)[];
}

/** One host's connection: calls arrive in the order in which they were made. */
export class Connection {
  #lastArrivalMs = 0;
  #calls: Packet | undefined;
  #answers: Packet | undefined;

  constructor(
    private readonly life: SimProcess,
    private readonly faults: HostFaults,
    /** The server incarnation that currently responds, or 0 if none. */
    private readonly server: () => number,
    private readonly onPhase: (life: SimProcess, phase: Phase) => void,
  ) {}

  async call<T>(name: string, make: () => Promise<T>): Promise<T> {
    const { life, faults } = this;
    const [before, after] = phases[name] ?? idle;
    this.onPhase(life, before);
    const noAnswer = () =>
      writes.has(name)
        ? new UnknownOutcomeError(`${name}: the store did not answer`)
        : new StoreUnavailableError(`${name}: no answer`);
    const server = this.server();
    const host = hostNameOf(life);
    const isCut = faults.isCut(host, 'store') || (name === 'renew' && faults.losesRenewals(host));
    if (server === 0 || isCut) {
      if (isCut) await this.#on(giveUpMs);
      throw new StoreUnavailableError(`${name}: the store is away`);
    }
    const fate = faults.storeCallFate();
    if (fate !== 'well') faults.count(fate === 'late' ? 'store late' : 'store answer lost', before, life.name);
    return new Promise<T>((resolve, reject) => {
      const giveUp = life.clock.after(giveUpMs, () => reject(noAnswer()));
      this.#send(fate === 'late', () => {
        if (this.server() !== server) return; // The server stopped in the meantime, so the caller gets no response.
        make().then(
          (value) => {
            this.onPhase(life, after);
            if (fate === 'answer lost' || this.server() !== server) return;
            this.#answer(() => {
              giveUp.cancel();
              resolve(value);
            });
          },
          (error: Error) => {
            giveUp.cancel();
            reject(error);
          },
        );
      });
    });
  }

  #send(isDelayed: boolean, arrive: () => void): void {
    const { faults } = this;
    const { world } = this.life;
    // A late call is stuck in an old connection. Later calls use a new one.
    if (isDelayed) return void world.schedule(world.nature, faults.lateMs(), arrive);
    if (this.#calls?.step === world.steps) return void this.#calls.calls.push(arrive);
    const packet = { step: world.steps, calls: [arrive] };
    this.#calls = packet;
    this.#lastArrivalMs = Math.max(world.elapsedMs + faults.storeLatencyMs(), this.#lastArrivalMs);
    // A call in flight arrives even if its sender dies.
    world.schedule(world.nature, this.#lastArrivalMs - world.elapsedMs, () => each(packet));
  }

  #answer(arrive: () => void): void {
    const { world } = this.life;
    if (this.#answers?.step === world.steps) return void this.#answers.calls.push(arrive);
    const packet = { step: world.steps, calls: [arrive] };
    this.#answers = packet;
    world.schedule(world.nature, this.faults.storeLatencyMs(), () => each(packet));
  }

  async *pages<T>(load: () => AsyncIterable<T>): AsyncIterable<T> {
    const server = this.server();
    await this.call('load', async () => undefined);
    for await (const page of load()) {
      if (this.server() !== server) throw new StoreUnavailableError('load: the store went away');
      // A page may be stale by the time it arrives.
      await this.#on(this.faults.storeCallFate() === 'late' ? this.faults.lateMs() : this.faults.storeLatencyMs());
      this.onPhase(this.life, 'claimed');
      yield page;
    }
  }

  #on(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.life.world.schedule(this.life.world.nature, ms, resolve);
    });
  }
}

function each({ calls }: Packet): void {
  for (const call of calls) call();
}
