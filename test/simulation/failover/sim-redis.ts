/**
 * Models the replication of one Redis process: streams, offsets, partial and full resynchronization, and a file that is
 * complete only some time after a full resynchronization.
 */
import { NOWHERE } from '../../../fleet/failover/nowhere.js';
import type { StoreServerState } from '../../../fleet/failover/store-server.js';
import type { DataPosition, TermMarker } from '../../../fleet/failover/view.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { SimNet } from './sim-net.js';

/** A client's write, or a failover manager's term marker. */
export type Entry = number | TermMarker;

/** The state that survives a restart. */
export interface Disk {
  entries: readonly Entry[];
}

interface Copy {
  readonly stream: string;
  readonly offset: number;
  /** All entries if `isFull`, otherwise those after the replica's offset. */
  readonly entries: readonly Entry[];
  readonly isFull: boolean;
}

const PULL_EVERY_MS = 8;
const PULL_AGAIN_MS = 100;
const CONFIRMS_WITHIN_MS = 2_000;
const FILE_WHOLE_AFTER_MS = 300;

export class SimRedis {
  #entries: Entry[];
  #mark: TermMarker | undefined;
  #role: 'master' | 'follower' = 'follower';
  #master: string | undefined;
  #stream: string;
  /** The previous replication stream, and the offset at which this one branched from it. */
  #before: { readonly stream: string; readonly offset: number } | undefined;
  #offset = 0;
  #isGuarded = false;
  #isOnDisk = true;
  /**
   * Whether there is a replication backlog. A restarted server creates one, with a new stream, for its first replica.
   */
  #hasBacklog = false;
  /** Incremented whenever the primary changes, so that responses from earlier primaries are ignored. */
  #era = 0;
  readonly #followers = new Map<string, { readonly offset: number; readonly atMs: number }>();
  #waiting: { readonly offset: number; readonly done: () => void }[] = [];

