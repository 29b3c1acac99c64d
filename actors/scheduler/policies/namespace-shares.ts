/**
 * The dominant share of each namespace: the largest fraction of any resource of the cluster that its pods request or its
 * claims hold. Pods count from their award or nomination on, so a decision never waits for a view.
 */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { FairShareSettings } from '../../../schemas/scheduling/queue-policy.js';
import type { ClusterState } from '../topology/cluster-state.js';
import type { LocatedPod } from '../topology/pod-locations.js';
import { DeviceCounts } from './device-counts.js';

/** A pod that names its node can request any amount. A larger one would round the other pods' amounts out of a sum. */
const AMOUNT_MAX = 2 ** 45;

export interface DominantShare {
  readonly dominantResource?: string;
  readonly dominantShare: number;
}

const NO_SHARE: DominantShare = { dominantShare: 0 };

/** A pod slot is a resource too, so that pods without requests are not free. */
export const amountsOf = (
  { cpuMillis, memoryBytes, others }: Pick<PodRequest, 'cpuMillis' | 'memoryBytes' | 'others'>,
  pods = 1,
): [resource: string, amount: number][] => [
  ['cpu', cpuMillis],
  ['memory', memoryBytes],
  ...Object.entries(others),
  ['pods', pods],
];

export class NamespaceShares {
  readonly #unsubscribe: () => void;
  readonly #ignored: ReadonlySet<string>;
  readonly #weights: ReadonlyMap<string, number>;
  readonly #requested = new Map<string, Map<string, number>>();
  readonly #shares = new Map<string, DominantShare>();
  readonly #allocatable = new Map<string, number>();
  #nodesVersion = -1;
  #devices: DeviceCounts | undefined;
  #isStopped = false;

  constructor(
    private readonly cluster: Pick<ClusterState, 'locations' | 'devices'>,
    settings: FairShareSettings,
  ) {
    this.#weights = new Map(Object.entries(settings.weights ?? {}));
    this.#ignored = new Set(settings.ignoredResources);
    this.#unsubscribe = cluster.locations.watch((pod, by) => this.#count(pod, by));
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe();
    this.#devices?.stop();
  }

  #count({ identity: { namespace }, request }: LocatedPod, by: 1 | -1): void {
    const requested = this.#requested.get(namespace) ?? new Map<string, number>();
    for (const [resource, amount] of amountsOf(request))
      requested.set(resource, (requested.get(resource) ?? 0) + by * Math.min(amount, AMOUNT_MAX));
    if (requested.get('pods') === 0) this.#requested.delete(namespace);
    else this.#requested.set(namespace, requested);
    this.#shares.delete(namespace);
  }

  /** Starts to count devices once the auctioneer has loaded them. */
  #followDevices(): void {
    const views = this.cluster.devices?.scheduler?.state.views;
    if (!views || this.#devices || this.#isStopped) return;
    this.#devices = new DeviceCounts(views, (namespace) =>
      namespace === undefined ? this.#shares.clear() : this.#shares.delete(namespace),
    );
  }

  #countNodes(): void {
    const { nodes, nodesVersion } = this.cluster.locations;
    if (this.#nodesVersion === nodesVersion) return;
    this.#nodesVersion = nodesVersion;
    this.#shares.clear();
    this.#allocatable.clear();
    for (const node of nodes.values())
      for (const [resource, amount] of amountsOf(node, node.pods))
        this.#allocatable.set(resource, (this.#allocatable.get(resource) ?? 0) + amount);
  }

  #dominantOf(amounts: Iterable<[string, number]>): DominantShare {
    let dominant = NO_SHARE;
    for (const [resource, amount] of amounts) {
      if (this.#ignored.has(resource)) continue;
      const allocatable = this.#allocatable.get(resource) ?? this.#devices?.published.get(resource);
      if (allocatable && amount / allocatable > dominant.dominantShare)
        dominant = { dominantResource: resource, dominantShare: amount / allocatable };
    }
    return dominant;
  }

  /** The namespaces that have placed pods. */
  get namespaces(): Iterable<string> {
    return this.#requested.keys();
  }

  of(namespace: string): DominantShare {
    this.#countNodes();
    this.#followDevices();
    let share = this.#shares.get(namespace);
    if (share) return share;
    const amounts = [...(this.#requested.get(namespace) ?? []), ...(this.#devices?.allocated.get(namespace) ?? [])];
    if (amounts.length === 0) return NO_SHARE;
    this.#shares.set(namespace, (share = this.#dominantOf(amounts)));
    return share;
  }

  ofPod(request: PodRequest): number {
    this.#countNodes();
    return this.#dominantOf(amountsOf(request)).dominantShare;
  }

  weightOf(namespace: string): number {
    return this.#weights.get(namespace) ?? 1;
  }

  /** The namespace with the lowest value goes first. */
  weighted(namespace: string): number {
    return this.of(namespace).dominantShare / this.weightOf(namespace);
  }
}
