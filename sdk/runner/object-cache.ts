/** A watched copy of the objects of one source, like an informer. */
import { sleep } from '../../runtime/process/clock.js';
import { type Follower, followCollection } from '../../client/transport/follow-collection.js';
import { BackOff } from '../../schemas/back-off.js';
import { matchesSelector, selectorText } from '../../schemas/meta/label-selector.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { Source } from '../definitions/context.js';
import type { Kind } from '../definitions/kind.js';
import { isSameKind } from '../manifests/names.js';
import { collectionPath, hasCode } from './object-api.js';
import { PendingWrites } from './pending-writes.js';
import type { ExtensionPorts } from './ports.js';

/** Shorter than the idle timeouts of cloud load balancers, which drop a quiet connection without closing it. */
const WATCH_SECONDS = 120;
const RETRY_MS = { first: 200, max: 15_000 };

export type ChangeListener = (key: ObjectKey, before: KubeObject | undefined, after: KubeObject | undefined) => void;

/** Zero for a server whose resourceVersions cannot be compared, which turns off waiting for them. */
const numberOf = (resourceVersion: string): bigint => (/^\d+$/.test(resourceVersion) ? BigInt(resourceVersion) : 0n);

export function freeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null) for (const field of Object.values(value)) freeze(field);
  return Object.freeze(value);
}

/** An object as an extension's code sees it. managedFields would often double the memory. */
export function shareable(object: KubeObject): KubeObject {
  const { managedFields: _managedFields, ...metadata } = object.metadata;
  return freeze({ ...object, metadata });
}

export class ObjectCache {
  readonly objects = new Map<ObjectKey, KubeObject>();
  readonly #pending: PendingWrites;
  #following: AbortController | undefined;
  #isStopped = false;
  #version = 0n;
  #written = 0n;

  constructor(
    readonly source: Source,
    private readonly ports: ExtensionPorts,
    private readonly onChange: ChangeListener,
  ) {
    this.#pending = new PendingWrites(ports.clock, () => this.#relist());
  }

  /** Resolves when the cache is filled, however many attempts that takes. Rejects only if `signal` aborts. */
  async start(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => {
      this.#isStopped = true;
      this.#following?.abort(signal.reason);
    });
    await this.#follow();
  }

  /** Makes `caughtUp` wait for a write, if the object belongs in this cache. */
  expect(object: KubeObject): void {
    const { kind, namespace, selector } = this.source;
    const { metadata } = object;
    if (!isSameKind(kind, object) || (namespace && namespace !== metadata.namespace)) return;
    if (!matchesSelector(selector ?? {}, metadata.labels)) return;
    const version = numberOf(metadata.resourceVersion);
    if (version > this.#written) this.#written = version;
    this.#pending.add(() => this.#version >= version);
  }

  /** The response to a deletion may have no resourceVersion. */
  expectDeletion(kind: Kind, key: ObjectKey, uid: string): void {
    if (!isSameKind(this.source.kind, kind)) return;
    const written = this.#written; // The object's creation may still be on its way.
    this.#pending.add(() => {
      const metadata = this.objects.get(key)?.metadata;
      return this.#version >= written && (metadata?.uid !== uid || Boolean(metadata.deletionTimestamp));
    });
  }

  /** Resolves when the cache shows the expected writes. */
  caughtUp(): Promise<void> {
    return this.#pending.visible();
  }

  async #relist(): Promise<void> {
    if (this.#isStopped) return;
    this.ports.logger.info({}, `the watch of ${this.source.kind.plural} is behind; listing them again`);
    this.#written = 0n;
    await this.#follow();
  }

  async #follow(): Promise<void> {
    this.#following?.abort();
    const { signal } = (this.#following = new AbortController());
    const { api, clock, logger } = this.ports;
    const { kind, namespace, selector } = this.source;
    const query = selector ? `labelSelector=${encodeURIComponent(selectorText(selector))}&` : '';
    const path = `${collectionPath(kind, namespace)}?${query}`;
    const onError = (error: Error) => {
      if (!hasCode(error, 410)) logger.warn({ cause: error.message }, `failed to watch ${kind.plural}; retrying`);
    };
    const follower: Follower = {
      // An aborted watch may still deliver the events that it has buffered.
      listener: (key, object) => signal.aborted || this.#update(key, object),
      onVersion: (version) => signal.aborted || this.#advance(version),
      onError,
      watchSeconds: WATCH_SECONDS,
      known: [...this.objects.keys()],
    };
    for (const retries = new BackOff(RETRY_MS.first, RETRY_MS.max); ; await sleep(clock, retries.next(), signal)) {
      try {
        return await followCollection(api, clock, { ...kind, path }, follower, signal);
      } catch (error) {
        signal.throwIfAborted();
        onError(error as Error);
      }
    }
  }

  #advance(resourceVersion: string): void {
    this.#version = numberOf(resourceVersion);
    this.#pending.update();
  }

  #update(key: ObjectKey, object: KubeObject | undefined): void {
    const before = this.objects.get(key);
    if (before?.metadata.resourceVersion === object?.metadata.resourceVersion) return;
    const after = object && shareable(object);
    if (after) this.objects.set(key, after);
    else this.objects.delete(key);
    this.onChange(key, before, after);
  }
}