  constructor(
    readonly name: string,
    readonly life: SimProcess,
    private readonly disk: Disk,
    private readonly net: SimNet,
    private readonly random: SeededRandom,
    private readonly peer: (name: string) => SimRedis | undefined,
  ) {
    this.#entries = [...disk.entries];
    this.disk.entries = this.#entries;
    this.#mark = lastMark(this.#entries);
    this.#stream = random.uuid();
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  get position(): DataPosition {
    return { moves: 0, writes: this.#entries.length };
  }

  get isMaster(): boolean {
    return this.#role === 'master';
  }

  /** Whether this replica has caught up with its primary. */
  get isCurrent(): boolean {
    const master = this.#master === undefined ? undefined : this.peer(this.#master);
    return master?.isMaster === true && master.#stream === this.#stream && master.#offset === this.#offset;
  }

  sight(): StoreServerState {
    const isInStream = this.#mark && [this.#stream, this.#before?.stream].includes(this.#mark.stream);
    return {
      role: this.#role,
      follows: this.#master,
      stream: this.#stream,
      followers: this.#confirming(),
      isGuarded: this.#isGuarded,
      isOnDisk: this.#isOnDisk,
      mark: this.#mark,
      offset: isInStream ? this.#offset : undefined,
      position: this.#role === 'follower' && this.#master === undefined ? this.position : undefined,
    };
  }

  #confirming(): string[] {
    const sinceMs = this.life.clock.monotonic() - CONFIRMS_WITHIN_MS;
    return [...this.#followers].flatMap(([name, { atMs }]) => (atMs >= sinceMs ? [name] : []));
  }

  guard(isOn: boolean): void {
    this.#isGuarded = isOn;
  }

  follow(master: string | undefined): void {
    this.#role = 'follower';
    this.#master = master;
    this.#leave();
    if (master !== undefined) this.#pull(++this.#era);
  }

  promote(): void {
    if (this.#role === 'master') return;
    this.#role = 'master';
    this.#master = undefined;
    this.#leave();
    this.#before = { stream: this.#stream, offset: this.#offset };
    this.#stream = this.random.uuid();
  }

  /** Disconnects all replicas, and drops the writes that await their acknowledgement. */
  #leave(): void {
    this.#era++;
    this.#followers.clear();
    this.#waiting = [];
  }

  /** Calls `confirmed` once one replica has the entry. Throws if the write is rejected. */
  write(entry: Entry, confirmed: () => void): void {
    if (this.#role !== 'master') throw new Error(`READONLY You can't write against a read only replica`);
    if (this.#isGuarded && this.#confirming().length === 0) throw new Error('NOREPLICAS Not enough good replicas');
    this.#append([entry]);
    this.#waiting.push({ offset: this.#offset, done: confirmed });
  }

  #append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.#entries.push(entry);
      this.#offset++;
      if (typeof entry !== 'number') this.#mark = entry;
    }
  }

  #pull(era: number): void {
    const { life, net, name } = this;
    if (era !== this.#era || this.#master === undefined) return;
    const [from, stream, offset] = [this.#master, this.#stream, this.#offset];
    const again = life.clock.after(PULL_AGAIN_MS, () => this.#pull(era));
    const master = this.peer(from);
    if (!master || from === NOWHERE.host) return;
    net.send(name, from, master.life, () => {
      const copy = master.#copyFor(name, stream, offset);
      if (!copy) return;
      net.send(from, name, life, () => {
        if (era !== this.#era || this.#offset !== offset || this.#stream !== stream) return;
        again.cancel();
        this.#take(copy);
        life.clock.after(this.random.next() * PULL_EVERY_MS, () => this.#pull(era));
      });
    });
  }

  /**
   * Returns undefined unless this server is a primary. A request within the current stream acknowledges all earlier
   * entries.
   */
  #copyFor(follower: string, stream: string, offset: number): Copy | undefined {
    if (this.#role !== 'master') return undefined;
    if (!this.#hasBacklog) {
      this.#stream = this.random.uuid();
      this.#before = undefined;
      this.#hasBacklog = true;
    }
    const goesOn =
      (stream === this.#stream && offset <= this.#offset) ||
      (stream === this.#before?.stream && offset <= this.#before.offset);
    if (stream === this.#stream && goesOn) this.#confirm(follower, offset);
    const missing = goesOn ? this.#offset - offset : this.#entries.length;
    const entries = this.#entries.slice(this.#entries.length - missing);
    return { stream: this.#stream, offset: this.#offset, entries, isFull: !goesOn };
  }

  #confirm(follower: string, offset: number): void {
    this.#followers.set(follower, { offset, atMs: this.life.clock.monotonic() });
    const isDone = (one: { readonly offset: number }) => one.offset <= offset;
    const done = this.#waiting.filter(isDone);
    this.#waiting = this.#waiting.filter((one) => !isDone(one));
    for (const one of done) one.done();
  }

  #take({ stream, offset, entries, isFull }: Copy): void {
    if (isFull) this.#takeAll(entries);
    else this.#append(entries);
    if (stream !== this.#stream) this.#before = isFull ? undefined : { stream: this.#stream, offset: this.#offset };
    this.#stream = stream;
    this.#offset = offset;
    this.#hasBacklog = true;
  }

  /** Full resynchronization. Until the file is rewritten, a crash restores the previous data. */
  #takeAll(entries: readonly Entry[]): void {
    const mine = [...entries];
    this.#entries = mine;
    this.#mark = lastMark(mine);
    this.#isOnDisk = false;
    this.life.clock.after(this.random.next() * FILE_WHOLE_AFTER_MS, () => {
      if (this.#entries !== mine) return;
      this.disk.entries = mine;
      this.#isOnDisk = true;
    });
  }
}

const lastMark = (entries: readonly Entry[]): TermMarker | undefined =>
  entries.findLast((entry): entry is TermMarker => typeof entry !== 'number');
