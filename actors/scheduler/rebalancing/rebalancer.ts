/**
 * The optional rebalancer, comparable to Kubernetes' descheduler. It evicts pods whose node no longer satisfies their
 * constraints or is overfull. Their controllers recreate them, and the auction places the replacements. A pod is
 * evicted only if a dry-run auction finds a better node.
 */
import type { HypotheticalAuction } from '../../../schemas/messages/placement.js';
import { type Pod, splitKey } from '../../../schemas/meta/object.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { Timer } from '../../../runtime/process/clock.js';
import type { View } from '../../../runtime/views/view.js';
import type { Explainer } from '../explaining/explainer.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { type BoundPod, unboundPodOf } from '../facts/scheduling-views.js';
import { checkTaints } from '../filters/taint-toleration.js';
import { checkRequiredNodeAffinity } from '../filters/node-affinity.js';
import type { SchedulerConfiguration } from '../profiles/default-profile.js';
import { domainsOf, checkTopology } from '../topology/topology-rules.js';
import type { ClusterState } from '../topology/cluster-state.js';
import { type MovablePod, movablePodsView } from './movable-pods.js';
import { NodeLoads } from './node-loads.js';
import { tryEvict } from '../../../runtime/writes/try-evict.js';
import type { RebalanceSettings } from './rebalance-settings.js';

/** Limits the dry-run auctions per pass, so that the bidders stay available for real ones. */
const DRY_RUNS_MAX = 64;
/** Limits the pods examined per pass. The next pass continues after them. */
const PODS_PER_PASS_MAX = 4_096;

export interface RebalancerDependencies {
  readonly self: ActorContext;
  readonly nodes: View<NodeFacts>;
  readonly bound: View<BoundPod>;
  readonly cluster: ClusterState;
  readonly explainer: Explainer;
  readonly configuration: SchedulerConfiguration;
  /** True if no pods are ready to be auctioned and no recovery hold is active. */
  isIdle(): boolean;
}

interface Misplaced {
  readonly pod: MovablePod;
  /** The reason, for the Rebalanced event. */
  readonly reason: string;
  readonly isOverfull: boolean;
}

export class Rebalancer {
  #timer: Timer | undefined;
  #isStopped = false;
  #from = 0;

  private constructor(
    private readonly dependencies: RebalancerDependencies,
    private readonly settings: RebalanceSettings,
    private readonly movable: View<MovablePod>,
  ) {}

  static async start(dependencies: RebalancerDependencies, settings: RebalanceSettings): Promise<Rebalancer> {
    const { views } = dependencies.self;
    const movable = await views.of(movablePodsView);
    const rebalancer = new Rebalancer(dependencies, settings, movable);
    rebalancer.#schedulePass();
    return rebalancer;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedulePass(): void {
    this.#timer = this.dependencies.self.clock.after(this.settings.everyMs, () => {
      // A failed pass is retried at the next interval.
      void this.#runPass()
        .catch(() => {})
        .finally(() => this.#isStopped || this.#schedulePass());
    });
  }

  async #runPass(): Promise<void> {
    if (!this.dependencies.isIdle()) return;
    const loads = new NodeLoads(this.dependencies.bound.all());
    const [owners, targets] = [new Set<string>(), new Set<string>()];
    let dryRuns = 0;
    for (const { pod, reason, isOverfull } of this.#misplaced(loads)) {
      if (this.#isStopped || !this.dependencies.isIdle() || dryRuns === DRY_RUNS_MAX) return;
      if (owners.size === this.settings.evictionsMax) return;
      if (owners.has(pod.owner)) continue;
      dryRuns++;
      const target = await this.#findBetterNode(pod, isOverfull, loads, targets);
      if (!target || !(await tryEvict(this.dependencies.self.client, pod.key, pod.uid))) continue;
      owners.add(pod.owner);
      targets.add(target);
      this.#recordEvent(pod, `${reason}; the pod fits on ${target}`);
    }
  }

