/**
 * The in-memory state of one type, including accepted commits that are still being flushed. It implements the commit
 * rules for the single-writer stores (memory and LMDB), which add durability.
 */
import type { Guard } from '../../schemas/messages/resource.js';
import { Claims, sameToken } from './claims.js';
import type { CommitEntry, CommitOutcome, GenerationRecord, LogEntry } from './snapshot-store.js';
import { STORE_LIMITS, type StoreLimits } from './store-limits.js';
import { assert } from '../process/assert.js';

/** The index entry of an object's current state. The store uses `batch` to locate its bytes. */
export interface Head {
  readonly revision: number;
  readonly slot: number;
  readonly storeGeneration: number;
  readonly batch: number;
}

/** An entry that passed its checks, with its assigned revision. */
export interface Accepted {
  readonly log: LogEntry;
  readonly slot: number;
  readonly askId: string | undefined;
}

export interface Decision {
  readonly outcomes: readonly CommitOutcome[];
  readonly accepted: readonly Accepted[];
}

/** Returns true if the store must reject an entry for lack of space. */
export type SpaceCheck = (entry: CommitEntry) => boolean;

const MINUTES_ZERO_MS = Date.UTC(2026, 0, 1);

/** The lowest generation that can start at this time. */
export const generationAt = (nowMs: number): number => Math.max(0, Math.floor((nowMs - MINUTES_ZERO_MS) / 60_000));

/**
 * Whether a generation bump removes the guard. It removes those that name a current owner (bidders, auctioneers), and
 * keeps others such as that of a closed namespace.
 */
export const isGenerationScoped = (guard: string) => guard.startsWith('node/') || guard.startsWith('auctioneer/');

export class TypeLedger {
  revision = 0;
  storeGeneration = 0;
  generations: readonly GenerationRecord[] = [];
  claims = new Claims();
  readonly guards = new Map<string, string>();
  heads = new Map<string, Head>();

  constructor(readonly limits: StoreLimits = STORE_LIMITS) {}

  /** Checks all entries, then applies those that passed. A batch that exceeds the limits fails an assertion. */
  decide(entries: readonly CommitEntry[], lacksSpace: SpaceCheck, batch = this.revision + 1): Decision {
    assertWithinLimits(entries, this.limits);
    const rejections = entries.map((entry) => this.#checkEntry(entry, lacksSpace));
    const begun = this.revision;
    let deleted: Map<string, number> | undefined;
    const accepted: Accepted[] = [];
    const outcomes = entries.map((entry, i): CommitOutcome => {
      const { key, write } = entry;
      if (rejections[i]) return rejections[i];
      if (write.kind === 'check') return this.#committed(-1);
      const previous = key === undefined ? undefined : this.heads.get(key);
      // A second write to the same object in one batch conflicts with the first. Earlier puts show in the heads, so
      // only deletes need to be tracked separately.
      const found = previous && previous.revision > begun ? previous.revision : key && deleted?.get(key);
      if (found) return { kind: 'conflict', found };
      accepted.push(this.#write(entry, batch, previous));
      if (key !== undefined && write.kind === 'delete') (deleted ??= new Map()).set(key, this.revision);
      return this.#committed(this.revision);
    });
    return { outcomes: outcomes.map((outcome) => this.#withNewest(outcome)), accepted };
  }

  #committed(revision: number): CommitOutcome {
    return { kind: 'committed', storeGeneration: this.storeGeneration, revision };
  }

  /** Gives a check's outcome the latest revision, which is known only after all writes of the batch. */
  #withNewest(outcome: CommitOutcome): CommitOutcome {
    return outcome.kind === 'committed' && outcome.revision < 0 ? this.#committed(this.revision) : outcome;
  }

  #checkEntry(entry: CommitEntry, lacksSpace: SpaceCheck): CommitOutcome | undefined {
    if (!sameToken(entry.token, this.claims.owner(entry.slot))) return { kind: 'not-owner' };
    for (const guard of entry.guards ?? []) {
      const found = this.guards.get(guard.name) ?? null;
      if (found !== guard.value) return { kind: 'guard-failed', guard, found };
    }
    if (entry.key !== undefined && entry.expected !== undefined) {
      const found = this.heads.get(entry.key)?.revision ?? 0;
      if (found !== entry.expected) return { kind: 'conflict', found };
    }
    return lacksSpace(entry) ? { kind: 'full' } : undefined;
  }

  #write({ key, slot, write, previous, selectables, askId }: CommitEntry, batch: number, head?: Head): Accepted {
    const { storeGeneration, heads } = this;
    const revision = ++this.revision;
    const previousRevision = head?.revision ?? 0;
    if (key !== undefined && write.kind === 'put') heads.set(key, { revision, slot, storeGeneration, batch });
    if (key !== undefined && write.kind === 'delete') heads.delete(key);
    const kind = write.kind as LogEntry['kind'];
    const bytes = write.kind === 'put' || write.kind === 'delete' ? write.bytes : undefined;
    return {
      log: { revision, storeGeneration, kind, key, bytes, previous, selectables, previousRevision },
      slot,
      askId,
    };
  }

