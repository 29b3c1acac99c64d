/**
 * Corrects the EndpointSlices by what the node sees itself. Nothing updates them for a node that cannot reach the
 * control plane, and the control plane needs minutes to notice that a node in a site has died.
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
import type { NeighborReport, PodReport } from '../../schemas/sites/neighbors.js';
import { isInOwnSite, podRangesFeed } from '../../schemas/messages/pod-ranges-feed.js';

/** After a reconnection, the control plane needs time to take the pods' statuses and update the EndpointSlices. */
const CATCH_UP_MS = 30_000;
/** Batches the changes of pods that start together. */
const BATCH_MS = 20;

type LocalPod = Pick<PodWorker, 'uid' | 'pod' | 'sandbox' | 'stopped' | 'status' | 'isPaused' | 'standby'>;

export interface LocalEndpointsDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  /** Undefined on simulated nodes, which route nothing. */
  readonly feeds: Pick<FeedSubscriptions, 'subscribe'> | undefined;
  pods(): Iterable<LocalPod>;
}

interface NodeView {
  readonly node: string;
  readonly isLost: boolean;
  /** It was offline so recently that this node may have missed its return in the feed. */
  readonly hasReturned?: boolean;
  readonly report: Pick<NeighborReport, 'pods' | 'isDetached'> | undefined;
}

/** The pods of a node whose readiness overrides the feed, and whether the node has no others. */
type Correction = readonly [node: string, pods: readonly PodReport[] | 'lost', isComplete?: boolean];

export class LocalEndpoints {
  #isDetached = false;
  #ownPods: readonly PodReport[] | undefined;
  /** Undefined unless the node follows its neighbors. */
  #neighbors: readonly NodeView[] | undefined;
  #applied: readonly Correction[] = [];
  #batch: Timer | undefined;
  #catchUp: Timer | undefined;

  constructor(private readonly deps: LocalEndpointsDependencies) {}

  get isRouted(): boolean {
    return this.deps.feeds !== undefined;
  }

  /** The node is offline, or was until a moment ago. */
  get isDetached(): boolean {
    return this.#isDetached;
  }

  get ownPods(): readonly PodReport[] {
    return (this.#ownPods ??= Array.from(this.deps.pods(), reportOf));
  }

  setOffline(isOffline: boolean): void {
    const set = (): void => {
      this.#isDetached = isOffline;
      this.#update();
    };
    this.#catchUp?.cancel();
    if (isOffline && this.isRouted) set();
    else if (this.#isDetached) this.#catchUp = this.deps.clock.after(CATCH_UP_MS, set);
  }

  setNeighbors(neighbors: readonly NodeView[]): void {
    this.#neighbors = neighbors;
    this.#update();
  }

  /** Call when a pod's status may have changed. */
  podChanged(): void {
    this.#ownPods = undefined;
    if (this.#isDetached || this.#neighbors) this.#batch ??= this.deps.clock.after(BATCH_MS, () => this.#update());
  }

  stop(): void {
    this.#batch?.cancel();
    this.#catchUp?.cancel();
    this.#isDetached = false;
    this.#neighbors = undefined;
  }

  /** Between two online nodes the feed is the faster source. A spare may start before its node knows that it is offline. */
  #corrections(): Correction[] {
    const own: NodeView = {
      node: this.deps.nodeName,
      isLost: false,
      report: { pods: this.ownPods, isDetached: false },
    };
    return [own, ...(this.#neighbors ?? [])].flatMap(({ node, isLost, hasReturned, report }): Correction[] => {
      if (isLost) return [[node, 'lost']];
      if (report && (this.#isDetached || report.isDetached)) return [[node, report.pods, node !== own.node]];
      const known = report?.pods.filter(({ isSpare, state }) => isSpare || (hasReturned && state === 'ready'));
      return known?.length ? [[node, known]] : [];
    });
  }

  #update(): void {
    const { feeds } = this.deps;
    this.#batch?.cancel();
    this.#batch = undefined;
    const corrections = feeds ? this.#corrections() : [];
    if (!feeds || deepEqual(corrections, this.#applied)) return;
    this.#applied = corrections;
    const [services, slices] = [feeds.subscribe(serviceFeed), feeds.subscribe(endpointSliceFeed)];
    if (corrections.length === 0) return slices.adjust(undefined);
    const byNode = new Map(corrections.map((one) => [one[0], one]));
    const isPodAddress = (address: string): boolean =>
      isInOwnSite(feeds.subscribe(podRangesFeed).items.values(), address);
    slices.adjust((slice): EndpointSliceItem => {
      const isHeadless = services.items.get(slice.service)?.clusterIPs.length === 0;
      const ends = slice.ends.map((end) => corrected(end, byNode.get(end.node ?? ''), isHeadless, isPodAddress));
      return ends.every((end, i) => end === slice.ends[i]) ? slice : { ...slice, ends };
    });
  }
}

function reportOf(worker: LocalPod): PodReport {
  const { uid, pod, sandbox, stopped, standby } = worker;
  const { conditions, podIPs = [] } = worker.status();
  const isReady = !stopped && !standby?.isDraining && conditionOf(conditions, 'Ready')?.status === 'True';
  const isDown = worker.isPaused || (stopped && !pod.metadata.deletionTimestamp);
  return {
    uid,
    addresses: pod.spec.hostNetwork ? [] : sandbox?.ips.length ? sandbox.ips : podIPs.map(({ ip }) => ip),
    state: isReady ? 'ready' : isDown ? 'down' : 'unready',
    ...(standby && !stopped && { isSpare: true }),
  };
}

function corrected(
  end: EndpointItem,
  correction: Correction | undefined,
  isHeadless: boolean,
  isPodAddress: (address: string) => boolean,
): EndpointItem {
  if (!correction) return end;
  const [[, pods, isComplete], [address = '']] = [correction, end.addresses];
  // The peers of a StatefulSet's pod must still be able to resolve its name.
  if (pods === 'lost') return isHeadless && end.hostname ? end : { ...end, ready: false, serving: undefined };
  // A terminated pod's address may have been given to another pod.
  const own = pods.filter(({ addresses }) => addresses.includes(address));
  if (own.length === 0 && !(isComplete && isPodAddress(address))) return end;
  const isReady = own.some(({ state }) => state === 'ready');
  return withReadiness(end, isReady, isHeadless && !own.some(({ isSpare }) => isSpare));
}

/**
 * The feed does not say which Services set `publishNotReadyAddresses`. An endpoint shows it only while it is ready but
 * not serving. Headless Services often set it so that peers find each other before they are ready, so their endpoints
 * are never withdrawn.
 */
function withReadiness(end: EndpointItem, isReady: boolean, isHeadless: boolean): EndpointItem {
  const { ready, serving = ready, ...rest } = end;
  if (isReady === serving || (ready && (isHeadless || !serving))) return end;
  return { ...rest, ready: isReady && !end.terminating, ...(isReady && end.terminating && { serving: true }) };
}
