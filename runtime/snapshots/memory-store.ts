/**
 * An in-memory store for the simulation and tests. Its simulated disk can be slow, lose recent writes or fail to reply.
 * It uses no real I/O, so a seed determines its behaviour completely.
 */
import { type Clock, sleep } from '../process/clock.js';
import type { Turn } from '../process/turn.js';
import { FlushQueue } from './flush-queue.js';
import { DurableType } from './memory-durable.js';
import {
  type AskRecord,
  type CommitEntry,
  type CommitOutcome,
  type GenerationRecord,
  type LogEntry,
  type LogRead,
  type Newest,
  type OwnerToken,
  type PastRead,
  type SnapshotStore,
  type StoredSnapshot,
  type StoreType,
  UnknownOutcomeError,
} from './snapshot-store.js';
import { type BatchOutcome, NO_FAULTS, type StoreFaults } from './store-faults.js';
import { STORE_LIMITS, type StoreLimits } from './store-limits.js';
import { mayContain, type StorePart } from './store-part.js';
import { type Accepted, type Decision, TypeLedger } from './type-ledger.js';

export interface MemoryStoreOptions {
  readonly clock: Clock;
  readonly turn: Turn;
  /** The incarnation of the process that opens the store. */
  readonly incarnation: string;
  readonly faults?: StoreFaults;
  readonly limits?: Partial<StoreLimits>;
  /** Whether an incarnation's lease is valid. If absent, every owner's lease counts as expired. */
  readonly isAlive?: (incarnation: string) => boolean;
  /**
   * Called with the entries that have just become durable, in revision order. It gives a simulation the ground truth.
   */
  readonly onDurable?: (type: StoreType, entries: readonly LogEntry[]) => void;
}

export type MemoryBackup = ReadonlyMap<StoreType, DurableType>;

type Batches = ReadonlyMap<StoreType, readonly CommitEntry[]>;
type Outcomes = ReadonlyMap<StoreType, readonly CommitOutcome[] | Error>;

export class MemoryStore implements SnapshotStore {
  readonly #clock: Clock;
  readonly #faults: StoreFaults;
  readonly #limits: StoreLimits;
  readonly #queue: FlushQueue;
  readonly #onDurable: MemoryStoreOptions['onDurable'];
  readonly #isAlive: (incarnation: string) => boolean;
  #durable = new Map<StoreType, DurableType>();
  readonly #records = new Map<string, Uint8Array>();
  #ledgers = new Map<StoreType, TypeLedger>();
  #runId: string;
  /** The types that may be written since the last restart, because their generation was bumped or they are new. */
  #bumped = new Set<StoreType>();
  #fresh = true;
  #crashes = 0;

  constructor({ clock, turn, incarnation, faults, limits, isAlive, onDurable }: MemoryStoreOptions) {
    this.#clock = clock;
    this.#faults = faults ?? NO_FAULTS;
    this.#limits = { ...STORE_LIMITS, ...limits };
    this.#queue = new FlushQueue(clock, turn);
    this.#runId = incarnation;
    this.#onDurable = onDurable;
    this.#isAlive = isAlive ?? (() => false);
  }

  /** Simulates a machine crash: unflushed writes are lost and never answered. Returns how many were lost. */
  crash(): number {
    this.#crashes++;
    return this.#queue.crash();
  }

