/**
 * Writes a process's Events in the background. Repeats update a count, and each source is rate-limited per object so
 * that a flood does not crowd out other Events.
 */
import { hash as digest } from 'node:crypto';
import { StatusError } from '../../schemas/errors.js';
import { events as limits } from '../../schemas/limits.js';
import { truncate } from '../../schemas/text/truncate.js';
import { dropOldest } from '../../schemas/meta/drop-oldest.js';
import { formatTime } from '../../schemas/meta/time.js';
import { keyOf } from '../../schemas/meta/object.js';
import type { Clock, Timer } from '../process/clock.js';
import { hashOf, slotOfHash } from '../snapshots/slots.js';
import { RoundRobinQueue } from '../process/round-robin-queue.js';
import type { Draft, EventRecorder, ResourceClient } from './resource-client.js';

type Recorded = Parameters<EventRecorder['record']>[0];

/** An Event that is written or queued. Repeats increment its count. It lasts for an hour, so it omits the content. */
interface TrackedEvent {
  readonly name: string;
  readonly namespace: string;
  firstMs: number;
  lastMs: number;
  count: number;
  /** The repeats that no write has included yet. */
  unsent: number;
  state: 'new' | 'counted' | 'written';
}

interface QueuedEvent {
  readonly known: TrackedEvent;
  readonly event: Recorded;
  readonly client: ResourceClient;
}

/** The token bucket of one component and object: `burstPerObject` at once, then one every `refillMs`. */
interface TokenBucket {
  left: number;
  atMs: number;
}

const FORGET_EVERY_MS = 60_000;

export class BatchingEventRecorder {
  /** By the digest of the content. */
  readonly #events = new Map<string, TrackedEvent>();
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #queue = new RoundRobinQueue<QueuedEvent>();
  #lastSource = '';
  #forgottenMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #dropped = 0;
  #stopped = false;

  /**
   * `isNear` reports whether this process owns a shard of Events. Names are chosen to fall into such a shard if
   * possible, so that the write stays in the process.
   */
  constructor(
    private readonly clock: Clock,
    private readonly isNear: (slot: number) => boolean = () => true,
  ) {}

  /** The number of Events dropped by the rate limit, a full queue or a failed write. */
  get dropped(): number {
    return this.#dropped;
  }

