/** Follows the node's neighbors, and lets its endpoints, its spares and the site's address react to them. */
import type { Timer } from '../../runtime/process/clock.js';
import { INITIAL_POSITION } from '../../schemas/messages/node-link-feeds.js';
import { serviceFeed } from '../../schemas/messages/service-feeds.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import {
  NEIGHBOR_PORT,
  NEIGHBORS_CONDITION,
  type NeighborItem,
  type NeighborReport,
  neighborFeed,
  SITE_NODES_MAX,
} from '../../schemas/sites/neighbors.js';
import type { SubscribedFeed } from '../feeds/subscribed-feed.js';
import type { HealingAgent } from '../node/lazy-healing.js';
import type { ConditionTuple } from '../node/pressure.js';
import type { Saved } from '../node/site-store.js';
import { ASK_INTERVAL_MS, Neighbor, type NeighborState } from './neighbor.js';
import { isHeard, SiteAddress } from './site-address.js';
import type { AddressHolder, NeighborLink } from './site-network.js';
import { SiteServices } from './site-services.js';
import { SpareStarter } from './spare-starter.js';

/** For this many heartbeats, a node may not notice that it is offline. */
const UNNOTICED_HEARTBEATS = 4;

/** What outlasts a reboot. */
export interface HealingRecord {
  readonly neighbors: readonly { readonly name: string; readonly address: string; readonly state: NeighborState }[];
  /** The UIDs of the started spares. */
  readonly started: readonly string[];
  /** The LoadBalancer Services that the site's address serves. */
  readonly balanced: readonly string[];
}

export interface HealingPorts {
  readonly link: NeighborLink;
  readonly holder: AddressHolder;
  readonly store?: Saved<HealingRecord> | undefined;
}

export class SiteHealing {
  readonly #feed: SubscribedFeed<NeighborItem>;
  readonly #neighbors = new Map<string, Neighbor>();
  readonly #spares: SpareStarter;
  readonly #address: SiteAddress;
  readonly #services: SiteServices;
  #items: ReadonlyMap<string, NeighborItem> = new Map();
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
    this.#feed = agent.feeds.subscribe(neighborFeed);
    this.#spares = new SpareStarter(agent.clock, new Set(saved.started));
    this.#address = new SiteAddress(agent.nodeName, ports.holder, agent.clock);
    this.#services = new SiteServices(() => agent.feeds.subscribe(serviceFeed), saved.balanced);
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
    this.#timer?.cancel();
    for (const neighbor of this.#neighbors.values()) neighbor.stop();
    this.ports.link.close();
    this.ports.holder.close();
  }

