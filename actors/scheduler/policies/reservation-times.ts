/**
 * Accounts for the time that each gang has held the reservation. The records are kept in the QueuePolicy's status, so
 * that the limit also holds when the auctioneer moves.
 */
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import type { ReservationRecord } from '../../../schemas/scheduling/queue-policy.js';
import type { Clock } from '../../../runtime/process/clock.js';

/** Bounds the status. The oldest record is dropped first. */
const RECORDS_MAX = 1_000;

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
      // If the clocks disagree, the time is unknown and counts as used.
      this.#heldMs.set(podGroup, elapsedMs >= 0 ? heldSeconds * 1000 + elapsedMs : maxMs);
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
    this.#heldMs.set(group, this.#heldMs.get(group) ?? 0);
    this.#running = { group, sinceMs: this.clock.monotonic(), since: formatTime(this.clock.now()) };
  }

  /** After a reservation in vain, its namespace gets none for as long, so new gangs cannot hold capacity forever. */
  end(wasInVain: boolean): void {
    const { group, sinceMs } = this.#running!;
    const nowMs = this.clock.monotonic();
    this.#heldMs.set(group, (this.#heldMs.get(group) ?? 0) + nowMs - sinceMs);
    if (wasInVain) this.#pausedUntilMs.set(namespaceOf(group), nowMs + (nowMs - sinceMs));
    this.#running = undefined;
  }

  /** Forgets the gangs that no longer wait, and returns the records of the others. */
  records(isWaiting: (group: string) => boolean): ReservationRecord[] {
    for (const [namespace, untilMs] of this.#pausedUntilMs)
      if (untilMs <= this.clock.monotonic()) this.#pausedUntilMs.delete(namespace);
    for (const group of this.#heldMs.keys())
      if (group !== this.#running?.group && (this.#heldMs.size > RECORDS_MAX || !isWaiting(group)))
        this.#heldMs.delete(group);
    return Array.from(this.#heldMs, ([podGroup, heldMs]) => ({
      podGroup,
      heldSeconds: Math.ceil(heldMs / 1000),
      ...(podGroup === this.#running?.group && { since: this.#running.since }),
    }));
  }
}
