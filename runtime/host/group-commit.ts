/**
 * Group commit. All commits of one event-loop turn go to the store as one batch, and the next batch accumulates while
 * earlier ones are being written. Results are applied in revision order before any caller gets a reply, so an
 * acknowledged write is already in this process's caches.
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import { commit as limits } from '../../schemas/limits.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Turn } from '../process/turn.js';
import {
  type CommitEntry,
  type CommitOutcome,
  type SnapshotStore,
  UnknownOutcomeError,
} from '../snapshots/snapshot-store.js';
import type { CacheEntry } from '../views/resource-cache.js';
import type { Committed } from '../views/type-cache.js';
import type { ActorStates } from './actor-states.js';

/** The result of a commit. `entry` is the object as now cached; for a delete, it is the deleted object. */
export interface CommitResult {
  readonly outcome: CommitOutcome;
  readonly entry: CacheEntry | undefined;
}

/** Receives commits in revision order, before any caller gets a reply. This is how they reach other processes. */
export interface CommitListener {
  committed(type: string, commits: readonly PublishedCommit[]): void;
}

export interface PublishedCommit {
  readonly entry: CommitEntry;
  readonly storeGeneration: number;
  readonly revision: number;
  /** The parsed form of the bytes. It does not have this commit's resourceVersion. */
  readonly object: KubeObject | undefined;
}

interface Pending {
  readonly states: ActorStates;
  readonly entry: CommitEntry;
  readonly object: KubeObject | undefined;
  readonly resolve: (result: CommitResult) => void;
  readonly reject: (error: Error) => void;
}

export class GroupCommit {
  /** Queued commits by type. */
  readonly #waiting = new Map<string, Pending[]>();
  #scheduled = false;
  #flushes = 0;
  /** Runs for a short time after a batch was sent under load. Until then, only a full batch is sent. */
  #gathering: Timer | undefined;
  #commits = 0;
  /** Called before each write to the store. The function that it returns is called afterwards. */
  startTimer: (() => () => void) | undefined;

  constructor(
    private readonly store: SnapshotStore,
    private readonly turn: Turn,
    private readonly listener?: CommitListener,
    /** Given if the store is shared: a busy host then gathers commits, so that its batches stay large. */
    private readonly clock?: Pick<Clock, 'after'>,
    /** Receives each created or updated Event. */
    private readonly onEvent?: (event: KubeObject) => void,
  ) {}

  /** The number of revisions committed so far, for metrics. */
  get commits(): number {
    return this.#commits;
  }

  /**
   * Queues a commit. `object` is the parsed form of the bytes; `states` takes ownership of it, so it must not be
   * shared. Rejects with UnknownOutcomeError.
   */
  commit(states: ActorStates, entry: CommitEntry, object?: KubeObject): Promise<CommitResult> {
    return new Promise((resolve, reject) => {
      const pending = { states, entry, object, resolve, reject };
      const waiting = this.#waiting.get(states.type);
      if (waiting) waiting.push(pending);
      else this.#waiting.set(states.type, [pending]);
      this.#schedule();
    });
  }

  #schedule(): void {
    if (this.#scheduled || this.#flushes >= limits.flushesMax) return;
    if (this.#gathering && !this.#hasFullBatch()) return;
    this.#scheduled = true;
    this.turn.afterThisTurn(() => {
      this.#scheduled = false;
      void this.#flush();
    });
  }

  #hasFullBatch(): boolean {
    for (const waiting of this.#waiting.values()) if (waiting.length >= limits.entriesMax) return true;
    return false;
  }

  /** A client that waits for each write never has two commits at once, so it is never delayed. */
  #gatherIfBusy(batches: ReadonlyMap<string, readonly Pending[]>): void {
    if (this.#flushes === 0 && [...batches.values()].every((pending) => pending.length === 1)) return;
    this.#gathering?.cancel();
    this.#gathering = this.clock?.after(limits.gatherMs, () => {
      this.#gathering = undefined;
      if (this.#waiting.size > 0) this.#schedule();
    });
  }