  async #tick(): Promise<void> {
    const { clock, machine, site } = this.agent;
    this.#followFeed();
    this.#react();
    const ip = site.settings?.healing?.address;
    const obstacle = ip && this.#findAddressObstacle(ip);
    this.#services.serveAt(obstacle || this.#address.isForeign ? undefined : ip);
    await this.#listen();
    if (this.#isStopped) return;
    // A starting agent leaves the address alone until it knows its neighbors and its containers.
    if (machine.connected && this.#feed.position !== INITIAL_POSITION) {
      const unfit = machine.isRuntimeUp && !machine.isShuttingDown ? undefined : 'the node is not ready';
      await this.#address.update({
        ip,
        neighbors: this.#neighbors,
        obstacle: obstacle ?? unfit,
        fitness: machine.fitness,
      });
    }
    if (this.#isStopped) return;
    const before = machine.siteConditions ?? [];
    machine.siteConditions = [...this.#neighborConditions(), ...this.#address.conditions];
    if (!deepEqual(before, machine.siteConditions)) this.agent.statusChanged();
    this.#timer = clock.after(ASK_INTERVAL_MS, () => void this.#tick());
  }

  #findAddressObstacle(ip: string): string | undefined {
    const { items } = this.#feed;
    if (items.size > SITE_NODES_MAX) return `the site has more than ${SITE_NODES_MAX} nodes`;
    const owner = [...items].find(([, { address }]) => address === ip)?.[0];
    return owner ? `it belongs to node ${owner}` : this.ports.holder.findObstacle(ip);
  }

  #followFeed(): void {
    const { clock, nodeName, site } = this.agent;
    const { link } = this.ports;
    const all = site.settings && this.#feed.items.size <= SITE_NODES_MAX ? [...this.#feed.items] : [];
    const items = new Map(all.filter(([name]) => name !== nodeName));
    if (deepEqual([...items], [...this.#items])) return;
    for (const [name, neighbor] of this.#neighbors) {
      if (items.get(name)?.address === this.#items.get(name)?.address) continue;
      neighbor.stop();
      this.#neighbors.delete(name);
    }
    link.setNeighbors((this.#items = items));
    for (const [name, { address }] of items) {
      if (this.#neighbors.has(name)) continue;
      const known = this.saved.neighbors.find((one) => one.name === name && one.address === address);
      const deps = { clock, ask: () => link.ask(name), onAnswer: () => this.#react() };
      this.#neighbors.set(name, new Neighbor(known?.state ?? 'unreached', deps));
    }
  }

  async #listen(): Promise<void> {
    if (this.#neighbors.size === 0) return this.ports.link.close();
    this.#listenError = await this.ports.link
      .listen((asker) => this.#report(asker))
      .then(
        () => undefined,
        (error: Error) => error.message,
      );
  }

  /** Without its runtime, the agent does not know its pods. */
  #report(asker: string): NeighborReport | undefined {
    const { machine, endpoints } = this.agent;
    if (!machine.isRuntimeUp) return undefined;
    this.#neighbors.get(asker)?.noticeRequest();
    const unheard = [...this.#neighbors].flatMap(([name, neighbor]) => (isHeard(neighbor) ? [] : name));
    return { pods: endpoints.ownPods, isDetached: endpoints.isDetached, unheard, address: this.#address.report };
  }

  #react(): void {
    const { agent } = this;
    const heartbeatMs = (agent.site.settings?.heartbeatSeconds ?? 0) * 1_000;
    agent.endpoints.setNeighbors(
      Array.from(this.#neighbors, ([node, { state, report, isMute, attachedMs }]) => ({
        node,
        isLost: state === 'lost',
        hasReturned: attachedMs < UNNOTICED_HEARTBEATS * heartbeatMs,
        report: isMute && !agent.endpoints.isDetached ? undefined : report,
      })),
    );
    if (!agent.machine.connected) return;
    for (const uid of this.#spares.started) if (!agent.isDesired(uid)) this.#spares.started.delete(uid);
    if (agent.site.settings?.healing) this.#spares.update(agent.pods(), this.#neighbors);
    if (!this.#isSaving) void this.#save();
  }

  /** Nothing waits for this, because a full disk must not keep a spare from starting. */
  async #save(): Promise<void> {
    const neighbors = Array.from(this.#items, ([name, { address }]) => ({
      name,
      address,
      state: this.#neighbors.get(name)!.state,
    }));
    const started = [...this.#spares.started];
    const record = { neighbors, started, balanced: this.#services.balanced };
    if (deepEqual(record, this.saved)) return;
    this.#isSaving = true;
    try {
      await this.ports.store?.save(record);
      this.agent.logger.info({ neighbors, started }, "the state of the site's nodes or spares has changed");
      [this.saved, this.#saveError] = [record, undefined];
    } catch (error) {
      const { message } = error as Error;
      if (!this.#saveError) this.agent.logger.warn({ error: message }, "failed to save the state of the site's nodes");
      this.#saveError = message;
    }
    this.#isSaving = false;
  }

  #neighborConditions(): ConditionTuple[] {
    if (this.#neighbors.size === 0) return [];
    const namesIn = (wanted: NeighborState): string =>
      [...this.#neighbors].flatMap(([name, { state }]) => (state === wanted ? name : [])).join(', ');
    const [unreached, lost] = [namesIn('unreached'), namesIn('lost')];
    const failed = (reason: string, message: string): ConditionTuple[] => [
      [NEIGHBORS_CONDITION, 'False', reason, message],
    ];
    if (this.#listenError) return failed('ListenFailed', `cannot answer its neighbors: ${this.#listenError}`);
    if (unreached)
      return failed('NeverReached', `has never had an answer from ${unreached} on TCP port ${NEIGHBOR_PORT}`);
    if (lost) return failed('NeighborLost', `gets no answer from ${lost}`);
    const mute = [...this.#neighbors].flatMap(([name, { isMute }]) => (isMute ? name : [])).join(', ');
    if (mute) return failed('NoReports', `gets no reports from the agent of ${mute} on TCP port ${NEIGHBOR_PORT}`);
    return [[NEIGHBORS_CONDITION, 'True', 'NeighborsAnswer', 'all other nodes of the site answer']];
  }
}
