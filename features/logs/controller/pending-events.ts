/**
 * The Events that one sink has not acknowledged. The store is the queue: after a failover, every Event with a later
 * resourceVersion than the sink's status names is pending again. Only Events that expire meanwhile are kept in memory.
 */
import type { CacheEntry, ResourceCache } from '../../../runtime/views/resource-cache.js';
import { boundField, isLineTime, type LogStream } from '../../../schemas/log-sinks/log-batch.js';
import { decodeResourceVersion, type ResourceVersion } from '../../../schemas/meta/resource-version.js';
import { formatMicroTime, parseTime } from '../../../schemas/meta/time.js';

/** About 10 MB. */
const EXPIRED_MAX = 10_000;
const MESSAGE_LENGTH_MAX = 8_192;

interface Pending extends ResourceVersion {
  readonly key: string;
  readonly resourceVersion: string;
  readonly bytes: number;
  /** Set once the Event has been deleted. */
  readonly expired?: LogStream;
}

export interface EventBatch {
  readonly streams: readonly LogStream[];
  readonly bytes: number;
  /** Removes the batch's Events, unless they have changed since. */
  acknowledge(): void;
}

interface StoredEvent {
  readonly metadata: { readonly uid: string; readonly creationTimestamp?: string };
  readonly involvedObject?: { readonly kind?: string; readonly name?: string; readonly uid?: string };
  readonly source?: { readonly component?: string };
  readonly series?: { readonly count?: number; readonly lastObservedTime?: string };
  readonly reportingComponent?: string;
  readonly lastTimestamp?: string;
  readonly eventTime?: string;
  readonly type?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly count?: number;
}

const compare = (a: ResourceVersion, b: ResourceVersion): number =>
  a.storeGeneration - b.storeGeneration || a.revision - b.revision;

export class PendingEvents {
  /** By UID, in the order of resourceVersions. */
  readonly #pending = new Map<string, Pending>();
  readonly stop: () => void;
  #expired = 0;
  bytes = 0;

  /** `position` is the resourceVersion up to which Events have been delivered. */
  constructor(
    private readonly cache: ResourceCache,
    public position: string | undefined,
    private readonly on: { readonly added: () => void; readonly lost: () => void },
  ) {
    const after = decodeResourceVersion(position ?? '');
    const entries = cache.list().filter((entry) => !after || compare(entry, after) > 0);
    for (const entry of entries.sort(compare)) this.#add(entry);
    this.stop = cache.subscribe((changes, isReload) => {
      for (const { kind, entry } of isReload
        ? changes.toSorted((a, b) => compare(a.entry ?? a, b.entry ?? b))
        : changes) {
        if (entry && kind === 'deleted') this.#expire(entry);
        else if (entry) this.#add(entry);
      }
      if (this.#pending.size > 0) on.added();
    });
  }

  /** The number of Events that exist only here. */
  get expiredCount(): number {
    return this.#expired;
  }

  /** Returns the oldest pending Events, at least one if there are any. */
  take(countMax: number): EventBatch {
    const taken: [string, Pending][] = [];
    for (const item of this.#pending) if (taken.push(item) === countMax) break;
    const streams = taken.flatMap(([uid, { key, expired }]) => {
      const entry = this.cache.get(key);
      return expired ?? (entry?.uid === uid ? toStream(entry, entry.resourceVersion) : []);
    });
    return {
      streams,
      bytes: taken.reduce((sum, [, { bytes }]) => sum + bytes, 0),
      acknowledge: () => {
        for (const [uid, { resourceVersion }] of taken)
          if (this.#pending.get(uid)?.resourceVersion === resourceVersion) this.#remove(uid);
        this.position = taken.at(-1)?.[1].resourceVersion ?? this.position;
      },
    };
  }

  #add({ uid, key, storeGeneration, revision, resourceVersion, bytes }: CacheEntry): void {
    this.#remove(uid);
    this.#pending.set(uid, { key, storeGeneration, revision, resourceVersion, bytes: bytes.length });
    this.bytes += bytes.length;
  }

  #expire(entry: CacheEntry): void {
    const pending = this.#pending.get(entry.uid);
    if (!pending || pending.expired) return;
    if (this.#expired >= EXPIRED_MAX) {
      this.#remove(entry.uid);
      return this.on.lost();
    }
    this.#expired++;
    this.#pending.set(entry.uid, { ...pending, expired: toStream(entry, pending.resourceVersion) });
  }

  #remove(uid: string): void {
    const pending = this.#pending.get(uid);
    this.#pending.delete(uid);
    this.bytes -= pending?.bytes ?? 0;
    if (pending?.expired) this.#expired--;
  }
}

/** Each state of an Event is one line, so a repeated Event appears again with a higher count. */
function toStream({ object, uid, namespace }: CacheEntry, resourceVersion: string): LogStream {
  const event = object as StoredEvent;
  const { involvedObject: { kind = '', name = '', uid: objectUid = '' } = {}, series } = event;
  const facts = {
    uid,
    type: boundField(event.type ?? 'Normal'),
    reason: boundField(event.reason ?? ''),
    count: Math.max(1, series?.count ?? event.count ?? 1),
    reporter: boundField(event.reportingComponent || (event.source?.component ?? '')),
    object: { kind: boundField(kind), name: boundField(name), uid: boundField(objectUid) },
  };
  const pod = kind === 'Pod' && { pod: facts.object.name, podUid: facts.object.uid };
  const text = (event.message ?? '').slice(0, MESSAGE_LENGTH_MAX);
  return {
    source: { kind: 'event', id: uid, namespace, ...pod, event: facts },
    lines: [[resourceVersion, timeOf(event), 0, text]],
  };
}

/** Clients set most of these times, and an engine rejects one that is out of range. */
function timeOf({ series, lastTimestamp, eventTime, metadata }: StoredEvent): string {
  const times = [series?.lastObservedTime, lastTimestamp, eventTime, metadata.creationTimestamp];
  const parsed = times.map((time) => (time ? parseTime(time) : Number.NaN)).filter(Number.isFinite);
  return parsed.map((ms) => formatMicroTime(ms)).find(isLineTime) ?? formatMicroTime(0);
}