  async #flush(): Promise<void> {
    const batches = this.#takeBatches();
    if (batches.size === 0) return;
    if (this.clock) this.#gatherIfBusy(batches);
    this.#flushes++;
    const stopTimer = this.startTimer?.();
    try {
      const entries = new Map([...batches].map(([type, pending]) => [type, pending.map(({ entry }) => entry)]));
      const outcomes = await this.store.commitAll(entries);
      for (const [type, pending] of batches) this.#settle(pending, outcomes.get(type));
    } catch (error) {
      for (const pending of batches.values()) this.#settle(pending, error as Error);
    } finally {
      stopTimer?.();
      this.#flushes--;
      if (this.#waiting.size > 0) this.#schedule();
    }
  }

  /** Takes one batch per type from the front of the queues. */
  #takeBatches(): Map<string, Pending[]> {
    const batches = new Map<string, Pending[]>();
    for (const [type, waiting] of this.#waiting) {
      const count = countFitting(waiting);
      batches.set(type, waiting.splice(0, count));
      if (waiting.length === 0) this.#waiting.delete(type);
    }
    return batches;
  }

  #settle(pending: readonly Pending[], outcomes: readonly CommitOutcome[] | Error | undefined): void {
    if (!outcomes || outcomes instanceof Error) {
      const error = outcomes ?? new UnknownOutcomeError('the store did not respond');
      for (const { reject } of pending) reject(error);
      return;
    }
    const entries = applyBatch(pending, outcomes);
    this.#commits += entries.size;
    if (this.listener && entries.size > 0)
      this.listener.committed(
        pending[0]!.states.type,
        [...entries.keys()].map((i) => toPublished(pending[i]!, outcomes[i]!)),
      );
    if (this.onEvent && pending[0]?.states.type === 'events')
      for (const i of entries.keys()) {
        const { entry, object } = pending[i]!;
        if (object && entry.write.kind !== 'delete') this.onEvent(object);
      }
    pending.forEach(({ resolve }, i) => resolve({ outcome: outcomes[i]!, entry: entries.get(i) }));
  }
}

/** Returns how many queued commits fit into a batch. That is at least one, whatever its size. */
function countFitting(waiting: readonly Pending[]): number {
  let bytes = 0;
  for (const [i, { entry }] of waiting.entries()) {
    bytes += sizeOf(entry);
    if (i === limits.entriesMax || (i > 0 && bytes > limits.bytesMax)) return i;
  }
  return waiting.length;
}

/**
 * Applies a batch's commits to their states. Returns the resulting entries by index in the batch, in revision order.
 */
function applyBatch(
  pending: readonly Pending[],
  outcomes: readonly CommitOutcome[],
): Map<number, CacheEntry | undefined> {
  const groups = new Map<ActorStates, { commits: Committed[]; indices: number[] }>();
  const entries = new Map<number, CacheEntry | undefined>();
  outcomes.forEach((outcome, i) => {
    const { states, entry, object } = pending[i]!;
    if (outcome.kind !== 'committed' || entry.write.kind === 'check') return;
    let group = groups.get(states);
    if (!group) groups.set(states, (group = { commits: [], indices: [] }));
    group.commits.push(toCommittedEntry(entry, outcome, object));
    group.indices.push(i);
    entries.set(i, undefined);
  });
  for (const [states, { commits, indices }] of groups)
    states.applyCommits(commits).forEach((entry, i) => entries.set(indices[i]!, entry));
  return entries;
}

function toCommittedEntry(
  { key, write }: CommitEntry,
  { storeGeneration, revision }: CommitOutcome & { kind: 'committed' },
  object: KubeObject | undefined,
): Committed {
  const bytes = 'bytes' in write ? write.bytes : undefined;
  return { kind: write.kind as Committed['kind'], storeGeneration, revision, key, bytes, object };
}

function toPublished({ entry, object }: Pending, outcome: CommitOutcome): PublishedCommit {
  const { storeGeneration, revision } = outcome as CommitOutcome & { kind: 'committed' };
  return { entry, storeGeneration, revision, object };
}

function sizeOf(entry: CommitEntry): number {
  return 'bytes' in entry.write ? entry.write.bytes.length : 0;
}
