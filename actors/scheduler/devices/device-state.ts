/**
 * The auctioneer's device state: what its views show, plus its own plans and what nodes have reported. Decides on which
 * nodes a pod's claims can be allocated, and chooses the devices on the node that the pod wins.
 */
import type { IAllocationResult } from '../../../schemas/api/resource-v1.js';
import type { AllocatedDevice } from '../../../schemas/messages/prepared-claims.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { runtimeFeature } from '../facts/runtime-features.js';
import { OLD_AGENT } from '../filters/node-declared-features.js';
import { allocationOf, isAvailableOn } from './allocation-result.js';
import { allocate, TOO_COMPLEX } from './allocator.js';
import { DeviceUsage } from './device-usage.js';
import type { DeviceViews } from './device-views.js';
import type { ExtendedClaim } from './extended-resources.js';
import { Inventory } from './inventory.js';
import { type AllocatedNeed, findClaims, needsOf, NOT_AVAILABLE, type PodNeeds } from './pod-needs.js';
import { BudgetExhausted, Selectors, WorkBudget } from './selectors.js';
import { type NodeVerdicts, type Verdict, VerdictCache } from './verdict-cache.js';
import { findUnreadable } from '../../../runtime/views/unreadable.js';

/** The work for one pod on all nodes: a few tenths of a second. Results are cached, so the next attempt gets further. */
const WORK_MAX = 2_000_000;
/** The largest number of alternatives in `firstAvailable`. */
const RANKS = 8;
const UNREADABLE = 'cannot allocate devices while a ResourceClaim, ResourceSlice or DeviceTaintRule is unreadable';

/** The allocations that a pod needs on one node. They count as used until the plan is forgotten. */
export interface DevicePlan {
  readonly pod: Pod;
  readonly claims: readonly AllocatedNeed[];
  readonly extended: ExtendedClaim | undefined;
}

export class DeviceState {
  readonly inventory: Inventory;
  readonly usage = new DeviceUsage((poolId) => this.#verdicts.invalidate(this.inventory.nodesOf(poolId)));
  readonly #verdicts = new VerdictCache();
  readonly #selectors = new Selectors();
  /** By claim UID and pod UID. */
  readonly #planned = new Map<string, Map<string, IAllocationResult>>();

  constructor(
    readonly views: DeviceViews,
    private readonly prepared: (claimUid: string) => readonly AllocatedDevice[] | undefined,
  ) {
    this.inventory = new Inventory(views);
  }

  /** Call when a slice has changed. `nodeName` is that of the slice, which may be gone. */
  poolChanged(poolId: string, nodeName: string | undefined): void {
    this.inventory.invalidate(poolId);
    const others = this.inventory.nodesOf(poolId);
    this.#verdicts.invalidate(nodeName && others ? [nodeName, ...others] : undefined);
  }

  /** Call when a DeviceClass or DeviceTaintRule has changed. */
  rulesChanged(): void {
    this.inventory.invalidate();
    this.#verdicts.invalidate();
  }

  /**
   * Returns a verdict for each node, or why the pod fits on none. `delegated` are the pod's extended resources that a
   * class provides.
   */
  assess(pod: Pod, delegated: readonly string[], nodes: Iterable<NodeFacts>): ReadonlyMap<string, Verdict> | string {
    const found = findClaims(this.views.claims, pod);
    if (typeof found === 'string') return found;
    const budget = new WorkBudget(WORK_MAX);
    const verdicts = new Map<string, Verdict>();
    for (const [, alike] of Map.groupBy(nodes, (node) => lackedBy(node, delegated).join())) {
      const needs = this.#needs(pod, found, lackedBy(alike[0]!, delegated));
      if (typeof needs === 'string' && needs !== NOT_AVAILABLE) return needs;
      const cached = typeof needs === 'string' ? undefined : this.#verdicts.of(needs.wanted);
      for (const node of alike) {
        const verdict = typeof needs === 'string' ? { reason: needs } : this.#verdict(needs, node, cached!, budget);
        if (verdict.isError) return verdict.reason!;
        verdicts.set(node.name, verdict);
      }
    }
    return verdicts;
  }

  #verdict(needs: PodNeeds, node: NodeFacts, cached: NodeVerdicts, budget: WorkBudget): Verdict {
    const { wanted } = needs;
    const reason = this.#findObstacle(needs, node);
    if (reason) return { reason };
    if (wanted.length === 0) return {};
    const known = cached.get(node.name);
    if (known?.node === node) return known.verdict;
    const result = this.#search(wanted, node, budget);
    if (!result) return { reason: TOO_COMPLEX };
    const chosen = 'picks' in result ? [...new Set(result.picks.map(({ request }) => request))] : [];
    const preference = chosen.reduce((sum, { rank = RANKS }) => sum + RANKS - rank, 0);
    const verdict = 'picks' in result ? { preference } : result;
    cached.set(node.name, { node, verdict });
    return verdict;
  }

