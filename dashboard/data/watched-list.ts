/** Lists a collection and keeps the result current: with a watch if possible, and otherwise by listing again. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { request, withQuery } from '../api/request.js';
import { subscribe } from '../api/subscribe.js';
import { isTemporary, type Publisher, toApiError } from './live.js';

export interface ObjectList<T> {
  /** Sorted by namespace and name, without managedFields. */
  readonly items: readonly T[];
  /** Whether more objects match than the limit allows. Such a list is only refreshed every few seconds. */
  readonly isTruncated: boolean;
}

export interface ListRequest {
  readonly path: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  readonly limit: number;
  readonly metadataOnly?: boolean;
  /** Parses a watch event. */
  readonly parse?: (line: string) => unknown;
  /** Replaces the list request, for a user who may only get the one object. */
  readonly load?: () => Promise<ListResponse>;
}

export interface ListResponse {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: { readonly resourceVersion?: string; readonly continue?: string };
  readonly items: readonly KubeObject[];
}

interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: KubeObject;
}

const RELIST_MS = 5_000;
/** Changes are collected for this long, so that a burst causes one render. */
const BATCH_MS = 100;

export const metadataType = (kind: string): string => `application/json;as=${kind};g=meta.k8s.io;v=v1`;

export class WatchedList {
  readonly #objects = new Map<string, KubeObject>();
  #unsubscribe: (() => void) | undefined;
  #relistTimer: number | undefined;
  #batchTimer: number | undefined;
  /** No watch has been accepted since the last list. */
  #hasFailed = false;

  constructor(
    private readonly list: ListRequest,
    private readonly publisher: Omit<Publisher<ObjectList<KubeObject>>, 'current'>,
  ) {
    publisher.signal.addEventListener('abort', () => this.#stop());
  }

  /** Never rejects. */
  async start(): Promise<void> {
    const { path, labelSelector, fieldSelector, limit, metadataOnly, load } = this.list;
    const { signal, fail } = this.publisher;
    const accept = metadataOnly ? metadataType('PartialObjectMetadataList') : undefined;
    try {
      const { apiVersion, kind, metadata, items } = await (load?.() ??
        request<ListResponse>(withQuery(path, { labelSelector, fieldSelector, limit }), { accept, signal }));
      if (signal.aborted) return;
      this.#objects.clear();
      // The items of a built-in list have no apiVersion and kind.
      const typeMeta = { apiVersion, kind: kind?.replace(/List$/, '') };
      for (const item of items) this.#put({ ...typeMeta, ...item });
      this.#publish(Boolean(metadata.continue));
      if (metadata.continue) this.#relist(RELIST_MS);
      else this.#watch(metadata.resourceVersion);
    } catch (error) {
      fail(error);
      if (isTemporary(toApiError(error))) this.#relist(RELIST_MS / 5);
    }
  }

  #watch(start: string | undefined): void {
    const { path, labelSelector, fieldSelector, limit, metadataOnly, parse } = this.list;
    let resourceVersion = start;
    let wasOpen = false;
    this.#unsubscribe = subscribe<WatchEvent>({
      parse,
      path: () =>
        withQuery(path, { watch: true, allowWatchBookmarks: true, labelSelector, fieldSelector, resourceVersion }),
      accept: metadataOnly ? metadataType('PartialObjectMetadata') : undefined,
      // If the permission to list is gone too, the next list reports it.
      onError: () => this.#relist(this.#hasFailed ? RELIST_MS : 0),
      onOpen: () => {
        // A watch without a version does not report what was deleted while it was closed.
        if (wasOpen && !start) return this.#relist(0);
        wasOpen = true;
        this.#hasFailed = false;
      },
      onData: (events) => {
        for (const { type, object } of events) {
          if (type === 'ERROR') return this.#relist(RELIST_MS / 5);
          if (start) resourceVersion = object.metadata.resourceVersion;
          if (type === 'DELETED') this.#objects.delete(keyOf(object));
          else if (type !== 'BOOKMARK') this.#put(object);
        }
        if (this.#objects.size > limit) return this.#relist(0);
        if (events.some(({ type }) => type !== 'BOOKMARK'))
          this.#batchTimer ??= window.setTimeout(() => this.#publish(false), BATCH_MS);
      },
    });
  }

  #put(object: KubeObject): void {
    const { managedFields: _, ...metadata } = object.metadata as KubeObject['metadata'] & { managedFields?: unknown };
    this.#objects.set(keyOf(object), { ...object, metadata });
  }

  #publish(isTruncated: boolean): void {
    this.#batchTimer = undefined;
    const items = [...this.#objects.keys()].sort().map((key) => this.#objects.get(key)!);
    this.publisher.publish({ items, isTruncated });
  }

  #relist(delayMs: number): void {
    this.#stop();
    this.#hasFailed = true;
    if (!this.publisher.signal.aborted) this.#relistTimer = window.setTimeout(() => void this.start(), delayMs);
  }

  #stop(): void {
    this.#unsubscribe?.();
    clearTimeout(this.#relistTimer);
    clearTimeout(this.#batchTimer);
    this.#batchTimer = undefined;
  }
}

const keyOf = ({ metadata }: KubeObject): string => `${metadata.namespace ?? ''}/${metadata.name}`;
