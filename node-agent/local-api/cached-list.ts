/** A list of objects that watch events keep current, and that can be sent as a list or as a watch's initial events. */
import { parseJson } from '../../schemas/encoding/parse-json.js';

/** The fields that the cache reads from objects and lists. */
export interface ApiDocument {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly metadata?: {
    readonly namespace?: string;
    readonly name?: string;
    readonly resourceVersion?: string;
    readonly continue?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly items?: readonly ApiDocument[];
}

export interface WatchEvent {
  readonly type?: string;
  readonly object?: ApiDocument;
}

export interface SavedList {
  readonly kind: string;
  readonly apiVersion: string;
  readonly items: readonly (readonly [string, string])[];
}

export const INITIAL_EVENTS_END = 'k8s.io/initial-events-end';

/** Returns undefined for anything but a JSON object. Keeps the digits of long numbers. */
export function parseDocument(bytes: Uint8Array): (ApiDocument & WatchEvent) | undefined {
  try {
    const { value } = parseJson(bytes);
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}

export class CachedList {
  /** The list's kind, such as `PodList`. */
  kind = '';
  apiVersion = '';
  bytes = 0;
  /** JSON by `NAMESPACE/NAME`. */
  readonly #items = new Map<string, string>();

  static restore({ kind, apiVersion, items }: SavedList): CachedList {
    const list = Object.assign(new CachedList(), { kind, apiVersion });
    for (const [key, json] of items) list.#set(key, json);
    return list;
  }

  save(): SavedList {
    return { kind: this.kind, apiVersion: this.apiVersion, items: [...this.#items] };
  }

  addPage({ kind = '', apiVersion = '', items = [] }: ApiDocument): void {
    Object.assign(this, { kind, apiVersion });
    // Extension API servers omit the type of a list's items, but a watch event needs it.
    for (const item of items) this.apply({ type: 'ADDED', object: { ...this.#itemType, ...item } });
  }

  apply({ type, object = {} }: WatchEvent): void {
    const { namespace = '', name = '' } = object.metadata ?? {};
    if (type === 'DELETED') this.#set(`${namespace}/${name}`, undefined);
    else if (type === 'ADDED' || type === 'MODIFIED') this.#set(`${namespace}/${name}`, JSON.stringify(object));
  }

  hasSameItems(other: CachedList): boolean {
    return this.bytes === other.bytes && [...this.#items].every(([key, json]) => other.#items.get(key) === json);
  }

  /** Returns pieces, so that slow readers share the items instead of holding copies. */
  toList(resourceVersion: string): readonly string[] {
    const head = JSON.stringify({ kind: this.kind, apiVersion: this.apiVersion, metadata: { resourceVersion } });
    const items = this.#sorted().flatMap((json, i) => (i === 0 ? [json] : [',', json]));
    return [`${head.slice(0, -1)},"items":[`, ...items, ']}\n'];
  }

  /** With `endVersion`, a bookmark marks the end of the events. */
  toEvents(endVersion: string | undefined): readonly string[] {
    const events = this.#sorted().flatMap((json) => ['{"type":"ADDED","object":', json, '}\n']);
    if (endVersion === undefined) return events;
    const metadata = { resourceVersion: endVersion, annotations: { [INITIAL_EVENTS_END]: 'true' } };
    return [...events, `${JSON.stringify({ type: 'BOOKMARK', object: { ...this.#itemType, metadata } })}\n`];
  }

  get #itemType(): ApiDocument {
    return { kind: this.kind.replace(/List$/, ''), apiVersion: this.apiVersion };
  }

  #sorted(): readonly string[] {
    return [...this.#items].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, json]) => json);
  }

  #set(key: string, json: string | undefined): void {
    this.bytes += Buffer.byteLength(json ?? '') - Buffer.byteLength(this.#items.get(key) ?? '');
    if (json === undefined) this.#items.delete(key);
    else this.#items.set(key, json);
  }
}
