/** Lists and watches one collection, as an informer does. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';
import { splitLines } from '../../schemas/encoding/split-lines.js';
import { parseExactly } from '../../schemas/json/slow-json.js';
import { keyOfObject, type KubeObject, type ObjectKey } from '../../schemas/meta/object.js';
import type { ObjectKind, ObjectListener } from '../member-api.js';
import type { ApiRequests } from './api-requests.js';

const PAGE_ITEMS = 500;
const WATCH_SECONDS = 300;
const RETRY_FIRST_MS = 200;
const RETRY_MAX_MS = 15_000;

export interface Collection extends ObjectKind {
  /** With its selectors. It ends in `?` or `&`. */
  readonly path: string;
}

interface List {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly KubeObject[] | null;
}

export async function listCollection(
  requests: ApiRequests,
  { path, apiVersion, kind }: Collection,
  signal?: AbortSignal,
) {
  const items: KubeObject[] = [];
  for (let next = ''; ; ) {
    const page = await requests.json<List>('GET', `${path}limit=${PAGE_ITEMS}&continue=${encodeURIComponent(next)}`, {
      signal,
    });
    // The items of a built-in kind's list do not name their kind.
    for (const item of page.items ?? []) items.push({ ...item, apiVersion, kind });
    if (!page.metadata.continue) return { items, resourceVersion: page.metadata.resourceVersion };
    next = page.metadata.continue;
  }
}

/** Implements `MemberApi.watch`. */
export async function followCollection(
  requests: ApiRequests,
  clock: Clock,
  collection: Collection,
  listener: ObjectListener,
  signal: AbortSignal,
): Promise<void> {
  let keys = new Set<ObjectKey>();
  let version: string | undefined;
  const list = async () => {
    const { items, resourceVersion } = await listCollection(requests, collection, signal);
    const before = keys;
    keys = new Set(items.map(keyOfObject));
    for (const key of before) if (!keys.has(key)) listener(key, undefined);
    for (const item of items) listener(keyOfObject(item), item);
    version = resourceVersion;
  };
  const retries = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
  const watch = async () => {
    const path = `${collection.path}watch=true&allowWatchBookmarks=true&timeoutSeconds=${WATCH_SECONDS}&resourceVersion=${version}`;
    const response = await requests.open('GET', path, { signal, silenceMs: (WATCH_SECONDS + 30) * 1_000 });
    try {
      for await (const line of splitLines(response.setEncoding('utf8'))) {
        const { type, object } = parseExactly(line) as { type: string; object: KubeObject };
        if (type === 'ERROR') throw new Error('the watch has expired');
        retries.reset();
        version = object.metadata.resourceVersion;
        if (type === 'BOOKMARK') continue;
        const key = keyOfObject(object);
        if (type === 'DELETED') keys.delete(key);
        else keys.add(key);
        listener(key, type === 'DELETED' ? undefined : object);
      }
    } finally {
      response.destroy();
    }
  };
  const follow = async () => {
    for (;;) {
      try {
        if (version === undefined) await list();
        await watch();
      } catch {
        version = undefined;
      }
      await sleep(clock, retries.next(), signal);
    }
  };
  await list();
  follow().catch(() => {}); // It ends only when the signal aborts.
}
