/**
 * The dominant share of each namespace: the largest fraction that its pods request of any resource of the cluster. Pods
 * count from their award or nomination on, so a decision never waits for a view.
 */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { FairShareSettings } from '../../../schemas/scheduling/queue-policy.js';
import type { LocatedPod, PodLocations } from '../topology/pod-locations.js';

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
  readonly stop: () => void;
  readonly #weights: ReadonlyMap<string, number>;
  readonly #requested = new Map<string, Map<string, number>>();
  readonly #shares = new Map<string, DominantShare>();
  readonly #allocatable = new Map<string, number>();
  #nodesVersion = -1;

  constructor(
    private readonly locations: PodLocations,
    private readonly settings: FairShareSettings,
  ) {
    this.#weights = new Map(Object.entries(settings.weights ?? {}));
    this.stop = locations.watch((pod, by) => this.#count(pod, by));
  }

  #count({ identity: { namespace }, request }: LocatedPod, by: 1 | -1): void {
    const requested = this.#requested.get(namespace) ?? new Map<string, number>();
    for (const [resource, amount] of amountsOf(request))
      requested.set(resource, (requested.get(resource) ?? 0) + by * Math.min(amount, AMOUNT_MAX));
    if (requested.get('pods') === 0) this.#requested.delete(namespace);
    else this.#requested.set(namespace, requested);
    this.#shares.delete(namespace);
  }

  #countNodes(): void {
    if (this.#nodesVersion === this.locations.nodesVersion) return;
    this.#nodesVersion = this.locations.nodesVersion;
    this.#shares.clear();
    this.#allocatable.clear();
    for (const node of this.locations.nodes.values())
      for (const [resource, amount] of amountsOf(node, node.pods))
        this.#allocatable.set(resource, (this.#allocatable.get(resource) ?? 0) + amount);
    for (const resource of this.settings.ignoredResources ?? []) this.#allocatable.delete(resource);
  }

  #dominantOf(amounts: Iterable<[string, number]>): DominantShare {
    let dominant = NO_SHARE;
    for (const [resource, amount] of amounts) {
      const allocatable = this.#allocatable.get(resource);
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
    const requested = this.#requested.get(namespace);
    if (!requested) return NO_SHARE;
    let share = this.#shares.get(namespace);
    if (!share) this.#shares.set(namespace, (share = this.#dominantOf(requested)));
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
