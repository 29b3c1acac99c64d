/**
 * Sends each node the NetworkPolicies of its pods. Every node has its own feed, because only nodes with selected pods
 * need to know their allowed peers. Until a policy exists, only the number of policies is watched.
 */
import type { Bus } from '../../../bus/bus.js';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Random } from '../../../runtime/process/random.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import type { LazySiteFeeds } from '../feeds/sites/lazy-site-feeds.js';
import type { ClusterPolicies } from './cluster-policies.js';
import type { NodePolicyFeed, NodeSets } from './node-policy-feed.js';
import type { SetMembers } from './set-members.js';

/** Debounce delay. Creating a pod's sandbox takes longer than this, and a rollout changes many pods. */
const COLLECT_MS = 20;
const RETRY_MS = 1_000;

const countSpec: ViewSpec<true> = {
  type: 'networkpolicies.networking.k8s.io',
  project: () => true,
  fallback: () => true,
};

export interface PolicyFeedsDependencies {
  readonly views: Views;
  readonly siteFeeds: LazySiteFeeds;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
}

export class PolicyFeeds {
  readonly #nodes = new Map<string, NodePolicyFeed>();
  #count: Promise<View<true>> | undefined;
  #loadedCount: View<true> | undefined;
  #cluster: ClusterPolicies | undefined;
  #debounceTimer: Timer | undefined;
  #working: Promise<void> | undefined;

  constructor(private readonly deps: PolicyFeedsDependencies) {
    deps.siteFeeds.onPeersChange(() => this.#cluster && this.#wake());
  }

  /** Handles the position that a node reported in its heartbeat. Rejects while the store is unavailable. */
  async handleHeartbeat(node: string, position: string): Promise<void> {
    const count = await this.#counted();
    const known = this.#nodes.get(node);
    if (known) return known.handleHeartbeat(position);
    const { NodePolicyFeed: Feed } = await import('./node-policy-feed.js');
    if (this.#nodes.has(node)) return;
    const { bus, clock, random } = this.deps;
    const feed = new Feed(node, bus, clock, random.uuid(), position);
    this.#nodes.set(node, feed);
    if (count.size > 0 && !this.#cluster) feed.announce();
    this.#wake();
  }

  /** Call before `announceBeforePods`. Idempotent. Rejects while the store is unavailable. */
  async load(): Promise<void> {
    await this.#counted();
  }

  /** Call before sending pods to a node. Announces the first policy if that is due, and returns whether any exists. */
  announceBeforePods(node: string): boolean {
    if (!this.#loadedCount?.size) return false;
    if (!this.#cluster) this.#nodes.get(node)?.announce();
    return true;
  }

  /** Whether the node's policies have changed since this position. */
  isBehind(node: string, position: string): boolean {
    return this.#nodes.get(node)?.hasGapAt(position) ?? false;
  }

  /** Called when the node's link stops in this process. */
  forget(node: string): void {
    this.#nodes.delete(node);
  }

  #counted(): Promise<View<true>> {
    this.#count ??= this.deps.views
      .of(countSpec)
      .then((view) => {
        view.onChange(({ before, after }) => {
          if (before !== after) this.#wake();
        });
        return (this.#loadedCount = view);
      })
      .catch((error: unknown) => {
        this.#count = undefined;
        throw error;
      });
    return this.#count;
  }

  readonly #wake = (): void => this.#roundAfter(COLLECT_MS);

  #roundAfter(delayMs: number): void {
    if (this.#debounceTimer) return;
    this.#debounceTimer = this.deps.clock.after(delayMs, () => {
      this.#debounceTimer = undefined;
      if (this.#working) return this.#wake();
      this.#working = this.#round()
        .catch(() => this.#roundAfter(RETRY_MS)) // The store is unavailable.
        .finally(() => (this.#working = undefined));
    });
  }

  async #round(): Promise<void> {
    const count = await this.#counted();
    if (count.size === 0) {
      this.#cluster?.stop();
      this.#cluster = undefined;
      for (const feed of this.#nodes.values()) feed.clear();
      return;
    }
    // Reading all pods of a large cluster takes longer than starting a pod that was created with the policy.
    if (!this.#cluster) for (const feed of this.#nodes.values()) feed.announce();
    this.#cluster ??= await (await import('./cluster-policies.js')).ClusterPolicies.open(this.deps.views, this.#wake);
    await this.deps.siteFeeds.load();
    this.#publish(this.#cluster);
  }

  #publish(cluster: ClusterPolicies): void {
    const used = new Set<SetMembers>();
    for (const [node, feed] of this.#nodes) {
      const peers = this.deps.siteFeeds.peersOf(node);
      const rules = cluster.rulesOf(node, !feed.hasSentSnapshot || peers !== feed.peers);
      feed.peers = peers;
      const sets: NodeSets | undefined =
        rules && new Map([...rules.sets].map(([name, set]) => [name, cluster.membersOf(name, set, peers)]));
      feed.publishChanges(rules, sets);
      for (const members of feed.sets.values()) used.add(members);
    }
    cluster.settle(used);
  }
}
