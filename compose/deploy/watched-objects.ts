/** A copy of some of the cluster's objects that watches keep current, across restarts of the server. */
import type { IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { Call } from '../../client/cluster-client.js';
import { jsonLines, type WatchEvent } from '../../client/json-lines.js';
import { BackOff } from '../../schemas/back-off.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { hasCode, type Kind, type ObjectList, type StackApi } from './stack-api.js';

/** How long the server may be unreachable. A restart or a failover takes less. */
const OUTAGE_MS_MAX = 60_000;

export class WatchedObjects implements Disposable {
  readonly #byKind = new Map<string, Map<string, KubeObject>>();
  readonly #streams = new Set<IncomingMessage>();
  readonly #waiting = new Set<() => void>();
  readonly #closed = new AbortController();
  #failure: Error | undefined;

  constructor(private readonly api: StackApi) {}

  /** Resolves once the objects are listed. `listed` is an earlier result of the same query. Call once for each kind. */
  async watch(kind: Kind, query: Call['query'] = {}, listed?: ObjectList): Promise<void> {
    const version = this.#replace(kind, listed ?? (await this.api.list(kind, query)));
    this.#follow(kind, query, version).catch((error: Error) => {
      this.#failure ??= error;
      this.wake();
    });
  }

  list<T extends KubeObject = KubeObject>(kind: Kind): T[] {
    return [...(this.#byKind.get(kind)?.values() ?? [])] as T[];
  }

  /** Returns the current state of an object, or undefined if it is gone or the watch has not reported it yet. */
  latest({ kind, metadata }: KubeObject): KubeObject | undefined {
    return this.#byKind.get(kind)?.get(metadata.uid);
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
    for (const stream of this.#streams) stream.destroy();
    this.wake();
  }

  #replace(kind: Kind, { items, metadata }: ObjectList): string | undefined {
    this.#byKind.set(kind, new Map(items.map((item) => [item.metadata.uid, item])));
    this.wake();
    return metadata.resourceVersion;
  }

  async #follow(kind: Kind, query: Call['query'], firstVersion: string | undefined): Promise<void> {
    const { signal } = this.#closed;
    const backOff = new BackOff(100, 2_000);
    let version = firstVersion;
    for (let connectedAtMs = performance.now(); !signal.aborted; version = undefined) {
      try {
        version ??= this.#replace(kind, await this.api.list(kind, query));
        const call = { query: { ...query, watch: 'true', resourceVersion: version } };
        await this.#read(kind, await this.api.client.open('GET', this.api.pathOf(kind), call));
        connectedAtMs = performance.now();
      } catch (error) {
        if (hasCode(error, 401, 403) || performance.now() - connectedAtMs > OUTAGE_MS_MAX) throw error;
      }
      await pause(backOff.next(), undefined, { signal });
    }
  }

  /** Resolves when the stream ends for any reason. */
  async #read(kind: Kind, stream: IncomingMessage): Promise<void> {
    const objects = this.#byKind.get(kind)!;
    this.#streams.add(stream);
    try {
      if (this.#closed.signal.aborted) return;
      for await (const { type, object } of jsonLines<WatchEvent<KubeObject>>(stream)) {
        if (type === 'ERROR') return;
        if (type === 'DELETED') objects.delete(object.metadata.uid);
        else objects.set(object.metadata.uid, object);
        this.wake();
      }
    } catch {
      // The connection was lost. The caller lists again.
    } finally {
      this.#streams.delete(stream);
      stream.destroy();
    }
  }
}