  /**
   * Restarts the store from its durable state. If `bumped` is true, the generation is bumped at once, as in the
   * embedded store. Otherwise it behaves like a restarted server: until `raise`, commits get the outcome `generation`
   * and no claims are granted.
   */
  reopen(incarnation: string, bumped = true): void {
    this.crash();
    this.#runId = incarnation;
    this.#fresh = false;
    this.#bumped = new Set();
    this.#ledgers = new Map([...this.#durable].map(([type, durable]) => [type, durable.ledger()]));
    if (bumped) for (const type of this.#ledgers.keys()) this.#bumpGeneration(type, 0)();
  }

  /** Returns a copy of the durable state. */
  backup(): MemoryBackup {
    return new Map([...this.#durable].map(([type, durable]) => [type, durable.copy()]));
  }

  /** Restarts the store from a backup, losing all later writes. Clients must then call `raise`. */
  restore(backup: MemoryBackup, incarnation: string): void {
    this.#durable = new Map([...backup].map(([type, durable]) => [type, durable.copy()]));
    this.reopen(incarnation, false);
  }

  async commit(type: StoreType, entries: readonly CommitEntry[]): Promise<readonly CommitOutcome[]> {
    const outcomes = (await this.commitAll(new Map([[type, entries]]))).get(type);
    if (outcomes instanceof Error) throw outcomes;
    return outcomes ?? [];
  }

  commitAll(batches: Batches): Promise<Outcomes> {
    const fate = this.#faults.outcomeOf([...batches.keys()]);
    if (fate.kind === 'unknown') return this.#commitUnanswered(batches, fate);
    return new Promise((resolve) => {
      this.#decide(batches, fate.kind === 'full', fate.kind === 'flushed' ? fate.afterMs : 0, resolve);
    });
  }

  async #commitUnanswered(batches: Batches, fate: BatchOutcome & { kind: 'unknown' }): Promise<Outcomes> {
    const crashes = this.#crashes;
    const takeEffect = () => {
      if (crashes === this.#crashes) this.#decide(batches, false, 0, () => {});
    };
    if (fate.effect === 'now') this.#decide(batches, false, fate.effectAfterMs, () => {});
    if (fate.effect === 'late') this.#clock.after(fate.effectAfterMs, takeEffect);
    await sleep(this.#clock, fate.answerAfterMs);
    const error = () => new UnknownOutcomeError('the store did not respond');
    return new Map([...batches.keys()].map((type) => [type, error()]));
  }

  #decide(batches: Batches, full: boolean, afterMs: number, answer: (outcomes: Outcomes) => void): void {
    const decisions = [...batches].map(([type, entries]) => [type, this.#decideType(type, entries, full)] as const);
    this.#queue.add(afterMs, () => {
      for (const [type, decision] of decisions) {
        if (!(decision instanceof Error)) this.#append(type, decision.accepted);
      }
      answer(new Map(decisions.map(([type, made]) => [type, made instanceof Error ? made : made.outcomes])));
    });
  }

  #append(type: StoreType, accepted: readonly Accepted[]): void {
    this.#durableOf(type).append(accepted, this.#clock.now());
    if (accepted.length > 0)
      this.#onDurable?.(
        type,
        accepted.map(({ log }) => log),
      );
  }

  #decideType(type: StoreType, entries: readonly CommitEntry[], full: boolean): Decision | Error {
    if (!this.#mayWrite(type)) return { outcomes: entries.map(() => ({ kind: 'generation' })), accepted: [] };
    try {
      return this.#ledgerOf(type).decide(entries, ({ write }) => full && write.kind === 'put');
    } catch (error) {
      return error as Error; // An oversized batch fails only for its own type.
    }
  }

  /** A new type needs no generation bump, because it had nothing to lose. */
  #mayWrite(type: StoreType): boolean {
    return this.#fresh || this.#bumped.has(type) || !this.#durable.has(type);
  }

