/**
 * The auctioneer's picture of pod locations and volumes: what its views show, plus awards that they do not show yet.
 * Derives the topology and volume rules for a pod.
 */
import type { DomainRules, SpreadConstraint } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { View, Views } from '../../../runtime/views/view.js';
import type { LazyDevices } from '../devices/lazy-devices.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { LazyPolicies } from '../policies/lazy-policies.js';
import { type BoundPod, namespaceLabelsView, type UnboundPod } from '../facts/scheduling-views.js';
import { DefaultSelectors } from './default-selectors.js';
import { barredNodes } from '../volumes/barred-nodes.js';
import { VolumeState } from '../volumes/volume-state.js';
import { checkStorageAndDevices, type LiveRules, liveRules, NO_RULES } from './live-rules.js';
import { PodLocations } from './pod-locations.js';
import { type PoolDomainsCache, createDomainsCache } from './pool-domains.js';

interface Pool {
  readonly nodes: ReadonlySet<string>;
  readonly version: number;
}

export type Awarded = Pick<UnboundPod, 'uid' | 'identity' | 'request'>;

export class ClusterState {
  readonly locations: PodLocations;
  devices: LazyDevices | undefined;
  policies: LazyPolicies | undefined;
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

  /** Calls `changed` whenever a namespace's labels change. Returns a function that unsubscribes. */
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

  /** Stops counting an award whose pod was not bound. */
  release({ uid }: Pick<Awarded, 'uid'>): void {
    this.#release(uid);
  }

  #release(uid: string): void {
    this.locations.release(uid);
    this.volumes.users.release(uid);
  }

  /**
   * Releases the award of a pod that is no longer pending, unless it is bound. Call only after all views have applied
   * the change.
   */
  releaseUnlessBound({ key, uid }: UnboundPod): void {
    if (this.bound.get(key)?.uid !== uid) this.#release(uid);
  }

  /** Runs `ask` synchronously with the pod removed from the topology counts. */
  without<T>({ uid }: Awarded, ask: () => T): T {
    const entry = this.locations.takeOut(uid);
    try {
      return ask();
    } finally {
      if (entry) this.locations.putBack(entry);
    }
  }

  /**
   * Splits pods that share a request into groups which the same affinity terms, default spread selectors and
   * ScoringPolicies match. Each pod forms its own group if placing one affects the volumes or devices of the next.
   */
  groupEquivalent(pods: readonly UnboundPod[]): readonly (readonly UnboundPod[])[] {
    if (pods.length > 1 && (!this.volumes.isShareable(pods[0]!) || this.devices?.concerns(pods[0]!.request)))
      return pods.map((pod) => [pod]);
    const isSpread = pods.length > 0 && this.#effectiveDefaults(pods[0]!).length > 0;
    const scoring = this.policies?.scoring;
    if (!this.locations.hasTerms && !isSpread && (!scoring || scoring.isEmpty)) return [pods];
    const groups = Map.groupBy(pods, (pod) => {
      const selector = isSpread ? JSON.stringify([pod.namespace, this.selectors.of(pod)]) : '';
      return `${this.locations.matchingTermsKey(pod.identity)} ${selector}${scoring?.keyOf(pod.identity) ?? ''}`;
    });
    return [...groups.values()];
  }

  /**
   * Returns the profile's default spread constraints if the pod has none of its own. Soft constraints with fewer than
   * two domains have no effect and are omitted.
   */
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

  /**
   * Returns the pod's rules, which read the live state, or undefined if no other pod, volume or claim constrains it.
   */
  rulesFor(pod: UnboundPod, profile: SchedulerProfile): LiveRules | undefined {
    const { request, identity } = pod;
    const rules = liveRules(this.locations, { request, identity, defaultSpread: this.#defaultSpread(pod) }, profile);
    const checkVolumes = this.volumes.checkVolumes(pod, profile);
    const withVolumes = checkVolumes
      ? { ...(rules ?? NO_RULES), checkVolumes, scoreVolumes: this.volumes.scoreVolumes(pod, profile) }
      : rules;
    const devices = this.devices?.rulesFor(pod, profile);
    return devices ? { ...(withVolumes ?? NO_RULES), devices } : withVolumes;
  }

  /** Returns the topology rules of a bound pod. Default spread constraints and volumes are not considered. */
  rulesOfBound({ request, identity }: Awarded, profile: SchedulerProfile): LiveRules | undefined {
    return liveRules(this.locations, { request, identity }, profile);
  }

  forPool(rules: LiveRules, pool: Pool): DomainRules {
    const check = rules.devices ? (node: NodeFacts) => checkStorageAndDevices(rules, node) : rules.checkVolumes;
    const barred = check && barredNodes(pool.nodes, this.locations.nodes, check, rules.scoreVolumes);
    const score = rules.devices?.score;
    const deviceScores = score && [...pool.nodes].map((node) => [node, score(node)] as const);
    return { ...rules.forPool(this.#domains(pool)), ...(barred && { barred }), ...(deviceScores && { deviceScores }) };
  }
}
