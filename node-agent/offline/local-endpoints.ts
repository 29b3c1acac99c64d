/**
 * While the control plane is unreachable, nothing updates the EndpointSlices. The readiness of this node's own
 * endpoints then comes from its pods and their probes. Endpoints on other nodes keep their last known state.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import {
  type EndpointItem,
  endpointSliceFeed,
  type EndpointSliceItem,
  serviceFeed,
} from '../../schemas/messages/service-feeds.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { PodWorker } from '../pod/pod-worker.js';

/** After a reconnection, the control plane needs time to take the pods' statuses and update the EndpointSlices. */
const CATCH_UP_MS = 30_000;
/** Batches the changes of pods that start together. */
const BATCH_MS = 20;

type LocalPod = Pick<PodWorker, 'pod' | 'sandbox' | 'stopped' | 'status'>;

export interface LocalEndpointsDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly feeds: Pick<FeedSubscriptions, 'subscribe'>;
  pods(): Iterable<LocalPod>;
}

export class LocalEndpoints {
  /** Readiness by pod address. Undefined while the feed is used as it is. */
  #readiness: ReadonlyMap<string, boolean> | undefined;
  #batch: Timer | undefined;
  #catchUp: Timer | undefined;

  constructor(private readonly deps: LocalEndpointsDependencies) {}

  setOffline(isOffline: boolean): void {
    const { clock, feeds } = this.deps;
    this.#catchUp?.cancel();
    if (isOffline) return this.#update();
    if (!this.#readiness) return;
    this.#catchUp = clock.after(CATCH_UP_MS, () => {
      this.stop();
      feeds.subscribe(endpointSliceFeed).adjust(undefined);
    });
  }

  /** Call when a pod's status may have changed. */
  podChanged(): void {
    if (this.#readiness) this.#batch ??= this.deps.clock.after(BATCH_MS, () => this.#update());
  }

  stop(): void {
    this.#batch?.cancel();
    this.#catchUp?.cancel();
    this.#batch = this.#readiness = undefined;
  }

  #update(): void {
    const { feeds, nodeName } = this.deps;
    this.#batch?.cancel();
    this.#batch = undefined;
    const readiness = readinessByAddress(this.deps.pods());
    if (this.#readiness && deepEqual([...readiness], [...this.#readiness])) return;
    this.#readiness = readiness;
    const services = feeds.subscribe(serviceFeed);
    feeds.subscribe(endpointSliceFeed).adjust((slice): EndpointSliceItem => {
      const isHeadless = services.items.get(slice.service)?.clusterIPs.length === 0;
      const ends = slice.ends.map((end) =>
        end.node === nodeName ? withReadiness(end, readiness.get(end.addresses[0] ?? ''), isHeadless) : end,
      );
      return ends.every((end, i) => end === slice.ends[i]) ? slice : { ...slice, ends };
    });
  }
}

/** Leaves out host-network pods, whose address does not identify them. */
function readinessByAddress(pods: Iterable<LocalPod>): ReadonlyMap<string, boolean> {
  const readiness = new Map<string, boolean>();
  for (const worker of pods) {
    if (worker.pod.spec.hostNetwork) continue;
    const isReady = !worker.stopped && conditionOf(worker.status().conditions, 'Ready')?.status === 'True';
    // A terminated pod's address may have been given to another pod.
    for (const address of worker.sandbox?.ips ?? []) readiness.set(address, isReady || readiness.get(address) === true);
  }
  return readiness;
}

/**
 * The feed does not say which Services set `publishNotReadyAddresses`. An endpoint shows it only while it is ready but
 * not serving. Headless Services often set it so that peers find each other before they are ready, so their endpoints
 * are never withdrawn.
 */
function withReadiness(end: EndpointItem, isReady: boolean | undefined, isHeadless: boolean): EndpointItem {
  const { ready, serving = ready, ...rest } = end;
  if (isReady === undefined || isReady === serving || (ready && (isHeadless || !serving))) return end;
  return { ...rest, ready: isReady && !end.terminating, ...(isReady && end.terminating && { serving: true }) };
}
