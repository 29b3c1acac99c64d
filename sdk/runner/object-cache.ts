/** A watched copy of the objects of one source, like an informer. */
import { sleep } from '../../runtime/process/clock.js';
import { followCollection } from '../../runtime/remote-api/follow-collection.js';
import { BackOff } from '../../schemas/back-off.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { matchesSelector, selectorText } from '../../schemas/meta/label-selector.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { Source } from '../definitions/context.js';
import { isSameKind } from '../manifests/names.js';
import { collectionPath, hasCode } from './object-api.js';
import type { ExtensionPorts } from './ports.js';

/** Shorter than the idle timeouts of cloud load balancers, which drop a quiet connection without closing it. */
const WATCH_SECONDS = 120;
const RETRY_MS = { first: 200, max: 15_000 };
const CATCH_UP_MS = 30_000;

export type ChangeListener = (key: ObjectKey, before: KubeObject | undefined, after: KubeObject | undefined) => void;

/** Zero for a server whose resourceVersions cannot be compared, which turns off waiting for them. */
const numberOf = (resourceVersion: string): bigint => (/^\d+$/.test(resourceVersion) ? BigInt(resourceVersion) : 0n);

function freeze<T>(value: T): T {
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
  readonly #waiting = new Set<() => void>();
  #version = 0n;
  #written = 0n;

  constructor(
    readonly source: Source,
    private readonly ports: ExtensionPorts,
    private readonly onChange: ChangeListener,
  ) {}

  /** Resolves when the cache is filled, however many attempts that takes. Rejects only if `signal` aborts. */
  async start(signal: AbortSignal): Promise<void> {
    const { api, clock, logger } = this.ports;
    const { kind, namespace, selector } = this.source;
    const query = selector ? `labelSelector=${encodeURIComponent(selectorText(selector))}&` : '';
    const path = `${collectionPath(kind, namespace)}?${query}`;
    const onError = (error: Error) => {
      if (!hasCode(error, 410)) logger.warn({ cause: error.message }, `failed to watch ${kind.plural}; retrying`);
    };
    const follower = { listener: this.#update, onVersion: this.#advance, onError, watchSeconds: WATCH_SECONDS };
    for (const retries = new BackOff(RETRY_MS.first, RETRY_MS.max); ; await sleep(clock, retries.next(), signal)) {
      try {
        return await followCollection(api, clock, { ...kind, path }, follower, signal);
      } catch (error) {
        signal.throwIfAborted();
        onError(error as Error);
      }
    }
  }

  /** Makes `caughtUp` wait for a write, if the object belongs in this cache. */
  expect(object: KubeObject): void {
    const { kind, namespace, selector } = this.source;
    const { metadata } = object;
    if (!isSameKind(kind, object) || (namespace && namespace !== metadata.namespace)) return;
    const version = numberOf(metadata.resourceVersion);
    if (version > this.#written && matchesSelector(selector ?? {}, metadata.labels)) this.#written = version;
  }

  /** Resolves when the cache contains the expected writes. Acting on it earlier would repeat them. */
  async caughtUp(): Promise<void> {
    const wanted = this.#written;
    if (this.#version >= wanted) return;
    await new Promise<void>((resolve, reject) => {
      const timer = this.ports.clock.after(CATCH_UP_MS, () => {
        this.#waiting.delete(check);
        // The version may never come, if the cluster was restored from a backup.
        if (this.#written === wanted) this.#written = 0n;
        reject(new ServiceUnavailableError(`the cache of ${this.source.kind.plural} lacks the operator's own writes`));
      });
      const check = () => {
        if (this.#version < wanted) return;
        this.#waiting.delete(check);
        timer.cancel();
        resolve();
      };
      this.#waiting.add(check);
    });
  }

  readonly #advance = (resourceVersion: string): void => {
    this.#version = numberOf(resourceVersion);
    for (const check of this.#waiting) check();
  };

  readonly #update = (key: ObjectKey, object: KubeObject | undefined): void => {
    const before = this.objects.get(key);
    if (before?.metadata.resourceVersion === object?.metadata.resourceVersion) return;
    const after = object && shareable(object);
    if (after) this.objects.set(key, after);
    else this.objects.delete(key);
    this.onChange(key, before, after);
  };
}
