/**
 * Deletes Events an hour after they were last observed. Each process expires only the Events of its own shards, so none
 * has to watch all Events, which make up more than half of a cluster's writes. It scans them in small batches every 30
 * seconds.
 */
import { events as eventLimits } from '../../../schemas/limits.js';
import type { Event } from '../../../schemas/meta/object.js';
import { encodedCreationMs } from '../../../schemas/meta/encoded-creation-time.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { ReleasedState } from '../../../runtime/host/actor-states.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { inBatches } from '../in-batches.js';
import { unlessGone } from '../write-errors.js';

const ROUND_MS = 30_000;
/** Events per batch. This bounds how long the scan blocks the process. */
const SCAN_BATCH_MAX = 1_000;
const NEXT_CHECK_MS = 50;

type OwnedEvent = CacheEntry | ReleasedState;

export class EventExpiry {
  #timer: Timer | undefined;
  #isStopped = false;

  /** `owned` returns the Events of this process's shards. */
  constructor(
    private readonly client: ResourceClient,
    private readonly clock: Clock,
    private readonly owned: () => Iterable<OwnedEvent>,
  ) {}

  start(): void {
    this.#schedule(ROUND_MS, () => void this.#sweep(this.owned()[Symbol.iterator]()));
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(ms: number, act: () => void): void {
    if (!this.#isStopped) this.#timer = this.clock.after(ms, act);
  }

  async #sweep(events: Iterator<OwnedEvent>): Promise<void> {
    const oldestMs = this.clock.now() - eventLimits.ttlMs;
    const { old, isLast } = nextCreatedBy(oldestMs, events);
    // The next scan retries failed deletes.
    await inBatches(old, (event) => this.#deleteUnlessSeenAfter(oldestMs, event)).catch(() => undefined);
    if (isLast) this.start();
    else this.#schedule(NEXT_CHECK_MS, () => void this.#sweep(events));
  }

  async #deleteUnlessSeenAfter(oldestMs: number, event: OwnedEvent): Promise<void> {
    const entry = 'read' in event ? await event.read() : event;
    if (!entry || lastSeen(entry.object as Event) > oldestMs) return;
    const { key, uid, resourceVersion } = entry;
    await unlessGone(
      this.client.delete('events', key, { preconditions: { uid, resourceVersion } }, { isExpiry: true }),
    );
  }
}

/** Most Events were created too recently, which can be checked without reading or parsing them. */
function nextCreatedBy(oldestMs: number, events: Iterator<OwnedEvent>): { old: OwnedEvent[]; isLast: boolean } {
  const old: OwnedEvent[] = [];
  for (let i = 0; i < SCAN_BATCH_MAX; i++) {
    const { done, value: event } = events.next();
    if (done) return { old, isLast: true };
    if (('read' in event ? event.createdMs : encodedCreationMs(event.bytes)) <= oldestMs) old.push(event);
  }
  return { old, isLast: false };
}

/** Returns the Event's latest timestamp, in milliseconds since the epoch. */
function lastSeen({ metadata, lastTimestamp, eventTime, series }: Event): number {
  const times = [metadata.creationTimestamp, lastTimestamp, eventTime, series?.lastObservedTime];
  return Math.max(...times.map((time) => (time ? parseTime(String(time)) || 0 : 0)));
}
