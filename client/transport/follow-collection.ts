/** Lists and watches one collection, as an informer does. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';
import { type Status, StatusError } from '../../schemas/errors.js';
import { keyOfObject, type KubeObject, type ObjectKey } from '../../schemas/meta/object.js';
import type { ApiTransport, WatchEvent } from './api-transport.js';
import { PAGE_ITEMS, type Page, readPages } from './read-pages.js';

const WATCH_SECONDS = 300;
const RETRY_FIRST_MS = 200;
const RETRY_MAX_MS = 15_000;
/** A watch that ends sooner without an event was refused: some proxies do that instead of sending 410. */
const WATCH_MS_MIN = 1_000;

export interface Collection {
  readonly apiVersion: string;
  readonly kind: string;
  /** With its selectors. It ends in `?` or `&`. */
  readonly path: string;
}

export interface Follower {
  /** `object` is undefined if it was deleted or is no longer selected. `last` is then its final state, if known. */
  readonly listener: (key: ObjectKey, object: KubeObject | undefined, last?: KubeObject) => void;
  /** Called when all changes up to this resourceVersion have been reported. */
  readonly onVersion?: (resourceVersion: string) => void;
  /** Called for each failure after the first list. The collection is then listed again. */
  readonly onError?: (error: Error) => void;
  readonly watchSeconds?: number;
  readonly retryMaxMs?: number;
  /** Replaces the first list. */
  readonly listed?: Listed | undefined;
  /** The keys that an earlier follower has reported. Those that the first list lacks are reported as deleted. */
  readonly known?: Iterable<ObjectKey>;
}

interface Listed {
  readonly items: readonly KubeObject[];
  readonly resourceVersion: string;
}

/** Returns a consistent list, from whose version a watch can start. Rejects if a continue token expires. */
export async function listCollection(
  requests: ApiTransport,
  { path, apiVersion, kind }: Collection,
  signal?: AbortSignal,
): Promise<{ items: KubeObject[]; resourceVersion: string }> {
  const read = (token = ''): Promise<Page<KubeObject>> =>
    requests.json('GET', `${path}limit=${PAGE_ITEMS}&continue=${encodeURIComponent(token)}`, { signal });
  const items: KubeObject[] = [];
  let resourceVersion = '';
  for await (const page of readPages(read)) {
    // The items of a built-in kind's list do not name their kind.
    for (const item of page.items ?? []) items.push({ ...item, apiVersion, kind });
    resourceVersion = page.metadata?.resourceVersion ?? '';
  }
  return { items, resourceVersion };
}

/**
 * Reports every object and resolves, then reports changes until `signal` is aborted, across any outage. Rejects, and
 * reports nothing more, if the first list fails.
 */
export async function followCollection(
  requests: ApiTransport,
  clock: Clock,
  collection: Collection,
  { listener, onVersion, onError, watchSeconds = WATCH_SECONDS, retryMaxMs = RETRY_MAX_MS, known, listed }: Follower,
  signal: AbortSignal,
): Promise<void> {
  let keys = new Set(known);
  let version: string | undefined;
  const list = async (given?: Listed) => {
    const { items, resourceVersion } = given ?? (await listCollection(requests, collection, signal));
    const before = keys;
    keys = new Set(items.map(keyOfObject));
    for (const key of before) if (!keys.has(key)) listener(key, undefined);
    for (const item of items) listener(keyOfObject(item), item);
    version = resourceVersion;
    onVersion?.(version);
  };
  const retries = new BackOff(RETRY_FIRST_MS, retryMaxMs);
  const handleEvent = ({ type, object }: WatchEvent) => {
    if (type === 'ERROR') throw StatusError.fromStatus(object as unknown as Status);
    retries.reset();
    version = object.metadata.resourceVersion;
    if (type !== 'BOOKMARK') {
      const key = keyOfObject(object);
      if (type === 'DELETED') keys.delete(key);
      else keys.add(key);
      listener(key, type === 'DELETED' ? undefined : object, object);
    }
    onVersion?.(version);
  };
  const watch = async () => {
    const path = `${collection.path}watch=true&allowWatchBookmarks=true&timeoutSeconds=${watchSeconds}&resourceVersion=${version}`;
    const startMs = clock.monotonic();
    const from = version;
    await requests.watch(path, handleEvent, signal);
    if (version === from && clock.monotonic() - startMs < WATCH_MS_MIN) version = undefined;
    if (clock.monotonic() - startMs > RETRY_MAX_MS) retries.reset();
  };
  const follow = async () => {
    for (;;) {
      try {
        if (version === undefined) await list();
        await watch();
      } catch (error) {
        version = undefined;
        if (!signal.aborted) onError?.(error as Error);
      }
      await sleep(clock, retries.next(), signal);
    }
  };
  await list(listed);
  follow().catch(() => {}); // It ends only when the signal aborts.
}