  /**
   * Returns a recorder that writes with a component's own client, so that admission and the audit log see its identity.
   */
  by(client: ResourceClient): EventRecorder {
    return { record: (event) => this.#record(shortened(event), client) };
  }

  #record(event: Recorded, client: ResourceClient): void {
    if (this.#stopped) return;
    this.#forgetOld();
    const { involved, component } = event;
    const source = `${component}|${involved.uid}`;
    if (!this.#isAllowed(source)) return void this.#dropped++;
    const content = `${source}|${involved.fieldPath ?? ''}|${event.type}|${event.reason}|${event.message}`;
    const key = digest('sha256', content, 'base64');
    const known = this.#events.get(key);
    if (known) this.#repeat(key, { known, event, client });
    else this.#first(key, event, client);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  /** Forgets the Events that have expired, and the buckets that are full again. The Events are in order of last use. */
  #forgetOld(): void {
    const nowMs = this.clock.monotonic();
    if (nowMs - this.#forgottenMs < FORGET_EVERY_MS) return;
    this.#forgottenMs = nowMs;
    const expiredMs = this.clock.now() - limits.ttlMs;
    for (const [key, { lastMs }] of this.#events) {
      if (lastMs >= expiredMs) break;
      this.#events.delete(key);
    }
    for (const [source, bucket] of this.#buckets)
      if (tokensOf(bucket, nowMs) === limits.burstPerObject) this.#buckets.delete(source);
  }

  #first(key: string, event: Recorded, client: ResourceClient): void {
    const nowMs = this.clock.now();
    const namespace = event.involved.namespace ?? 'default';
    const known: TrackedEvent = {
      name: this.#name(namespace, event.involved.name, nowMs),
      namespace,
      firstMs: nowMs,
      lastMs: nowMs,
      count: 1,
      unsent: 0,
      state: 'new',
    };
    if (!this.#push({ known, event, client })) return;
    this.#events.set(key, known);
    dropOldest(this.#events, limits.knownMax);
  }

  #repeat(key: string, repeated: QueuedEvent): void {
    const { known } = repeated;
    known.count++;
    known.unsent++;
    known.lastMs = this.clock.now();
    this.#events.delete(key); // Marks the entry as most recently used.
    this.#events.set(key, known);
    if (known.state === 'written' && this.#push(repeated)) known.state = 'counted';
  }

  #name(namespace: string, involved: string, nowMs: number): string {
    const begin = `${involved}.${Math.floor(nowMs * 1e6).toString(16)}`;
    const hash = hashOf(keyOf(namespace, begin));
    let serial = this.#serial();
    for (let tries = 1; tries < limits.nameTriesMax; tries++) {
      if (this.isNear(slotOfHash('events', hashOf(serial, hash)))) break;
      serial = this.#serial();
    }
    return begin + serial;
  }

  #serials = 0;

  /** Distinguishes names generated in the same millisecond. */
  #serial(): string {
    this.#serials = (this.#serials + 1) & 0xffff;
    return this.#serials.toString(16).padStart(4, '0');
  }

  /** Returns false if the queue is full. */
  #push(queued: QueuedEvent): boolean {
    const { namespace } = queued.known;
    const hasFew = this.#queue.sizeOf(namespace) < limits.writtenPerTick;
    if (this.#queue.size >= limits.queueMax + (hasFew ? limits.queueReserve : 0)) {
      this.#dropped++;
      return false;
    }
    this.#queue.push(namespace, queued);
    this.#timer ??= this.clock.after(limits.tickMs, () => void this.#tick());
    return true;
  }

  /** Writes one batch at a time. A slower batch causes a longer pause, so that pods take priority in a busy cluster. */
  async #tick(): Promise<void> {
    const startedMs = this.clock.monotonic();
    const length = Math.min(this.#queue.size, limits.writtenPerTick);
    await Promise.all(Array.from({ length }, () => this.#write(this.#queue.shift()!)));
    const restMs = limits.pausePerMs * (this.clock.monotonic() - startedMs);
    this.#timer = undefined;
    if (this.#queue.size === 0 || this.#stopped) return;
    const pauseMs = Math.min(limits.pauseMaxMs, Math.max(limits.tickMs, restMs));
    this.#timer = this.clock.after(pauseMs, () => void this.#tick());
  }

  async #write({ known, event, client }: QueuedEvent): Promise<void> {
    const isNew = known.state === 'new';
    const sentBefore = known.count - known.unsent;
    known.state = 'written';
    known.unsent = 0;
    try {
      if (!isNew) {
        if (await updateCount(client, known)) return;
        known.firstMs = known.lastMs;
        known.count -= sentBefore;
      }
      await client.create('events', eventObject(event, known), { isBrief: true });
    } catch {
      // Events are best effort: the namespace may be terminating.
      this.#dropped++;
    }
  }

  #isAllowed(source: string): boolean {
    const nowMs = this.clock.monotonic();
    const allowance = this.#buckets.get(source) ?? { left: limits.burstPerObject, atMs: nowMs };
    const left = tokensOf(allowance, nowMs);
    // Marks the entry as most recently used. Skipped for consecutive Events of one source, because V8's lookup walks
    // every deleted entry of a key.
    if (source !== this.#lastSource) this.#buckets.delete(source);
    this.#lastSource = source;
    this.#buckets.set(source, { left: left >= 1 ? left - 1 : left, atMs: nowMs });
    dropOldest(this.#buckets, limits.knownMax);
    return left >= 1;
  }
}

const tokensOf = ({ left, atMs }: TokenBucket, nowMs: number): number =>
  Math.min(limits.burstPerObject, left + (nowMs - atMs) / limits.refillMs);

/** Returns false if the Event does not exist, for example because it has expired. */
async function updateCount(client: ResourceClient, { namespace, name, count, lastMs }: TrackedEvent): Promise<boolean> {
  const patch = { count, lastTimestamp: formatTime(lastMs) };
  try {
    await client.patch('events', keyOf(namespace, name), { patchType: 'merge', patch, target: '', isBrief: true });
    return true;
  } catch (error) {
    if (error instanceof StatusError && error.code === 404) return false;
    throw error;
  }
}

function eventObject(event: Recorded, { name, namespace, firstMs, lastMs, count }: TrackedEvent): Draft {
  const { involved, component, host } = event;
  return {
    kind: 'Event',
    apiVersion: 'v1',
    metadata: { name, namespace },
    involvedObject: { ...involved },
    reason: event.reason,
    message: event.message,
    source: host ? { component, host } : { component },
    firstTimestamp: formatTime(firstMs),
    lastTimestamp: formatTime(lastMs),
    count,
    type: event.type,
    reportingComponent: component,
    reportingInstance: host ?? '',
  };
}

function shortened(event: Recorded): Recorded {
  if (event.message.length <= limits.messageLengthMax) return event;
  return { ...event, message: truncate(event.message, limits.messageLengthMax) };
}
