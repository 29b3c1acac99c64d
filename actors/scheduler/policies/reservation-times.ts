/**
 * Accounts for the time that each gang has held the reservation. The records are kept in the QueuePolicy's status, so
 * that the limit also holds when the auctioneer moves.
 */
import { formatMicroTime, parseTime } from '../../../schemas/meta/time.js';
import type { ReservationRecord } from '../../../schemas/scheduling/queue-policy.js';
import type { Clock } from '../../../runtime/process/clock.js';

/** Bounds the status. The oldest record is dropped first. */
const RECORDS_MAX = 1_000;
/** A record from further in the future says nothing about the time that is left, so none is. */
const CLOCK_SKEW_MAX_MS = 60_000;

const namespaceOf = (group: string): string => group.slice(0, group.indexOf('/'));

export class ReservationTimes {
  readonly #heldMs = new Map<string, number>();
  /** Monotonic times by namespace. */
  readonly #pausedUntilMs = new Map<string, number>();
  #running: { readonly group: string; readonly sinceMs: number; readonly since: string } | undefined;

  constructor(
    private readonly clock: Clock,
    public maxMs: number,
    records: readonly ReservationRecord[],
  ) {
    for (const { podGroup, heldSeconds, since } of records) {
      const elapsedMs = since === undefined ? 0 : clock.now() - parseTime(since);
      this.#heldMs.set(podGroup, elapsedMs >= -CLOCK_SKEW_MAX_MS ? heldSeconds * 1000 + Math.max(elapsedMs, 0) : maxMs);
    }
  }

  leftMs(group: string): number {
    const runningMs = this.#running?.group === group ? this.clock.monotonic() - this.#running.sinceMs : 0;
    return this.maxMs - (this.#heldMs.get(group) ?? 0) - runningMs;
  }

  mayHold(group: string): boolean {
    return this.leftMs(group) > 0 && (this.#pausedUntilMs.get(namespaceOf(group)) ?? 0) <= this.clock.monotonic();
  }

  begin(group: string): void {
    const heldMs = this.#heldMs.get(group) ?? 0;
    this.#heldMs.set(group, heldMs);
    // The record has whole seconds. `since` carries the rest, or each move of the auctioneer would round the time.
    const since = formatMicroTime(this.clock.now() - (heldMs % 1000));
    this.#running = { group, sinceMs: this.clock.monotonic(), since };
  }

  /** After an unused reservation, its namespace gets none for as long, so new gangs cannot hold capacity forever. */
  end(wasUnused: boolean): void {
    const { group, sinceMs } = this.#running!;
    const nowMs = this.clock.monotonic();
    this.#heldMs.set(group, (this.#heldMs.get(group) ?? 0) + nowMs - sinceMs);
    if (wasUnused) this.#pausedUntilMs.set(namespaceOf(group), nowMs + (nowMs - sinceMs));
    this.#running = undefined;
  }

  /** Forgets the gangs that no longer wait, and returns the records of the others. */
  records(isWaiting: (group: string) => boolean): ReservationRecord[] {
    for (const [namespace, untilMs] of this.#pausedUntilMs)
      if (untilMs <= this.clock.monotonic()) this.#pausedUntilMs.delete(namespace);
    for (const group of this.#heldMs.keys())
      if (group !== this.#running?.group && (this.#heldMs.size > RECORDS_MAX || !isWaiting(group)))
        this.#heldMs.delete(group);
    return Array.from(this.#heldMs, ([podGroup, heldMs]) =>
      podGroup === this.#running?.group
        ? { podGroup, heldSeconds: Math.floor(heldMs / 1000), since: this.#running.since }
        : { podGroup, heldSeconds: Math.ceil(heldMs / 1000) },
    );
  }
}
