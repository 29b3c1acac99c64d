/** Turns what a node knows of other nodes into the corrections of its endpoints. */
import type { NeighborReport } from '../../schemas/sites/neighbors.js';
import type { HealingAgent } from '../node/lazy-healing.js';
import type { NodeView } from '../offline/local-endpoints.js';
import { DistantNodes } from './distant-nodes.js';
import type { Neighbor } from './neighbor.js';
import type { Neighborhood } from './neighborhood.js';
import { RETURN_MS, UnattendedNodes } from './unattended-nodes.js';

/** For this many heartbeats, a node in a site may not notice that it is offline. */
const UNNOTICED_HEARTBEATS = 4;

type Survivors = Pick<NodeView, 'answering' | 'lastResorts'>;

export class NodeViews {
  readonly distant: DistantNodes | undefined;
  readonly unattended: UnattendedNodes;
  /** For each node that the control plane does not hear, the pods that keep their traffic. */
  readonly #survivors = new WeakMap<Neighbor, { readonly pods: Survivors; readonly untilMs: number }>();
  /** For each node that sends no reports, the addresses of the pods that were ready when these stopped. */
  readonly #lastReady = new WeakMap<Neighbor, readonly string[]>();

  constructor(
    private readonly agent: HealingAgent,
    private readonly neighborhood: Neighborhood,
  ) {
    this.distant = neighborhood.peers && new DistantNodes(neighborhood.peers);
    this.unattended = new UnattendedNodes(agent, neighborhood);
  }

  get all(): NodeView[] {
    const near = Array.from(this.neighborhood.neighbors, ([node, neighbor]) => this.#viewOf(node, neighbor));
    return [...near, ...this.#findDistantViews()].map((view) => ({
      ...view,
      machine: this.neighborhood.machineOf(view.node),
    }));
  }

  #viewOf(node: string, neighbor: Neighbor): NodeView {
    const { isSmallSite, peers } = this.neighborhood;
    const isUnheard = neighbor.unreportedMs > 0 && peers?.items.get(node)?.isSilent === true;
    const view = { node, isLost: neighbor.isLost, gone: neighbor.pods.withAnswer('refuses') };
    if (isSmallSite && neighbor.report) {
      const heartbeatMs = (this.agent.site.settings?.heartbeatSeconds ?? 0) * 1_000;
      const hasReturned = neighbor.attachedMs < UNNOTICED_HEARTBEATS * heartbeatMs;
      return { ...view, hasReturned, report: this.#usableReport(neighbor.report, neighbor.isMute, isUnheard) };
    }
    return { ...view, ...this.#findSurvivors(node, neighbor, isUnheard), report: undefined };
  }

  /** The last report of a mute neighbor is better than the EndpointSlices only if nothing updates those. */
  #usableReport(report: NeighborReport, isMute: boolean, isUnheard: boolean): NeighborReport | undefined {
    if (isUnheard) return { ...report, isDetached: true };
    return isMute && !this.agent.endpoints.isDetached ? undefined : report;
  }

  #findSurvivors(node: string, neighbor: Neighbor, isUnheard: boolean): Survivors {
    const nowMs = this.agent.clock.monotonic();
    const lastReady = this.#recallReady(node, neighbor);
    if (neighbor.isLost) this.#survivors.delete(neighbor);
    else if (isUnheard) {
      const gone = neighbor.pods.withAnswer('refuses');
      const lastResorts = lastReady.filter((address) => !gone.includes(address));
      const pods = { answering: neighbor.pods.withAnswer('answers'), lastResorts };
      this.#survivors.set(neighbor, { pods, untilMs: nowMs + RETURN_MS });
    }
    const known = this.#survivors.get(neighbor);
    return known && nowMs < known.untilMs ? known.pods : {};
  }

  #recallReady(node: string, neighbor: Neighbor): readonly string[] {
    if (neighbor.unreportedMs === 0) this.#lastReady.delete(neighbor);
    else if (!this.#lastReady.has(neighbor)) this.#lastReady.set(neighbor, this.agent.endpoints.readyAddressesOf(node));
    return this.#lastReady.get(neighbor) ?? [];
  }

  #findDistantViews(): NodeView[] {
    if (!this.neighborhood.hasDistantNodes) return [];
    const isDistant = (node: string): boolean => node !== this.agent.nodeName && !this.neighborhood.neighbors.has(node);
    const lost = new Set(this.#findLost().filter(isDistant));
    const unattended = this.distant?.unattended.filter((node) => isDistant(node) && !lost.has(node)) ?? [];
    const lostViews = Array.from(lost, (node) => ({ node, isLost: true, report: undefined }));
    return [...lostViews, ...this.unattended.viewsOf(unattended)];
  }

  /** A node that reaches none of its neighbors is cut off, and reaches no other node either. */
  #findLost(): readonly string[] {
    const { group, neighbors } = this.neighborhood;
    const isCutOff = [...neighbors.values()].every(({ isLost }) => isLost);
    // The copy of an offline node would keep a loss for as long as the outage lasts.
    const reported = this.agent.endpoints.isOffline ? [] : (this.distant?.lostAmong(group.length) ?? []);
    return isCutOff ? group : reported;
  }
}
