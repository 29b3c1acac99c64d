/** Keeps a `Neighbor` for each node that this one has to watch. */
import { peerFeed, type PeerItem } from '../../schemas/messages/peer-feed.js';
import { type PodRangeItem, podRangesFeed } from '../../schemas/messages/pod-ranges-feed.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { type NeighborItem, neighborFeed, SITE_NODES_MAX } from '../../schemas/sites/neighbors.js';
import type { SubscribedFeed } from '../feeds/subscribed-feed.js';
import type { HealingAgent } from '../node/lazy-healing.js';
import { groupOf, neighborsIn, pathTargetsOf, reportAddressOf } from './choose-neighbors.js';
import { Neighbor, type NeighborState } from './neighbor.js';
import type { ServingPod } from './pod-probes.js';
import type { NeighborLink, TcpProbes } from './site-network.js';

export interface SavedNeighbor {
  readonly name: string;
  readonly address: string;
  readonly state: NeighborState;
}

export interface NeighborhoodDependencies {
  readonly agent: HealingAgent;
  readonly link: NeighborLink;
  readonly probes: TcpProbes | undefined;
  saved(): readonly SavedNeighbor[];
  onChange(): void;
  readonly onLoss: (() => void) | undefined;
}

export class Neighborhood {
  readonly neighbors = new Map<string, Neighbor>();
  /** The nodes whose pods this node's pods can reach, including itself. */
  group: readonly string[] = [];
  /** The nodes are those of a site of a size that can heal. They tell each other the states of all their pods. */
  isSmallSite = false;
  /** Both are undefined on simulated nodes. */
  readonly peers: SubscribedFeed<PeerItem> | undefined;
  readonly #ranges: SubscribedFeed<PodRangeItem> | undefined;
  #items: ReadonlyMap<string, NeighborItem> = new Map();
  /** The site and the feeds' positions for which the neighbors were chosen. */
  #chosenFor: string | undefined;

  constructor(private readonly deps: NeighborhoodDependencies) {
    const { endpoints, feeds } = deps.agent;
    this.peers = endpoints.isRouted ? feeds.subscribe(peerFeed) : undefined;
    this.#ranges = endpoints.isRouted ? feeds.subscribe(podRangesFeed) : undefined;
  }

  /** What to remember for the next start. */
  get states(): SavedNeighbor[] {
    return Array.from(this.#items, ([name, { address }]) => ({
      name,
      address,
      state: this.neighbors.get(name)!.state,
    }));
  }

  /** The group has nodes that this one does not watch. */
  get hasDistantNodes(): boolean {
    return this.neighbors.size > 0 && this.neighbors.size < this.group.length - 1;
  }

  machineOf(node: string): string | undefined {
    return this.#ranges?.items.get(node)?.machine;
  }

  /** Leaves out the pods with `hostNetwork`, which the machine's address does not identify. */
  servingPodsOf(node: string): ServingPod[] {
    return this.deps.agent.endpoints.servingPodsOf(node).filter(({ address }) => address !== this.machineOf(node));
  }

  /** Follows the feeds. Costs nothing while they are unchanged. */
  update(): void {
    const { site, machine, feeds, nodeName } = this.deps.agent;
    const siteNodes = site.settings && machine.canHeal ? feeds.subscribe(neighborFeed) : undefined;
    const inputs = [
      site.settings !== undefined,
      siteNodes?.position,
      this.#ranges?.position,
      this.peers?.position,
    ].join();
    if (inputs === this.#chosenFor) return;
    this.#chosenFor = inputs;
    this.isSmallSite = siteNodes !== undefined && siteNodes.items.size <= SITE_NODES_MAX;
    if (siteNodes && this.isSmallSite) {
      this.group = [...siteNodes.items.keys()];
      this.#watch(new Map([...siteNodes.items].filter(([name]) => name !== nodeName)), undefined);
    } else this.#watchOnPodNetwork();
  }

  stop(): void {
    for (const neighbor of this.neighbors.values()) neighbor.stop();
  }

  #watchOnPodNetwork(): void {
    const { site, nodeName } = this.deps.agent;
    const ranges = this.#ranges?.items ?? new Map<string, PodRangeItem>();
    this.group = groupOf(ranges, site.settings !== undefined);
    const itemOf = (name: string): NeighborItem => ({
      address: reportAddressOf(ranges.get(name)!),
      key: this.peers?.items.get(name)?.key ?? '',
    });
    const items = new Map(neighborsIn(this.group, nodeName).map((name) => [name, itemOf(name)]));
    this.#watch(items, items.size > 0 ? itemOf(nodeName).address : undefined);
  }

  #watch(items: ReadonlyMap<string, NeighborItem>, ownAddress: string | undefined): void {
    if (deepEqual([...items], [...this.#items])) return;
    for (const [name, neighbor] of this.neighbors) {
      if (items.get(name)?.address === this.#items.get(name)?.address) continue;
      neighbor.stop();
      this.neighbors.delete(name);
    }
    this.#items = items;
    this.deps.link.setNeighbors(items, ownAddress);
    for (const [name, { address }] of items)
      if (!this.neighbors.has(name)) this.neighbors.set(name, this.#createNeighbor(name, address));
  }

  #createNeighbor(name: string, address: string): Neighbor {
    const { agent, link, probes } = this.deps;
    const known = this.deps.saved().find((one) => one.name === name && one.address === address);
    let wasLost = known?.state === 'lost';
    const neighbor: Neighbor = new Neighbor(known?.state ?? 'unreached', {
      clock: agent.clock,
      probes,
      ask: () => link.ask(name),
      targets: () => pathTargetsOf(this.#ranges?.items.get(name)),
      // An outdated node has no key, and may give the probed address to a pod: its silence there must not move pods.
      // An offline site may lack the default route that the probe takes.
      needsForwarding: () => !agent.site.settings && Boolean(this.#items.get(name)?.key),
      servingPods: () => this.servingPodsOf(name),
      onChange: () => {
        this.deps.onChange();
        if (neighbor.isLost && !wasLost) {
          agent.logger.warn({ neighbor: name }, 'lost a neighbor');
          this.deps.onLoss?.();
        }
        if (!neighbor.isLost && wasLost) agent.logger.info({ neighbor: name }, 'a neighbor answers again');
        wasLost = neighbor.isLost;
      },
    });
    return neighbor;
  }
}