  async owner(type: StoreType, slot: number) {
    await this.#read();
    const claims = this.#ledgers.get(type)?.claims;
    const token = claims?.owner(slot);
    return { token, leaseExpired: !token || !this.#isAlive(token.incarnation), last: claims?.last(slot) };
  }

  async claim(
    type: StoreType,
    slots: readonly number[],
    incarnation: string,
    seen?: ReadonlyMap<number, OwnerToken | undefined>,
    seenGeneration = 0,
  ): Promise<ReadonlyMap<number, OwnerToken>> {
    if (!this.#mayWrite(type)) return new Map();
    const ledger = this.#ledgerOf(type);
    if (!this.#fresh) ledger.bumpGenerationIfNew(seenGeneration, this.#clock.now());
    const granted = ledger.claims.claim(slots, incarnation, ledger.storeGeneration, seen);
    const durable = this.#durableOf(type);
    const marker = ledger.revision === 0 ? [ledger.marker()] : [];
    this.#bumped.add(type);
    const copy = durable.copyFences(ledger);
    await this.#flushed('claim', () => {
      copy();
      this.#append(type, marker);
    });
    return granted;
  }

  async release(type: StoreType, slots: readonly number[], incarnation: string): Promise<void> {
    const ledger = this.#ledgerOf(type);
    ledger.claims.release(slots, incarnation);
    await this.#flushed('release', this.#durableOf(type).copyFences(ledger));
  }

  async setGuards(type: StoreType, guards: ReadonlyMap<string, string | null>): Promise<void> {
    const ledger = this.#ledgerOf(type);
    for (const [name, value] of guards) ledger.setGuard({ name, value });
    await this.#flushed('setGuards', this.#durableOf(type).copyFences(ledger));
  }

  async swapGuards(
    type: StoreType,
    guards: ReadonlyMap<string, string | null>,
    seen: ReadonlyMap<string, string | null>,
  ): Promise<boolean> {
    if (!this.#ledgerOf(type).hasGuards(seen)) return false;
    await this.setGuards(type, guards);
    return true;
  }

  async guards(type: StoreType): Promise<ReadonlyMap<string, string>> {
    await this.#read();
    return new Map(this.#durable.get(type)?.guards);
  }

  async guard(type: StoreType, name: string): Promise<string | null> {
    await this.#read();
    return this.#durable.get(type)?.guards.get(name) ?? null;
  }

  async newest(types: readonly StoreType[]): Promise<ReadonlyMap<StoreType, Newest>> {
    await this.#read();
    return new Map(types.map((type) => [type, this.#newestOf(type)]));
  }

  #newestOf(type: StoreType): Newest {
    const durable = this.#durable.get(type);
    return {
      runId: this.#runId,
      storeGeneration: durable?.storeGeneration ?? 0,
      revision: durable?.revision ?? 0,
      ...(this.#mayWrite(type) ? {} : { raiseDue: true }),
    };
  }

  async *load(type: StoreType, slots?: readonly number[], part?: StorePart): AsyncIterable<readonly StoredSnapshot[]> {
    await this.#read();
    const wanted = slots && new Set(slots);
    const keys = [...(this.#durable.get(type)?.snapshots.keys() ?? [])];
    let page: StoredSnapshot[] = [];
    let bytes = 0;
    for (const key of keys) {
      const snapshot = this.#durable.get(type)?.snapshots.get(key);
      if (!snapshot || (wanted && !wanted.has(snapshot.slot))) continue;
      if (part && !mayContain(part, key, snapshot.bytes)) continue;
      page.push(snapshot);
      bytes += snapshot.bytes.byteLength;
      if (page.length < this.#limits.pageEntriesMax && bytes < this.#limits.pageBytesMax) continue;
      yield page;
      await this.#read();
      page = [];
      bytes = 0;
    }
    if (page.length > 0) yield page;
  }

  async get(type: StoreType, key: string): Promise<StoredSnapshot | undefined> {
    await this.#read();
    return this.#durable.get(type)?.snapshots.get(key);
  }

  async readLog(type: StoreType, from: number, entriesMax: number): Promise<LogRead> {
    await this.#read();
    return this.#durable.get(type)?.readLog(from, entriesMax) ?? { kind: 'entries', entries: [], newest: 0 };
  }

  async readPast(type: StoreType, at: number, from: number, entriesMax: number): Promise<PastRead> {
    await this.#read();
    return this.#durable.get(type)?.readPast(at, from, entriesMax) ?? { kind: 'states', states: [], upTo: undefined };
  }

  async asks(type: StoreType, slots: readonly number[]): Promise<readonly AskRecord[]> {
    await this.#read();
    return this.#durable.get(type)?.asks(slots, this.#clock.now()) ?? [];
  }

  async generations(type: StoreType): Promise<readonly GenerationRecord[]> {
    await this.#read();
    return this.#durable.get(type)?.generations ?? [];
  }

  async bumpGeneration(types: readonly StoreType[], seenGeneration: number): Promise<void> {
    const due = types.filter((type) => !this.#mayWrite(type));
    const copies = due.map((type) => this.#bumpGeneration(type, seenGeneration));
    await this.#flushed('raise', () => {
      for (const copy of copies) copy();
    });
  }

  #bumpGeneration(type: StoreType, seenGeneration: number): () => void {
    const ledger = this.#ledgerOf(type);
    ledger.bumpGeneration(seenGeneration, this.#clock.now());
    this.#bumped.add(type);
    return this.#durableOf(type).copyFences(ledger);
  }

  async types(): Promise<readonly StoreType[]> {
    await this.#read();
    return [...this.#durable].filter(([, { revision }]) => revision > 0).map(([type]) => type);
  }

  async getRecord(name: string): Promise<Uint8Array | undefined> {
    await this.#read();
    return this.#records.get(name);
  }

  async putRecord(name: string, bytes: Uint8Array): Promise<void> {
    await this.#flushed('putRecord', () => this.#records.set(name, bytes));
  }

  async putRecordIfAbsent(name: string, bytes: Uint8Array): Promise<Uint8Array> {
    await this.#flushed('putRecord', () => {
      if (!this.#records.has(name)) this.#records.set(name, bytes);
    });
    return this.#records.get(name)!;
  }

  async close(): Promise<void> {
    this.#queue.flushNow();
  }

  #ledgerOf(type: StoreType): TypeLedger {
    let ledger = this.#ledgers.get(type);
    if (!ledger) this.#ledgers.set(type, (ledger = new TypeLedger(this.#limits)));
    return ledger;
  }

  #durableOf(type: StoreType): DurableType {
    let durable = this.#durable.get(type);
    if (!durable) this.#durable.set(type, (durable = new DurableType(this.#limits)));
    return durable;
  }

  #flushed(operation: 'claim' | 'release' | 'setGuards' | 'putRecord' | 'raise', apply: () => void): Promise<void> {
    return new Promise((resolve) => {
      this.#queue.add(this.#faults.delayMs(operation), () => {
        apply();
        resolve();
      });
    });
  }

  async #read(): Promise<void> {
    const delayMs = this.#faults.delayMs('read');
    if (delayMs > 0) await sleep(this.#clock, delayMs);
  }
}
