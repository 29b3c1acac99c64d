/**
 * The state of one type in the memory store that survives a simulated crash: snapshots, change log, claims, guards and
 * request ids. Only flushed writes change it.
 */
import { type Claim, Claims } from './claims.js';
import {
  type AskRecord,
  type GenerationRecord,
  type LogEntry,
  type LogRead,
  type PastRead,
  pastStateOf,
  type StoredSnapshot,
} from './snapshot-store.js';
import type { StoreLimits } from './store-limits.js';
import { type Accepted, TypeLedger } from './type-ledger.js';

interface TimedAsk extends AskRecord {
  readonly atMs: number;
}

interface TimedEntry {
  readonly entry: LogEntry;
  readonly atMs: number;
  /** The object that this entry replaced. */
  readonly before: StoredSnapshot | undefined;
}

export class DurableType {
  revision = 0;
  storeGeneration = 0;
  generations: readonly GenerationRecord[] = [];
  claims: readonly (readonly [number, Claim])[] = [];
  guards: ReadonlyMap<string, string> = new Map();
  readonly snapshots = new Map<string, StoredSnapshot>();
  #log: TimedEntry[] = [];
  #logBytes = 0;
  #asks: TimedAsk[] = [];

  constructor(readonly limits: StoreLimits) {}

  append(accepted: readonly Accepted[], nowMs: number): void {
    for (const { log, slot, askId } of accepted) {
      this.revision = log.revision;
      const before = log.key === undefined ? undefined : this.snapshots.get(log.key);
      this.#log.push({ entry: log, atMs: nowMs, before });
      this.#logBytes += log.bytes?.byteLength ?? 0;
      if (log.key === undefined) continue;
      if (log.kind === 'delete') this.snapshots.delete(log.key);
      else this.snapshots.set(log.key, { key: log.key, slot, ...toStored(log) });
      if (askId !== undefined) this.#asks.push({ askId, slot, revision: log.revision, key: log.key, atMs: nowMs });
    }
    this.#trim(nowMs);
  }

  /** Captures the ledger's claims, guards and generations. Returns a function that makes them durable. */
  copyFences(ledger: TypeLedger): () => void {
    const { storeGeneration, generations } = ledger;
    const claims = ledger.claims.entries();
    const guards = new Map(ledger.guards);
    return () => Object.assign(this, { storeGeneration, generations, claims, guards });
  }

  asks(slots: readonly number[], nowMs: number): AskRecord[] {
    const since = nowMs - this.limits.asksAgeMaxMs;
    return this.#asks
      .filter((ask) => ask.atMs >= since && slots.includes(ask.slot))
      .map(({ askId, slot, revision, key }) => ({ askId, slot, revision, key }));
  }

  readLog(from: number, entriesMax: number): LogRead {
    const oldest = this.revision - this.#log.length + 1;
    if (from + 1 < oldest) return { kind: 'behind', oldest };
    const start = Math.max(0, from + 1 - oldest);
    const entries = this.#log.slice(start, start + entriesMax).map(({ entry }) => entry);
    return { kind: 'entries', entries, newest: this.revision };
  }

  readPast(at: number, from: number, entriesMax: number): PastRead {
    const oldest = this.revision - this.#log.length + 1;
    if (from + 1 < oldest) return { kind: 'behind' };
    const read = this.#log.slice(from + 1 - oldest, from + 1 - oldest + entriesMax);
    const states = read.flatMap(({ entry: { key, previousRevision }, before }) =>
      key !== undefined && previousRevision <= at ? [pastStateOf(key, before)] : [],
    );
    return { kind: 'states', states, upTo: read.at(-1)?.entry };
  }

  /** Trims the log and the request ids. The newest log entry is always kept. */
  #trim(nowMs: number): void {
    const { logEntriesMax, logBytesMax, logAgeMaxMs, asksAgeMaxMs } = this.limits;
    let gone = 0;
    while (gone < this.#log.length - 1) {
      const { entry, atMs } = this.#log[gone] as TimedEntry;
      const kept = this.#log.length - gone;
      if (kept <= logEntriesMax && this.#logBytes <= logBytesMax && atMs >= nowMs - logAgeMaxMs) break;
      this.#logBytes -= entry.bytes?.byteLength ?? 0;
      gone++;
    }
    if (gone > 0) this.#log = this.#log.slice(gone);
    const live = this.#asks.findIndex((ask) => ask.atMs >= nowMs - asksAgeMaxMs);
    if (live > 0) this.#asks = this.#asks.slice(live);
  }

  copy(): DurableType {
    const copy = new DurableType(this.limits);
    const { revision, storeGeneration, generations, claims, guards } = this;
    Object.assign(copy, { revision, storeGeneration, generations, claims, guards });
    for (const [key, snapshot] of this.snapshots) copy.snapshots.set(key, snapshot);
    copy.#log = [...this.#log];
    copy.#logBytes = this.#logBytes;
    copy.#asks = [...this.#asks];
    return copy;
  }

  /** Rebuilds the ledger as a newly started process would. */
  ledger(): TypeLedger {
    const ledger = new TypeLedger(this.limits);
    ledger.revision = this.revision;
    ledger.storeGeneration = this.storeGeneration;
    ledger.generations = this.generations;
    ledger.claims = new Claims(this.claims);
    for (const [name, value] of this.guards) ledger.guards.set(name, value);
    for (const [key, { revision, slot, storeGeneration }] of this.snapshots) {
      ledger.heads.set(key, { revision, slot, storeGeneration, batch: 0 });
    }
    return ledger;
  }
}

function toStored({ revision, storeGeneration, bytes }: LogEntry) {
  return { revision, storeGeneration, bytes: bytes ?? new Uint8Array() };
}
