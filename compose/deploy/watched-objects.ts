/** A copy of some of the cluster's objects that watches keep current, across restarts of the server. */
import type { Call } from '../../client/cluster-client.js';
import { followInCommand, OUTAGE_MS_MAX } from '../../client/follow-in-command.js';
import { hasCode } from '../../client/server-error.js';
import { Pending, type Wait, waitFor } from '../../client/wait-for.js';
import { type KubeObject, keyOfObject } from '../../schemas/meta/object.js';
import type { Kind, ObjectList, StackApi } from './stack-api.js';

/** Each list of a federated namespace's pods is a request to every member. */
export const POLL_MS = 1_000;

export class WatchedObjects implements Disposable {
  readonly #byKind = new Map<string, Map<string, KubeObject>>();
  readonly #waiting = new Set<() => void>();
  readonly #closed = new AbortController();
  #failure: Error | undefined;

  constructor(
    private readonly api: StackApi,
    private readonly outageMsMax = OUTAGE_MS_MAX,
  ) {}

  /** Resolves once the objects are listed. `listed` is an earlier result of the same query. Call once for each kind. */
  async watch(kind: Kind, query: Call['query'] = {}, listed?: ObjectList): Promise<void> {
    const first = listed ?? (await this.api.list(kind, query));
    const objects = new Map<string, KubeObject>();
    this.#byKind.set(kind, objects);
    const follower = {
      listed: first,
      listener: (key: string, object?: KubeObject) => (object ? objects.set(key, object) : objects.delete(key)),
      onVersion: () => this.wake(),
      outageMsMax: this.outageMsMax,
    };
    const collection = this.api.collectionOf(kind, query);
    followInCommand(this.api.client.requests, collection, follower, this.#closed.signal)
      .catch((error: Error) => (hasCode(error, 405) ? this.#poll(kind, query) : Promise.reject(error)))
      .catch((error: Error) => {
        this.#failure ??= error;
        this.wake();
      });
  }

  /** A hub cannot watch the pods of its members. Rejects when closed, or after a long outage. */
  #poll(kind: Kind, query: Call['query']): Promise<void> {
    const wait: Wait = {
      deadlineMs: Infinity,
      intervalMs: POLL_MS,
      signal: this.#closed.signal,
      tolerates: (error) => !hasCode(error, 401, 403),
      toleranceMs: this.outageMsMax,
    };
    return waitFor<void>(wait, async () => {
      const { items } = await this.api.list(kind, query);
      this.#byKind.set(kind, new Map(items.map((item) => [keyOfObject(item), item])));
      this.wake();
      return new Pending();
    });
  }

  list<T extends KubeObject = KubeObject>(kind: Kind): T[] {
    return [...(this.#byKind.get(kind)?.values() ?? [])] as T[];
  }

  /** Returns the current state of an object, or undefined if it is gone or the watch has not reported it yet. */
  latest(object: KubeObject): KubeObject | undefined {
    const found = this.#byKind.get(object.kind)?.get(keyOfObject(object));
    return found?.metadata.uid === object.metadata.uid ? found : undefined;
  }

  /** Resolves at the next change or after `ms`. Rejects if a watch has failed for good. */
  async changed(ms: number): Promise<void> {
    if (!this.#failure) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(resolve, ms);
      this.#waiting.add(resolve);
      await promise;
      this.#waiting.delete(resolve);
      clearTimeout(timer);
    }
    if (this.#failure) throw this.#failure;
  }

  wake(): void {
    for (const resolve of this.#waiting) resolve();
  }

  /** Deletes watched objects and waits until they are gone. `deadlineMs` is a time of `performance.now()`. */
  async delete(objects: readonly KubeObject[], deadlineMs: number): Promise<void> {
    await Promise.all(objects.map((object) => this.api.delete(object)));
    for (;;) {
      const left = objects.find((object) => this.latest(object));
      if (!left) return;
      if (performance.now() > deadlineMs)
        throw new Error(
          `timed out while ${left.kind} ${left.metadata.name} was being deleted: check that its node is up, then repeat the command`,
        );
      await this.changed(250);
    }
  }

  [Symbol.dispose](): void {
    this.#failure ??= new Error('the watch is closed');
    this.#closed.abort();
    this.wake();
  }
}
