/** Tracks the ready pods of a label selector with a watch, for round-robin selection. */
import { collectionOf } from '../../../client/resource-types.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { followCollection } from '../../../client/transport/follow-collection.js';
import { SystemClock } from '../../../runtime/process/clock.js';

export interface ReadyPod {
  readonly name: string;
  readonly ip: string;
  readonly node: string;
}

const retryMaxMs = 1_000;

export class ReadyPods {
  readonly #ready = new Map<string, ReadyPod>();
  #rotation = 0;

  constructor(
    private readonly session: Session,
    private readonly labelSelector: string,
  ) {}

  get count(): number {
    return this.#ready.size;
  }

  /** Returns all ready pods, rotated by one more position at each call. */
  roundRobin(): ReadyPod[] {
    const all = [...this.#ready.values()];
    const start = this.#rotation++ % Math.max(all.length, 1);
    return [...all.slice(start), ...all.slice(0, start)];
  }

  /** Watches until `signal` is aborted, across any outage. */
  follow(signal: AbortSignal): Promise<void> {
    const { client, types, namespace } = this.session;
    const pods = collectionOf(types.named('pods'), namespace, { labelSelector: this.labelSelector });
    const listener = (key: string, pod?: ApiObject) => (pod ? this.#update(key, pod) : this.#ready.delete(key));
    // A watch from version 0 begins with the existing pods, so there is no first list that could fail.
    const follower = { listener, retryMaxMs, listed: { items: [], resourceVersion: '0' } };
    return followCollection(client.requests, new SystemClock(), pods, follower, signal);
  }

  #update(key: string, { metadata, spec, status }: ApiObject): void {
    const conditions = (status?.conditions ?? []) as { type: string; status: string }[];
    const isReady =
      !metadata.deletionTimestamp &&
      status?.podIP &&
      conditions.some(({ type, status: state }) => type === 'Ready' && state === 'True');
    if (isReady) this.#ready.set(key, { name: metadata.name, ip: status.podIP, node: spec.nodeName });
    else this.#ready.delete(key);
  }
}
