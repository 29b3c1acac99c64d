/** Keeps the locations of an auctioneer: what its views show, and its own awards until they show them. Answers what other pods, and its volumes, mean for a pod. */
import type { DomainRules, SpreadConstraint } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { View, Views } from '../../../runtime/views/view.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { type BoundPod, namespaceLabelsView, type UnboundPod } from '../facts/scheduling-views.js';
import { DefaultSelectors } from './default-selectors.js';
import { barredNodes } from '../volumes/barred-nodes.js';
import { VolumeState } from '../volumes/volume-state.js';
import { type LiveRules, liveRules, NO_RULES } from './live-rules.js';
import { PodLocations } from './pod-locations.js';
import { type PoolDomainsCache, createDomainsCache } from './pool-domains.js';

interface Pool {
  readonly nodes: ReadonlySet<string>;
  readonly version: number;
}

export type Awarded = Pick<UnboundPod, 'uid' | 'identity' | 'request'>;

export class ClusterState {
  readonly locations: PodLocations;
  readonly #domains: PoolDomainsCache;

  private constructor(
    private readonly namespaces: View<Labels>,
    private readonly bound: View<BoundPod>,
    readonly volumes: VolumeState,
    private readonly selectors: DefaultSelectors,
    private readonly profiles: ReadonlyMap<string, SchedulerProfile>,
  ) {
    this.locations = new PodLocations((namespace) => this.namespaces.get(namespace as never));
    this.#domains = createDomainsCache(this.locations);
  }

  static async open(
    views: Views,
    nodes: View<NodeFacts>,
    bound: View<BoundPod>,
    profiles: ReadonlyMap<string, SchedulerProfile>,
  ): Promise<ClusterState> {
    const namespaces = await views.of(namespaceLabelsView);
    await namespaces.fresh();
    const [volumes, selectors] = await Promise.all([
      VolumeState.open(views, bound, nodes),
      DefaultSelectors.open(views),
    ]);
    const opened = new ClusterState(namespaces, bound, volumes, selectors, profiles);
    for (const [, node] of nodes.all()) opened.locations.setNode(node);
    for (const [, pod] of bound.all()) opened.locations.observe(pod);
    return opened;
  }

  /** Calls back when labels of a namespace have changed. */
  onNamespaces(changed: () => void): () => void {
    return this.namespaces.onChange(({ before, after }) => {
      if (JSON.stringify(before) === JSON.stringify(after)) return;
      this.locations.namespacesChanged();
      changed();
    });
  }

  nodeChanged(name: string, after: NodeFacts | undefined): void {
    if (after) this.locations.setNode(after);
    else this.locations.dropNode(name);
  }

  boundChanged(before: BoundPod | undefined, after: BoundPod | undefined): void {
    if (before && before.uid !== after?.uid) this.locations.removeObserved(before.uid);
    if (!after) return;
    this.locations.observe(after);
    this.volumes.users.release(after.uid);
  }

  domainsIn(pool: Pool, key: string): ReadonlySet<string> {
    return this.#domains(pool)(key);
  }

  award({ uid, identity, request }: Awarded, node: string): void {
    this.locations.award({ uid, identity, request, node, isTerminating: false });
    this.volumes.users.award({ uid, request }, node);
  }

  /** The award came to nothing. */
  release({ uid }: Awarded): void {
    this.#release(uid);
  }

  #release(uid: string): void {
    this.locations.release(uid);
    this.volumes.users.release(uid);
  }

  /** The pod waits no more: if no view shows it bound, it has gone. To be called when all views have the change. */
  releaseUnlessBound({ key, uid }: UnboundPod): void {
    if (this.bound.get(key)?.uid !== uid) this.#release(uid);
  }

  /** What is asked meanwhile is answered as if the pod weren't there. */
  without<T>({ uid }: Awarded, ask: () => T): T {
    const entry = this.locations.takeOut(uid);
    try {
      return ask();
    } finally {
      if (entry) this.locations.putBack(entry);
    }
  }

  /** Pods of one request as groups that are alike to all other pods, too. Each for itself, where the first one's place decides where its volumes are. */
  groupEquivalent(pods: readonly UnboundPod[]): readonly (readonly UnboundPod[])[] {
    if (pods.length > 1 && !this.volumes.isShareable(pods[0]!)) return pods.map((pod) => [pod]);
    const isSpread = pods.length > 0 && this.#effectiveDefaults(pods[0]!).length > 0;
    if (!this.locations.hasTerms && !isSpread) return [pods];
    const groups = Map.groupBy(pods, (pod) => {
      const selector = isSpread ? JSON.stringify([pod.namespace, this.selectors.of(pod)]) : '';
      return `${this.locations.matchingTermsKey(pod.identity)} ${selector}`;
    });
    return [...groups.values()];
  }

  /** The profile's constraints for pods that have none. A soft one over fewer than two domains changes nothing. */
  #effectiveDefaults({ request }: UnboundPod): readonly SpreadConstraint[] {
    if (request.spread) return [];
    const { defaultSpread = [] } = this.profiles.get(request.profile) ?? {};
    return defaultSpread.filter(({ isHard, topologyKey }) => isHard || this.locations.numberOfDomains(topologyKey) > 1);
  }

  #defaultSpread(pod: UnboundPod): readonly SpreadConstraint[] | undefined {
    const constraints = this.#effectiveDefaults(pod);
    const labelSelector = constraints.length > 0 ? this.selectors.of(pod) : undefined;
    return labelSelector && constraints.map((constraint) => ({ ...constraint, labelSelector }));
  }

  /** Undefined where neither other pods nor volumes matter. Looks at what is when it is asked. */
  rulesFor(pod: UnboundPod, profile: SchedulerProfile): LiveRules | undefined {
    const { request, identity } = pod;
    const rules = liveRules(this.locations, { request, identity, defaultSpread: this.#defaultSpread(pod) }, profile);
    const checkVolumes = this.volumes.checkVolumes(pod, profile);
    return checkVolumes ? { ...(rules ?? NO_RULES), checkVolumes } : rules;
  }

  /** Likewise for one that runs: of its own words, not of its profile's defaults. */
  rulesOfBound({ request, identity }: Awarded, profile: SchedulerProfile): LiveRules | undefined {
    return liveRules(this.locations, { request, identity }, profile);
  }

  forPool(rules: LiveRules, pool: Pool): DomainRules {
    const barred = rules.checkVolumes && barredNodes(pool.nodes, this.locations.nodes, rules.checkVolumes);
    return { ...rules.forPool(this.#domains(pool)), ...(barred ? { barred } : {}) };
  }
}
