/**
 * Deduplicates requests: a retry gets the result of the first attempt. A retry of a request in progress shares its
 * promise. A finished request is remembered until no caller can retry it. If it committed, on this host or an earlier
 * owner, only the revision is kept, because the change log has the rest. Requests without an id are not recorded; a
 * lossless bus needs no ids.
 */
import { InternalError, StatusError } from '../../schemas/errors.js';
import type { Clock } from '../process/clock.js';
import type { AskRecord } from '../snapshots/snapshot-store.js';

const retentionMs = 60_000;
/**
 * How long a rejection is remembered. It must exceed the delay of a duplicate message, but not by much: controllers
 * derive their ids deterministically, and a rejected request may have become valid.
 */
const rejectionRetentionMs = 5_000;
/** V8 finds a Map's first entry by scanning past all deleted ones, so a sweep for each request would be quadratic. */
const sweepIntervalMs = 500;

/** The deduplication records of one shard, for the duration of one claim. */
export class AskRecords {
  /** By request id: the reply, or the revision that the request committed. */
  readonly #known = new ExpiringMap<Promise<unknown> | number>(retentionMs);
  /** By request id: the revision written so far by a request that is still in progress. */
  readonly #writtenRevisions = new Map<string, number>();
  readonly #committed = new Map<string, AskRecord>();
  readonly #committedUntilMs: number;

  /** `committed` lists the requests that earlier owners of the shard committed. */
  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    committed: readonly AskRecord[] = [],
  ) {
    for (const record of committed) this.#committed.set(record.askId, record);
    this.#committedUntilMs = clock.monotonic() + retentionMs;
  }

  answer(id: string): Promise<unknown> | undefined {
    const known = this.#known.get(id);
    return typeof known === 'number' ? undefined : known;
  }

  /** Returns the revision that the request committed, if it has finished or was handled by an earlier owner. */
  committed(id: string): number | undefined {
    const known = this.#known.get(id);
    return typeof known === 'number' ? known : this.#committed.get(id)?.revision;
  }

  /** Records that a request in progress has committed `revision`. */
  recordWrite(id: string, revision: number): void {
    this.#writtenRevisions.set(id, revision);
  }

  /** Records a new request. The record is removed if the request fails; RejectedAsks remembers rejections. */
  begin(id: string, answer: Promise<unknown>): void {
    const nowMs = this.clock.monotonic();
    if (nowMs > this.#committedUntilMs) this.#committed.clear();
    this.#known.set(id, answer, nowMs);
    answer.then(
      () => this.#replaceWithRevision(id),
      () => {
        this.#known.delete(id);
        this.#writtenRevisions.delete(id);
      },
    );
  }

  /** Drops expired records. `begin` does so too, but a quiet shard would keep its last replies forever. */
  sweep(): void {
    const nowMs = this.clock.monotonic();
    if (nowMs > this.#committedUntilMs && this.#committed.size > 0) this.#committed.clear();
    this.#known.sweep(nowMs);
  }

  /**
   * Replaces the reply with its revision. Replies hold whole objects, and a minute of them would dominate memory use.
   */
  #replaceWithRevision(id: string): void {
    const revision = this.#writtenRevisions.get(id);
    if (revision === undefined) return;
    this.#writtenRevisions.delete(id);
    this.#known.replace(id, revision);
  }
}

/**
 * The requests that this host rejected, remembered across changes of shard ownership. Otherwise a duplicate of a
 * rejected request could be evaluated again and succeed. A request that crashed an actor is rejected without being
 * delivered for as long as it may be retried.
 */
export class RejectedAsks {
  readonly #recent = new ExpiringMap<StatusError>(rejectionRetentionMs);
  readonly #crashing = new ExpiringMap<StatusError>(retentionMs);

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  /**
   * Returns the error of the first attempt, if it is still known. The retention of an ordinary rejection restarts,
   * because the caller may only now learn of it.
   */
  getRejection(id: string): StatusError | undefined {
    const nowMs = this.clock.monotonic();
    const recent = this.#recent.get(id, nowMs);
    if (recent) this.#recent.set(id, recent, nowMs);
    return this.#crashing.get(id, nowMs) ?? recent;
  }

  /** Records the error that the caller received, unless it leaves the outcome unknown. */
  record(id: string, error: unknown): void {
    if (!(error instanceof StatusError) || error.code === 504) return;
    const kept = error instanceof InternalError ? this.#crashing : this.#recent;
    kept.set(id, error, this.clock.monotonic());
  }
}

/** A map whose entries all have the same time to live, so that they expire in insertion order. */
class ExpiringMap<T> {
  readonly #entries = new Map<string, { value: T; readonly untilMs: number }>();
  #nextSweepMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly retentionMs: number) {}

  get(id: string, nowMs = Number.NEGATIVE_INFINITY): T | undefined {
    const entry = this.#entries.get(id);
    return entry && entry.untilMs > nowMs ? entry.value : undefined;
  }

  set(id: string, value: T, nowMs: number): void {
    if (nowMs >= this.#nextSweepMs) this.sweep(nowMs);
    this.#entries.delete(id); // Otherwise an existing entry would keep its position, and block later sweeps.
    this.#entries.set(id, { value, untilMs: nowMs + this.retentionMs });
  }

  sweep(nowMs: number): void {
    this.#nextSweepMs = nowMs + sweepIntervalMs;
    for (const [id, { untilMs }] of this.#entries) {
      if (untilMs > nowMs) break;
      this.#entries.delete(id);
    }
  }

  /** Replaces a value without extending its lifetime. */
  replace(id: string, value: T): void {
    const entry = this.#entries.get(id);
    if (entry) entry.value = value;
  }

  delete(id: string): void {
    this.#entries.delete(id);
  }
}
