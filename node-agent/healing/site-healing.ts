/** Follows the node's neighbors, and lets its endpoints, its spares and its site's address react to them. */
import type { Timer } from '../../runtime/process/clock.js';
import type { Standing } from '../../schemas/fleet/former-machine.js';
import { INITIAL_POSITION } from '../../schemas/messages/node-link-feeds.js';
import { endpointSliceFeed, serviceFeed } from '../../schemas/messages/service-feeds.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { neighborFeed, type PodReport, SITE_NODES_MAX } from '../../schemas/sites/neighbors.js';
import type { HealingAgent } from '../node/lazy-healing.js';
import type { Saved } from '../node/site-store.js';
import { ASK_INTERVAL_MS, type Neighbor } from './neighbor.js';
import { neighborConditions } from './neighbor-conditions.js';
import { Neighborhood, type SavedNeighbor } from './neighborhood.js';
import { NodeViews } from './node-views.js';
import { OwnPods } from './own-pods.js';
import { isHeard, SiteAddress } from './site-address.js';
import type { AddressHolder, NeighborLink, OwnAnswer, TcpProbes } from './site-network.js';
import { SiteServices } from './site-services.js';
import { SpareStarter } from './spare-starter.js';
import { findSuccessors, indexServices, type ServiceIndex, withOrigins } from './successors.js';

/** What outlasts a reboot. */
export interface HealingRecord {
  readonly neighbors: readonly SavedNeighbor[];
  /** The UIDs of the started spares. */
  readonly started: readonly string[];
  /** The LoadBalancer Services that the site's address serves. */
  readonly balanced: readonly string[];
}

export interface HealingPorts {
  readonly link: NeighborLink;
  /** Undefined on simulated nodes, whose pods have no network. */
  readonly probes?: TcpProbes | undefined;
  readonly holder: AddressHolder;
  readonly store?: Saved<HealingRecord> | undefined;
  /** Called when a neighbor is lost, since the cause may be on this machine. */
  readonly onLoss?: () => void;
  /** Members do not talk to a machine that the control plane has removed or lost. */
  readonly standing?: () => Standing;
}

export class SiteHealing {
  readonly #neighborhood: Neighborhood;
  readonly #views: NodeViews;
  readonly #ownPods: OwnPods;
  readonly #spares: SpareStarter;
  readonly #address: SiteAddress;
  readonly #services: SiteServices;
  readonly #leavePeers: (() => void) | undefined;
  #listenError: string | undefined;
  #saveError: string | undefined;
  #isSaving = false;
  #timer: Timer | undefined;
  #isStopped = false;

