/** The latest failures and recoveries of one host's actors and shards. They are kept in memory only. */
import type { Transition } from '../../schemas/messages/admin.js';
import type { Clock } from '../process/clock.js';

const transitionsMax = 100;
const detailLengthMax = 300;
/** A failover moves hundreds of shards, which would displace everything else. They share one entry. */
const mergeWithinMs = 2_000;

export class Transitions {
  readonly #entries: Transition[] = [];
  #sequence = 0;

  constructor(private readonly clock: Pick<Clock, 'now'>) {}

  /** Oldest first. */
  list(): readonly Transition[] {
    return [...this.#entries];
  }

  record(subject: string, event: Transition['event'], detail?: string, count = 1): void {
    const timeMs = this.clock.now();
    const last = this.#entries.at(-1);
    const isOfShards = event === 'lost' || event === 'claimed';
    if (isOfShards && last?.event === event && last.detail === detail && timeMs - last.timeMs < mergeWithinMs) {
      this.#entries[this.#entries.length - 1] = { ...last, count: last.count + count };
      return;
    }
    const shortened = detail === undefined ? {} : { detail: detail.slice(0, detailLengthMax) };
    this.#entries.push({ sequence: ++this.#sequence, timeMs, subject, event, count, ...shortened });
    if (this.#entries.length > transitionsMax) this.#entries.shift();
  }
}
