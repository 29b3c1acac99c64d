/** The state of one watch: its position and its sink. */
import type { ChangeEvent } from '../../runtime/views/change.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import {
  encodeCanonical,
  readManagedFields,
  parseCanonical,
  splice,
  findSpliceOffset,
} from '../../schemas/meta/canonical.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { StoredObject } from '../../schemas/meta/stored-object.js';
import type { ResponseSink } from '../api-request.js';
import type { Selection } from '../selection.js';
import type { WatchFormat } from './watch-format.js';

/** A watcher with more unread bytes than this is closed. Its client resumes from the last revision that it saw. */
const QUEUE_BYTES_MAX = 1024 * 1024;

export interface WatcherOptions {
  readonly selection: Selection;
  readonly format: WatchFormat;
  readonly bookmarks: boolean;
}

/**
 * Builds the last matching state of an object that no longer matches, with the change's resourceVersion. Clients use it
 * to find their copy. For changes from the log, only the previous labels are known.
 */
function stateBefore(entry: CacheEntry, { previous }: ChangeEvent): StoredObject {
  const { resourceVersion } = entry;
  const { bytes } = previous && 'bytes' in previous ? (previous as CacheEntry) : entry;
  const { metadata, ...rest } = parseCanonical(bytes);
  const object = { ...rest, metadata: { ...metadata, labels: previous?.labels } } as KubeObject;
  const canonical = encodeCanonical(object, readManagedFields(bytes));
  return new StoredObject(splice(canonical, findSpliceOffset(canonical), resourceVersion), resourceVersion);
}

export class Watcher {
  readonly groupId: string;
  /** All relevant changes up to this revision have been sent. */
  revision = 0;
  storeGeneration = 0;
  /** Whether the next event is the stream's first. */
  isFirst = true;
  isClosed = false;

  constructor(
    readonly options: WatcherOptions,
    readonly sink: ResponseSink,
    /** Called when the watcher has been removed from its hub and must catch up before it rejoins. */
    readonly onBehind: () => void,
  ) {
    this.groupId = `${options.format.id} ${options.selection.id}`;
    sink.onClose(() => {
      this.isClosed = true;
    });
  }

  /** Encodes the changes after the watcher's revision. Returns undefined if none matches. */
  encode(changes: readonly ChangeEvent[]): Buffer | undefined {
    const { selection, format } = this.options;
    const pieces: Uint8Array[] = [];
    for (const change of changes) {
      if (change.revision <= this.revision) continue;
      const type = selection.eventOf(change);
      if (!type || !change.entry) continue;
      const state = type === 'DELETED' && change.kind !== 'deleted' ? stateBefore(change.entry, change) : change.entry;
      pieces.push(...format.event(type, state, this.isFirst && pieces.length === 0));
    }
    return pieces.length === 0 ? undefined : Buffer.concat(pieces);
  }

  /** Returns false if the caller should wait for `waitForDrain`. */
  write(bytes: Uint8Array): boolean {
    if (this.isClosed) return true;
    this.isFirst = false;
    return this.sink.write(bytes);
  }

  /** Resolves when there is room again or the sink is closed. */
  waitForDrain(): Promise<void> {
    return new Promise((resolve) => {
      if (this.isClosed) return resolve();
      this.sink.onDrain(resolve);
      this.sink.onClose(resolve);
    });
  }

  advanceTo(storeGeneration: number, revision: number): void {
    this.storeGeneration = storeGeneration;
    this.revision = revision;
  }

  get isOverfull(): boolean {
    return this.sink.queuedBytes > QUEUE_BYTES_MAX;
  }

  bookmark(resourceVersion: string, isInitialEnd = false): void {
    this.write(this.options.format.bookmark(resourceVersion, isInitialEnd, this.isFirst));
  }

  close(): void {
    this.isClosed = true;
    this.sink.end();
  }

  abort(): void {
    this.isClosed = true;
    this.sink.abort();
  }
}