  /** Creates the first revision of a new type, which has no object. */
  marker(): Accepted {
    return this.#write(
      {
        slot: 0,
        token: { storeGeneration: 0, epoch: 0, incarnation: '' },
        key: undefined,
        expected: undefined,
        write: { kind: 'marker' },
      },
      this.revision + 1,
    );
  }

  hasGuards(seen: ReadonlyMap<string, string | null>): boolean {
    return [...seen].every(([name, value]) => (this.guards.get(name) ?? null) === value);
  }

  setGuard({ name, value }: Guard): void {
    if (value === null) this.guards.delete(name);
    else this.guards.set(name, value);
  }

  /**
   * Bumps the generation of a type that is created after the store's first run. The type may have existed in lost
   * commits or after a restored backup was taken, and its resourceVersions must not be reused.
   */
  bumpGenerationIfNew(seenGeneration: number, nowMs: number): void {
    if (this.revision === 0 && this.generations.length === 0) this.bumpGeneration(seenGeneration, nowMs);
  }

  /**
   * Starts a new generation, above every one seen. It is at least the number of minutes since 2026, which also puts it
   * above those that a restored backup lacks.
   */
  bumpGeneration(seenGeneration: number, nowMs: number): void {
    const minutes = generationAt(nowMs);
    this.storeGeneration = Math.max(Math.max(this.storeGeneration, seenGeneration) + 1, minutes);
    const record = { storeGeneration: this.storeGeneration, startedAfter: this.revision };
    this.generations = [...this.generations, record].slice(-this.limits.generationsMax);
    this.claims.invalidateAll();
    for (const name of this.guards.keys()) if (isGenerationScoped(name)) this.guards.delete(name);
  }
}

const bytesOf = ({ write }: CommitEntry) => ('bytes' in write ? write.bytes.byteLength : 0);

/** Asserts that a batch is well-formed and within the limits. A violation is a bug in the caller. */
export function assertWithinLimits(entries: readonly CommitEntry[], limits: StoreLimits): void {
  assert(entries.length <= limits.batchEntriesMax, `a batch holds at most ${limits.batchEntriesMax} entries`);
  let bytes = 0;
  for (const entry of entries) {
    bytes += bytesOf(entry);
    const writesObject = entry.write.kind === 'put' || entry.write.kind === 'delete';
    assert(
      !writesObject || (entry.key !== undefined && entry.expected !== undefined),
      'a write must have a key and an expected revision',
    );
  }
  const max = entries.length === 1 ? limits.entryBytesMax : limits.batchBytesMax;
  assert(bytes <= max, `a batch of ${entries.length} entries holds at most ${max} bytes, not ${bytes}`);
}