  /** Returns what rules the node out whichever devices are free. */
  #findObstacle({ allocated, wanted }: PodNeeds, node: NodeFacts): string | undefined {
    if (allocated.length + wanted.length === 0) return undefined;
    if (!node.features.includes(runtimeFeature.resourceClaims)) return OLD_AGENT;
    if (!allocated.every(({ allocation }) => isAvailableOn(allocation, node))) return NOT_AVAILABLE;
    const { claims, slices, taintRules } = this.views;
    if (wanted.length > 0 && [claims, slices, taintRules].some((view) => findUnreadable(view))) return UNREADABLE;
    return undefined;
  }

  /** Returns undefined if the budget is exhausted. */
  #search(wanted: PodNeeds['wanted'], node: NodeFacts, budget: WorkBudget) {
    try {
      budget.spend(1);
      return allocate(wanted, this.inventory.on(node), { usage: this.usage, selectors: this.#selectors, budget });
    } catch (error) {
      if (error instanceof BudgetExhausted) return undefined;
      throw error;
    }
  }

  #needs(pod: Pod, found: Parameters<typeof needsOf>[1], resources: readonly string[]): PodNeeds | string {
    const planned = (uid: string) => this.#planned.get(uid)?.values().next().value;
    return needsOf(pod, found, resources, { views: this.views, planned, prepared: this.prepared });
  }

  /** Chooses the pod's devices on the node, or returns why there are none. The caller must `forget` the plan. */
  plan(pod: Pod, delegated: readonly string[], node: NodeFacts): DevicePlan | string {
    const found = findClaims(this.views.claims, pod);
    const needs = typeof found === 'string' ? found : this.#needs(pod, found, lackedBy(node, delegated));
    if (typeof needs === 'string') return needs;
    const obstacle = this.#findObstacle(needs, node);
    if (obstacle) return obstacle;
    const result = this.#search(needs.wanted, node, new WorkBudget(WORK_MAX)) ?? { reason: TOO_COMPLEX };
    if ('reason' in result) return result.reason;
    const chosen = needs.wanted.map((each) => ({
      claim: each.claim,
      allocation: allocationOf(each, result.picks, node),
    }));
    const claims = [...needs.allocated, ...chosen];
    const podUid = pod.metadata.uid;
    for (const { claim, allocation } of claims) {
      const { uid } = claim.metadata;
      this.#planned.set(uid, (this.#planned.get(uid) ?? new Map()).set(podUid, allocation));
      this.usage.set(`pod ${podUid}`, uid, allocation.devices?.results);
    }
    return { pod, claims, extended: needs.extended };
  }

  /** Call only once the view shows the plan's allocations, or when it is certain that they will never be written. */
  forget({ pod, claims }: DevicePlan): void {
    for (const { claim } of claims) {
      const { uid } = claim.metadata;
      const pods = this.#planned.get(uid);
      if (pods?.delete(pod.metadata.uid) && pods.size === 0) this.#planned.delete(uid);
      this.usage.set(`pod ${pod.metadata.uid}`, uid, undefined);
    }
  }
}

/** A node that has an extended resource itself, from a device plugin, provides it without a claim. */
const lackedBy = ({ others }: NodeFacts, resources: readonly string[]): readonly string[] =>
  resources.filter((resource) => !others[resource]);
