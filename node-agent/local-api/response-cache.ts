/** Keeps the responses that each service account has received, within fixed limits, in memory and on disk. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { OfflineCache } from '../offline/cache-directory.js';
import { isAtMost } from './api-read.js';
import { CachedList, type SavedList, type WatchEvent } from './cached-list.js';

/** Fits the largest object, and a list of about a thousand pods. */
export const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;
/** The whole cache is held in memory. */
const TOTAL_BYTES_MAX = 16 * 1024 * 1024;
/** What a small response counts as. It limits the cache to 1,024 files. */
const RESPONSE_BYTES_MIN = 16 * 1024;
/** The shortest time between two writes of one response. A leader-election Lease changes every two seconds. */
const REWRITE_MS = 5 * 60_000;
const PREFIX = 'response/';

export interface CacheKey {
  /** `NAMESPACE/NAME` of the service account. */
  readonly account: string;
  readonly path: string;
  readonly variant: string;
}

export interface CachedResponse {
  readonly contentType: string;
  readonly body: Buffer | CachedList;
  /** The resourceVersion, or '' if there is none. */
  version: string;
  /** When the response was last known to be current. */
  readAtMs: number;
}

interface Entry {
  readonly key: CacheKey;
  readonly response: CachedResponse;
  /** The monotonic time of the last write. */
  savedMs: number;
  /** What the file lacks. */
  unsaved: 'nothing' | 'age' | 'content';
}

type Saved = Omit<CachedResponse, 'body'> & { readonly key: CacheKey; readonly body: string | SavedList };

export interface ResponseCacheDependencies {
  readonly clock: Clock;
  readonly files: OfflineCache;
  /** Whether a local pod uses the service account. */
  isInUse(account: string): boolean;
}

const idOf = ({ account, path, variant }: CacheKey): string => `${PREFIX}${account} ${path} ${variant}`;
const bytesOf = ({ body }: CachedResponse): number => (body instanceof CachedList ? body.bytes : body.length);

function hasSameBody({ body }: CachedResponse, { body: other }: CachedResponse): boolean {
  if (body instanceof CachedList) return other instanceof CachedList && body.hasSameItems(other);
  return !(other instanceof CachedList) && body.equals(other);
}

export class ResponseCache {
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, Entry>();
  #timer: Timer | undefined;

  constructor(private readonly deps: ResponseCacheDependencies) {
    for (const [id, value] of deps.files.saved) {
      if (!id.startsWith(PREFIX)) continue;
      const { key, body, ...rest } = value as Saved;
      const response = { ...rest, body: typeof body === 'string' ? Buffer.from(body) : CachedList.restore(body) };
      this.#entries.set(id, { key, response, savedMs: Number.NEGATIVE_INFINITY, unsaved: 'nothing' });
      deps.files.saved.delete(id);
    }
  }

  get(key: CacheKey): CachedResponse | undefined {
    return this.#entries.get(idOf(key))?.response;
  }

  /** Ignores a response that a newer one has overtaken. */
  put(key: CacheKey, content: Omit<CachedResponse, 'readAtMs'>): void {
    if (!this.deps.isInUse(key.account)) return;
    const response = { ...content, readAtMs: this.deps.clock.now() };
    const known = this.#entries.get(idOf(key));
    const knownVersion = known?.response.version ?? '';
    if (knownVersion !== response.version && isAtMost(response.version, knownVersion)) return;
    const { savedMs = Number.NEGATIVE_INFINITY, unsaved = 'nothing' } = known ?? {};
    this.#store({ key, response, savedMs, unsaved }, !known || !hasSameBody(response, known.response));
  }

  /** Applies the event that follows the version `after` in a watch, unless the list has it or lacks earlier ones. */
  apply(key: CacheKey, after: string, event: WatchEvent): void {
    const entry = this.#entries.get(idOf(key));
    const version = event.object?.metadata?.resourceVersion ?? '';
    if (!(entry?.response.body instanceof CachedList)) return;
    const { response } = entry;
    if (!isAtMost(after, response.version) || !isAtMost(response.version, version)) return;
    const isChanged = event.type !== 'BOOKMARK' && version !== response.version;
    if (isChanged) entry.response.body.apply(event);
    [response.version, response.readAtMs] = [version, this.deps.clock.now()];
    this.#store(entry, isChanged);
  }

  remove(key: CacheKey): void {
    if (this.#entries.delete(idOf(key))) this.deps.files.remove(idOf(key));
  }

  removeWhere(matches: (key: CacheKey) => boolean): void {
    for (const { key } of this.#entries.values()) if (matches(key)) this.remove(key);
  }

  /** Schedules the writes that were put off. Call when the connection is lost, and before the agent stops. */
  save(): void {
    for (const entry of this.#entries.values())
      if (entry.unsaved === 'content' || (entry.unsaved === 'age' && this.#mayRewrite(entry))) this.#write(entry);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #store(entry: Entry, isChanged: boolean): void {
    if (bytesOf(entry.response) > RESPONSE_BYTES_MAX) return this.remove(entry.key);
    const id = idOf(entry.key);
    this.#entries.delete(id);
    this.#entries.set(id, entry);
    if (entry.unsaved !== 'content') entry.unsaved = isChanged ? 'content' : 'age';
    if (!isChanged) return;
    this.#evict();
    this.#writeDue();
  }

  #mayRewrite({ savedMs }: Entry): boolean {
    return this.deps.clock.monotonic() - savedMs >= REWRITE_MS;
  }

  #writeDue(): void {
    const { clock } = this.deps;
    let firstSavedMs = Number.POSITIVE_INFINITY;
    for (const entry of this.#entries.values()) {
      if (entry.unsaved !== 'content') continue;
      if (this.#mayRewrite(entry)) this.#write(entry);
      else firstSavedMs = Math.min(firstSavedMs, entry.savedMs);
    }
    this.#timer?.cancel();
    if (Number.isFinite(firstSavedMs))
      this.#timer = clock.after(firstSavedMs + REWRITE_MS - clock.monotonic(), () => this.#writeDue());
  }

  #write(entry: Entry): void {
    const { key, response } = entry;
    const { body } = response;
    [entry.savedMs, entry.unsaved] = [this.deps.clock.monotonic(), 'nothing'];
    const toSaved = (): Saved => ({
      ...response,
      key,
      body: body instanceof CachedList ? body.save() : body.toString(),
    });
    this.deps.files.write(idOf(key), toSaved);
  }

  /** Evicts from the largest service account of the largest namespace, so that neither can displace the others. */
  #evict(): void {
    while (spaceOf([...this.#entries.values()]) > TOTAL_BYTES_MAX) {
      const ofNamespace = largestGroup(this.#entries.values(), ({ key }) => key.account.split('/')[0]);
      this.remove(largestGroup(ofNamespace, ({ key }) => key.account)[0]!.key);
    }
  }
}

const spaceOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { response }) => sum + Math.max(bytesOf(response), RESPONSE_BYTES_MIN), 0);

function largestGroup(entries: Iterable<Entry>, groupOf: (entry: Entry) => unknown): readonly Entry[] {
  const groups = Array.from(Map.groupBy(entries, groupOf).values(), (group) => ({ group, bytes: spaceOf(group) }));
  return groups.sort((a, b) => b.bytes - a.bytes)[0]!.group;
}
