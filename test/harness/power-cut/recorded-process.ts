/**
 * A process to be recorded, which uses the embedded store as Troupe does: `recorded-process.js PLAN`. It opens the
 * store, claims shards, commits from many writers, trims the log, reports each acknowledgement, and exits as its plan
 * specifies.
 */
import { openSync, writeSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { LmdbStore } from '../../../runtime/snapshots/lmdb-store.js';
import type { CommitEntry, OwnerToken, StoreType } from '../../../runtime/snapshots/snapshot-store.js';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { ManualClock } from '../stage/manual-clock.js';
import { bodyFor, digestOf } from './body.js';
import { contentOf, historyOf } from './store-content.js';
import type { OpenedType, Acknowledgement, AcknowledgedEntry } from './acknowledgements.js';

export interface ProcessPlan {
  readonly directory: string;
  readonly toldPath: string;
  readonly incarnation: string;
  readonly seed: number;
  /** The number of acknowledged commits to wait for before exiting. With 0, it exits right after the first. */
  readonly commits: number;
  /** `close` stops gracefully. `kill` exits with commits in flight. */
  readonly end: 'close' | 'kill';
  readonly nowMs: number;
  /** Breaks the durability guarantee on purpose. See LmdbStoreOptions. */
  readonly noFlushWait: boolean;
}

/** Settings shared by the recorded process and the image check. */
const STORE_TYPES: readonly StoreType[] = ['pods', 'configmaps', 'leases.coordination.k8s.io'];
export const SLOTS = [0, 1];
export const LIMITS = { logEntriesMax: 120 };

const WRITERS = 10;
const KEYS_PER_WRITER = 6;
/** The delay between a response and the next write, so that writes arrive while others are being flushed. */
const THINK_MS_MAX = 4;
const KILLED_WITHIN_MS = 12;
const GUARD = 'closed/some-namespace';

class RecordedLife {
  readonly #random: SeededRandom;
  readonly #clock: ManualClock;
  readonly #told: number;
  readonly #tokens = new Map<string, OwnerToken>();
  /** The revision of each existing key. */
  readonly #revisions = new Map<string, number>();
  #serial = 0;
  #answers = 0;

  constructor(private readonly plan: ProcessPlan) {
    this.#random = new SeededRandom(plan.seed, plan.incarnation);
    this.#clock = new ManualClock(plan.nowMs);
    this.#told = openSync(plan.toldPath, 'a');
  }

  async run(): Promise<void> {
    const { directory, incarnation, noFlushWait } = this.plan;
    const store = await LmdbStore.open({
      directory,
      incarnation,
      clock: this.#clock,
      turn: new SystemTurn(),
      limits: LIMITS,
      noFlushWait,
    });
    await this.#tellOpened(store);
    // As at startup: one claim per type, each sent while the previous one is being flushed.
    await Promise.all(STORE_TYPES.map((type, i) => after(i).then(() => this.#claim(store, type))));
    await Promise.all([...Array.from({ length: WRITERS }, (_, i) => this.#writer(store, i)), this.#others(store)]);
    await store.close();
  }

  async #tellOpened(store: LmdbStore): Promise<void> {
    const types: Record<string, OpenedType> = {};
    for (const type of await store.types()) {
      const content = await contentOf(store, type);
      types[type] = { ...content, history: historyOf(content) };
      for (const [key, [revision]] of content.state) this.#revisions.set(`${type} ${key}`, revision);
    }
    this.#tell({ t: 'opened', nowMs: this.#clock.now(), types });
  }

  #tell(told: Acknowledgement): void {
    writeSync(this.#told, `${JSON.stringify(told)}\n`);
  }

  async #claim(store: LmdbStore, type: StoreType): Promise<void> {
    for (const [slot, token] of await store.claim(type, SLOTS, this.plan.incarnation)) {
      this.#tokens.set(`${type} ${slot}`, token);
      const { storeGeneration, epoch } = token;
      this.#tell({ t: 'claimed', type, slot, storeGeneration, epoch });
    }
  }

  /** Commits batches for its own keys, one at a time, until enough commits are acknowledged. */
  async #writer(store: LmdbStore, writer: number): Promise<void> {
    while (!this.#isOver()) {
      const batches = new Map<StoreType, CommitEntry[]>();
      for (const type of STORE_TYPES) if (this.#chance(0.6)) batches.set(type, this.#entries(type, writer));
      if (batches.size === 0) continue;
      await after(this.#below(THINK_MS_MAX));
      const sentMs = this.#clock.now();
      const outcomes = await store.commitAll(batches);
      for (const [type, entries] of batches) this.#answered(type, entries, outcomes.get(type), sentMs);
    }
  }

  #isOver(): boolean {
    const over = this.#answers >= this.plan.commits;
    if (over && this.plan.end === 'kill') {
      // The writing threads keep running, so the kill hits them at a random point.
      blockFor(this.#below(KILLED_WITHIN_MS));
      process.kill(process.pid, 'SIGKILL');
    }
    return over;
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #below(n: number): number {
    return Math.floor(this.#random.next() * n);
  }

  #entries(type: StoreType, writer: number): CommitEntry[] {
    const first = this.#below(KEYS_PER_WRITER);
    const count = 1 + (this.#chance(0.3) ? this.#below(3) : 0);
    return Array.from({ length: count }, (_, i) =>
      this.#entry(type, `w${writer}-${(first + i) % KEYS_PER_WRITER}`, writer),
    );
  }

  #entry(type: StoreType, key: string, writer: number): CommitEntry {
    const expected = this.#revisions.get(`${type} ${key}`) ?? 0;
    const slot = writer % SLOTS.length;
    const serial = ++this.#serial;
    const size = this.#chance(0.03) ? 30_000 : this.#chance(0.1) ? 5_000 : 50 + this.#below(900);
    const bytes = bodyFor(key, serial, size);
    const kind = expected > 0 && this.#chance(0.25) ? 'delete' : 'put';
    return {
      slot,
      token: this.#tokens.get(`${type} ${slot}`) as OwnerToken,
      key,
      expected,
      write: { kind, bytes },
      ...(this.#chance(0.5) ? { askId: `${this.plan.incarnation}-${serial}` } : {}),
    };
  }

  #answered(type: StoreType, entries: readonly CommitEntry[], outcomes: unknown, sentMs: number): void {
    if (!Array.isArray(outcomes)) throw outcomes;
    entries.forEach(({ key, write, askId, slot }, i) => {
      const outcome = outcomes[i];
      if (outcome.kind !== 'committed') throw new Error(`${type} ${key}: ${JSON.stringify(outcome)}`);
      if (key === undefined || (write.kind !== 'put' && write.kind !== 'delete')) return;
      const { revision, storeGeneration } = outcome;
      if (write.kind === 'put') this.#revisions.set(`${type} ${key}`, revision);
      else this.#revisions.delete(`${type} ${key}`);
      const entry: AcknowledgedEntry = [revision, write.kind, key, digestOf(write.bytes)];
      this.#tell({ t: 'committed', type, storeGeneration, entry, askId, slot, sentMs });
      this.#answers++;
    });
  }

  /** Everything other than commits: writes guards and records, and advances the clock. */
  async #others(store: LmdbStore): Promise<void> {
    for (let i = 0; !this.#isOver(); i++) {
      const type = STORE_TYPES[this.#below(STORE_TYPES.length)] as StoreType;
      const value = `${this.plan.incarnation}-${i}`;
      const guard = this.#chance(0.2) ? null : value;
      await this.#keep('guard', type, GUARD, guard, () => store.setGuards(type, new Map([[GUARD, guard]])));
      await this.#keep('record', '', 'ca', value, () => store.putRecord('ca', Buffer.from(value)));
      if (this.#chance(0.1)) {
        this.#clock.jump(35_000); // Ages asks and rows, and triggers the sweep.
        this.#tell({ t: 'time', nowMs: this.#clock.now() });
      }
    }
  }

  async #keep(
    what: 'guard' | 'record',
    type: StoreType,
    name: string,
    value: string | null,
    write: () => Promise<void>,
  ): Promise<void> {
    this.#tell({ t: 'sent', what, type, name, value });
    await write();
    this.#tell({ t: 'done', what, type, name, value });
  }
}

const blockFor = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

if (process.argv[1] === import.meta.filename) {
  await new RecordedLife(JSON.parse(process.argv[2] as string) as ProcessPlan).run();
}
