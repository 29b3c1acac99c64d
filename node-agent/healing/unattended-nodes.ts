/**
 * Keeps the traffic of a node that has lost only its agent, in a group that is too large for each node to ask its pods.
 * The node's neighbors vouch for it, and the others keep the endpoints that were ready at that moment.
 */
import type { HealingAgent } from '../node/lazy-healing.js';
import type { NodeView } from '../offline/local-endpoints.js';
import type { Neighbor } from './neighbor.js';
import type { Neighborhood } from './neighborhood.js';

/** Longer than most restarts of an agent, and well before the control plane marks its pods as not ready. */
const VOUCH_AFTER_MS = 8_000;
/** A returning agent needs this long to have its pods marked as ready again. */
export const RETURN_MS = 15_000;

export class UnattendedNodes {
  readonly #vouchedUntilMs = new WeakMap<Neighbor, number>();
  #views = new Map<string, NodeView>();

  constructor(
    private readonly agent: HealingAgent,
    private readonly neighborhood: Neighborhood,
  ) {}

  /** Returns the neighbors for which this node vouches. */
  findVouched(): string[] {
    if (!this.neighborhood.hasDistantNodes) return [];
    return [...this.neighborhood.neighbors].flatMap(([node, neighbor]) => (this.#vouchesFor(neighbor) ? node : []));
  }

  /** `nodes` are all distant nodes for which others vouch. */
  viewsOf(nodes: readonly string[]): NodeView[] {
    this.#views = new Map(nodes.map((node) => [node, this.#views.get(node) ?? this.#recordReady(node)]));
    return [...this.#views.values()];
  }

  #vouchesFor(neighbor: Neighbor): boolean {
    const nowMs = this.agent.clock.monotonic();
    const isAway = neighbor.unreportedMs >= VOUCH_AFTER_MS;
    if (neighbor.isLost || (isAway && !neighbor.pods.allAnswer)) this.#vouchedUntilMs.delete(neighbor);
    else if (isAway) this.#vouchedUntilMs.set(neighbor, nowMs + RETURN_MS);
    return nowMs < (this.#vouchedUntilMs.get(neighbor) ?? Number.NEGATIVE_INFINITY);
  }

  #recordReady(node: string): NodeView {
    const answering = this.neighborhood.servingPodsOf(node).flatMap(({ address, isReady }) => (isReady ? address : []));
    const lastResorts = this.agent.endpoints.readyAddressesOf(node);
    return { node, isLost: false, report: undefined, answering, lastResorts };
  }
}
