/**
 * Deletes Events an hour after they were last observed. Each process expires only the Events of its own shards, so none
 * has to watch all Events, which make up more than half of a cluster's writes. It scans them in small batches every 30
 * seconds.
 */
import type { Event } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { inBatches } from '../in-batches.js';
import { unlessGone } from '../write-errors.js';
import { bufferOf } from '../../../schemas/meta/buffer-of.js';

/** kube-apiserver's --event-ttl. */
const EVENT_TTL_MS = 3_600_000;
const ROUND_MS = 30_000;
/** Events per batch. This bounds how long the scan blocks the process. */
const SCAN_BATCH_MAX = 1_000;
const NEXT_CHECK_MS = 50;
const CREATED = Buffer.from('"creationTimestamp":"');
const TIME_LENGTH = '2026-01-01T00:00:00Z'.length;

export class EventExpiry {
  #timer: Timer | undefined;
  #isStopped = false;

  /** `owned` returns the Events of this process's shards. */
  constructor(
    private readonly client: ResourceClient,
    private readonly clock: Clock,
    private readonly owned: () => Iterable<CacheEntry>,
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

  async #sweep(events: Iterator<CacheEntry>): Promise<void> {
    const { expired, isLast } = this.#nextExpired(events);
    const forget = ({ key, uid, resourceVersion }: CacheEntry) =>
      unlessGone(this.client.delete('events', key, { preconditions: { uid, resourceVersion } }, { isExpiry: true }));
    await inBatches(expired, forget).catch(() => undefined); // The next scan retries failed deletes.
    if (isLast) this.start();
    else this.#schedule(NEXT_CHECK_MS, () => void this.#sweep(events));
  }

  #nextExpired(events: Iterator<CacheEntry>): { expired: CacheEntry[]; isLast: boolean } {
    const oldestMs = this.clock.now() - EVENT_TTL_MS;
    const oldest = formatTime(oldestMs);
    const expired: CacheEntry[] = [];
    for (let i = 0; i < SCAN_BATCH_MAX; i++) {
      const { done, value: entry } = events.next();
      if (done) return { expired, isLast: true };
      // Most Events were created too recently, which can be checked without parsing them.
      if (createdAt(entry.bytes) <= oldest && lastSeen(entry.object as Event) <= oldestMs) expired.push(entry);
    }
    return { expired, isLast: false };
  }
}

/** Returns the Event's latest timestamp, in milliseconds since the epoch. */
function lastSeen({ metadata, lastTimestamp, eventTime, series }: Event): number {
  const times = [metadata.creationTimestamp, lastTimestamp, eventTime, series?.lastObservedTime];
  return Math.max(...times.map((time) => (time ? parseTime(String(time)) || 0 : 0)));
}

/** Extracts `creationTimestamp` in its wire format, which sorts chronologically. Returns '' if it is not found. */
function createdAt(bytes: Uint8Array): string {
  const buffer = bufferOf(bytes);
  const at = buffer.indexOf(CREATED);
  return at < 0 ? '' : buffer.toString('latin1', at + CREATED.length, at + CREATED.length + TIME_LENGTH);
}