  private constructor(
    private readonly agent: HealingAgent,
    private readonly ports: HealingPorts,
    private saved: HealingRecord,
  ) {
    const { link, probes, onLoss } = ports;
    const onChange = (): void => this.#react();
    this.#neighborhood = new Neighborhood({ agent, link, probes, saved: () => this.saved.neighbors, onChange, onLoss });
    this.#views = new NodeViews(agent, this.#neighborhood);
    this.#ownPods = new OwnPods(agent, probes);
    this.#spares = new SpareStarter(agent.clock, new Set(saved.started));
    this.#address = new SiteAddress(agent.nodeName, ports.holder, agent.clock);
    this.#services = new SiteServices(() => agent.feeds.subscribe(serviceFeed), saved.balanced);
    this.#leavePeers = this.#neighborhood.peers?.onChange((nodes) => {
      this.#views.distant?.update(nodes);
      this.#react();
    });
    void this.#tick();
  }

  static async start(agent: HealingAgent, ports: HealingPorts): Promise<SiteHealing> {
    const saved = await ports.store?.load();
    return new SiteHealing(
      agent,
      ports,
      typeof saved === 'object' ? saved : { neighbors: [], started: [], balanced: [] },
    );
  }

  /** Spares keep running, and the address stays until its lease expires. */
  stop(): void {
    this.#isStopped = true;
    this.#ownPods.stop();
    this.#timer?.cancel();
    this.#leavePeers?.();
    this.#neighborhood.stop();
    this.ports.link.close();
    this.ports.holder.close();
  }

  async #tick(): Promise<void> {
    const { clock, endpoints, machine } = this.agent;
    // An offline node sends no heartbeats, so nothing else asks its runtime.
    if (endpoints.isOffline) void machine.checkRuntime();
    this.#neighborhood.update();
    this.#react();
    await this.#listen();
    if (this.#isStopped) return;
    await this.#keepAddress();
    await this.#ownPods.check();
    if (this.#isStopped) return;
    this.#react();
    this.#timer = clock.after(ASK_INTERVAL_MS, () => void this.#tick());
  }

  async #keepAddress(): Promise<void> {
    const { endpoints, feeds, machine, site } = this.agent;
    const ip = machine.canHeal ? site.settings?.healing?.address : undefined;
    const standing = (ip && this.ports.standing?.()) || 'Member';
    const obstacle = ip && this.#findAddressObstacle(ip, standing);
    this.#services.serveAt(obstacle || this.#address.isForeign ? undefined : ip);
    // A starting agent leaves the address alone until it knows its neighbors and its containers.
    if (!machine.connected || (ip && feeds.subscribe(neighborFeed).position === INITIAL_POSITION)) return;
    const unfit = machine.isRuntimeUp && !machine.isShuttingDown ? undefined : 'the node is not ready';
    const { neighbors } = this.#neighborhood;
    // A simulated node is never detached, so it would take its offline neighbors for online.
    const isOffline = endpoints.isOffline && endpoints.isDetached;
    const own = { obstacle: obstacle ?? unfit, fitness: machine.fitness, isOffline, isUnknown: standing !== 'Member' };
    await this.#address.update({ ip, neighbors, newerNodes: [...this.#spares.superseded.values()], ...own });
  }

  #findAddressObstacle(ip: string, standing: Standing): string | undefined {
    if (standing === 'Revoked') return 'the machine was removed from the cluster';
    const { items } = this.agent.feeds.subscribe(neighborFeed);
    if (items.size > SITE_NODES_MAX) return `the site has more than ${SITE_NODES_MAX} nodes`;
    const owner = [...items].find(([, { address }]) => address === ip)?.[0];
    return owner ? `it belongs to node ${owner}` : this.ports.holder.findObstacle(ip);
  }

  async #listen(): Promise<void> {
    if (this.#neighborhood.neighbors.size === 0) return this.ports.link.close();
    this.#listenError = await this.ports.link
      .listen((asker) => this.#answer(asker))
      .then(
        () => undefined,
        (error: Error) => error.message,
      );
  }

  /** Only in a small site does a report say more than that the agent and its runtime work. */
  #answer(asker: string): OwnAnswer {
    const { machine, endpoints } = this.agent;
    const { neighbors, isSmallSite } = this.#neighborhood;
    neighbors.get(asker)?.noticeRequest();
    if (!machine.isRuntimeUp) return 'no-runtime';
    if (!isSmallSite) return { pods: [], isDetached: false, unheard: [] };
    const unheard = [...neighbors].flatMap(([name, neighbor]) => (isHeard(neighbor) ? [] : name));
    return { pods: this.#reportPods(asker), isDetached: endpoints.isDetached, unheard, address: this.#address.report };
  }

  #reportPods(asker: string): PodReport[] {
    const { superseded } = this.#spares;
    const pods = this.agent.endpoints.ownPods.map(
      (pod): PodReport => (superseded.has(pod.uid) && pod.state === 'ready' ? { ...pod, state: 'unready' } : pod),
    );
    const isDetached = this.#neighborhood.neighbors.get(asker)?.report?.isDetached;
    return isDetached ? withOrigins(pods, this.agent.pods(), this.#indexServices()) : pods;
  }

  #indexServices(): ServiceIndex {
    const { endpoints, feeds } = this.agent;
    return indexServices(endpoints.isRouted ? feeds.subscribe(endpointSliceFeed).received.values() : []);
  }

  #updateSpares(): void {
    const { agent } = this;
    const neighbors = this.#neighborhood.isSmallSite ? this.#neighborhood.neighbors : new Map<string, Neighbor>();
    const successors = findSuccessors({
      pods: agent.pods(),
      ownReports: agent.endpoints.ownPods,
      reportsOf: (node) => neighbors.get(node)?.report?.pods,
      index: () => this.#indexServices(),
    });
    this.#spares.update(agent.pods(), neighbors, successors);
  }

  #react(): void {
    const { agent } = this;
    agent.endpoints.setNeighbors(this.#views.all, this.#ownPods.refusing);
    this.#services.keepNodeAddresses(agent.endpoints.isDetached);
    this.#updateConditions();
    if (!agent.machine.connected) return;
    for (const uid of this.#spares.started) if (!agent.isDesired(uid)) this.#spares.started.delete(uid);
    if (agent.site.settings?.healing) this.#updateSpares();
    if (!this.#isSaving) void this.#save();
  }

  #updateConditions(): void {
    const { machine } = this.agent;
    const { neighbors, isSmallSite } = this.#neighborhood;
    const before = machine.siteConditions ?? [];
    const unattended = this.#views.unattended.findVouched();
    machine.siteConditions = [
      ...neighborConditions({ neighbors, needsReports: isSmallSite, listenError: this.#listenError, unattended }),
      ...this.#address.conditions,
    ];
    if (!deepEqual(before, machine.siteConditions)) this.agent.statusChanged();
  }

  /** Nothing waits for this, because a full disk must not keep a spare from starting. */
  async #save(): Promise<void> {
    const neighbors = this.#neighborhood.states;
    const started = [...this.#spares.started];
    const record = { neighbors, started, balanced: this.#services.balanced };
    if (deepEqual(record, this.saved)) return;
    this.#isSaving = true;
    try {
      await this.ports.store?.save(record);
      this.agent.logger.info({ neighbors, started }, "the state of the node's neighbors or spares has changed");
      [this.saved, this.#saveError] = [record, undefined];
    } catch (error) {
      const { message } = error as Error;
      if (!this.#saveError)
        this.agent.logger.warn({ error: message }, "failed to save the state of the node's neighbors");
      this.#saveError = message;
    }
    this.#isSaving = false;
  }
}