  /** Returns pods that violate a constraint first, then pods on overfull nodes, each by ascending priority. */
  #misplaced(loads: NodeLoads): Misplaced[] {
    const found: Misplaced[] = [];
    for (const pod of this.#nextPods()) {
      const node = this.dependencies.nodes.get(pod.node as never);
      const bound = this.dependencies.bound.get(pod.key);
      if (!node || bound?.uid !== pod.uid) continue;
      const reason = this.#findViolation(bound, node);
      if (reason) found.push({ pod, reason: `${node.name}: ${reason}`, isOverfull: false });
      else if (this.#isOverfull(bound, node, loads)) {
        const percent = Math.round(loads.percent(node));
        found.push({ pod, reason: `${percent} % of ${node.name} is requested`, isOverfull: true });
      }
    }
    const rank = ({ isOverfull }: Misplaced) => (isOverfull ? 1 : 0);
    return found.sort((a, b) => rank(a) - rank(b) || a.pod.priority - b.pod.priority);
  }

  #nextPods(): MovablePod[] {
    const all = [...this.movable.all()].map(([, pod]) => pod);
    if (all.length <= PODS_PER_PASS_MAX) return all;
    const from = this.#from % all.length;
    this.#from = from + PODS_PER_PASS_MAX;
    return [...all.slice(from), ...all.slice(0, from)].slice(0, PODS_PER_PASS_MAX);
  }

  /**
   * Returns why the profile's taint, node affinity or topology filters would now reject the pod's node. A cordon alone
   * is no reason to move a pod.
   */
  #findViolation(bound: BoundPod, node: NodeFacts): string | undefined {
    const { cluster, configuration } = this.dependencies;
    const profile = configuration.profiles.get(bound.request.profile);
    if (!profile) return undefined;
    const { filters } = profile;
    const uncordoned = { ...node, taints: node.taints.filter(({ key }) => key !== 'node.kubernetes.io/unschedulable') };
    const failure =
      (filters.includes('TaintToleration') ? checkTaints(uncordoned, bound.request) : undefined) ??
      (filters.includes('NodeAffinity') ? checkRequiredNodeAffinity(node, bound.request) : undefined) ??
      cluster.without(bound, () => {
        const rules = cluster.rulesOfBound(bound, profile);
        return rules && checkTopology(rules, domainsOf(rules, node.labels));
      });
    return failure?.reasons.join(', ');
  }

  /** Applies only to LeastAllocated profiles, since the others may pack nodes on purpose. */
  #isOverfull({ request }: BoundPod, node: NodeFacts, loads: NodeLoads): boolean {
    const profile = this.dependencies.configuration.profiles.get(request.profile);
    if (!profile || profile.scoring.type !== 'LeastAllocated' || request.cpuMillis + request.memoryBytes === 0)
      return false;
    return loads.percent(node) > this.settings.overfullPercent;
  }

  /** Returns the node that an auction would choose now, if moving there would be an improvement. */
  async #findBetterNode(
    { key, uid, node }: MovablePod,
    isOverfull: boolean,
    loads: NodeLoads,
    taken: ReadonlySet<string>,
  ): Promise<string | undefined> {
    const pod = (await this.dependencies.self.client.read('pods', key))?.object as Pod | undefined;
    if (pod?.metadata.uid !== uid || pod.spec.nodeName !== node) return undefined;
    const now: HypotheticalAuction = await this.dependencies.explainer.now(pod, key);
    const [best] = now.best;
    if (!best || best.node === node || now.silentNodes > 0) return undefined;
    if (!isOverfull) return best.node;
    const target = this.dependencies.nodes.get(best.node as never);
    const { request } = unboundPodOf(pod, key);
    if (!target || taken.has(best.node) || loads.percent(target, request) > this.settings.targetPercent)
      return undefined;
    return best.node;
  }

  #recordEvent({ key, uid }: MovablePod, reason: string): void {
    const { namespace, name } = splitKey(key);
    this.dependencies.self.events.record({
      involved: { apiVersion: 'v1', kind: 'Pod', ...(namespace ? { namespace } : {}), name, uid },
      type: 'Normal',
      reason: 'Rebalanced',
      message: `Evicted for rebalancing: ${reason}`,
      component: 'descheduler',
    });
  }
}
