/**
 * Rate-limits autoscaler warnings. A fault recurs at every evaluation, so its event is recorded at once and then only
 * every five minutes.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { InvolvedObject, ControllerEvents } from '../../../runtime/reconcile/controller-events.js';

const REPEAT_INTERVAL_MS = 5 * 60_000;
const CACHED_MAX = 10_000;

export class RepeatedWarnings {
  /** When each warning was last recorded. */
  readonly #recordedMs = new Map<string, number>();

  constructor(
    private readonly events: ControllerEvents,
    private readonly clock: Clock,
  ) {}

  record(object: InvolvedObject, reason: string, message: string): void {
    const id = `${object.metadata.uid} ${reason} ${message}`;
    const nowMs = this.clock.monotonic();
    if (nowMs - (this.#recordedMs.get(id) ?? Number.NEGATIVE_INFINITY) < REPEAT_INTERVAL_MS) return;
    if (this.#recordedMs.size >= CACHED_MAX) this.#recordedMs.clear();
    this.#recordedMs.set(id, nowMs);
    this.events.record(object, 'Warning', reason, message);
  }
}
