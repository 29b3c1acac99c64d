/** Keeps one node in its machine's site, and its agent informed of the site's settings. */
import { nodeDownSubject } from '../../../bus/subjects.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { Node } from '../../../schemas/meta/object.js';
import { LEASE_SECONDS_ANNOTATION } from '../../../schemas/sites/pod-lease.js';
import { withReservation } from '../../../schemas/sites/reservation.js';
import { type SiteUpdate, settingsDigest } from '../../../schemas/sites/site-update.js';
import { SITE_LABEL, siteOfNode } from '../../../schemas/sites/site.js';
import { recordPodLease } from './grant-pod-lease.js';
import { readMachineSite, withSite } from './node-membership.js';
import type { NodeSites } from './node-sites.js';

export interface SiteLinkDependencies {
  readonly caches: ResourceCaches;
  readonly sites: NodeSites;
  /** False in a single-process cluster, which no machine can join. */
  readonly hasMachineRecords: boolean;
}

export class SiteLink {
  #unsubscribe: (() => void) | undefined;

  constructor(
    private readonly self: ActorContext,
    private readonly deps: SiteLinkDependencies,
  ) {}

  /** Returns the site in the record of the node's machine, if there is one. Throws StatusError. */
  async readMachineSite(): Promise<string | undefined> {
    return this.deps.hasMachineRecords ? readMachineSite(this.self.client, this.self.name) : undefined;
  }

  /** Call before the agent is served, so that a wrong label never gives it anything from outside its machine's site. */
  start(machineSite: string | undefined): void {
    const { sites } = this.deps;
    sites.pin(this.self.name, machineSite);
    // After a failure, the next heartbeat repairs the settings and the next registration the label.
    this.#unsubscribe = sites.onChange((node) => {
      if (node === this.self.name) this.#changed().catch(() => undefined);
    });
    this.#restoreLabel(machineSite).catch(() => undefined);
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.deps.sites.pin(this.self.name, undefined);
  }

  /** Returns the Node to register in place of the one that the agent sent. */
  async labeled(registered: Node): Promise<Node> {
    const site = await this.#pinMachineSite();
    // A new node needs its taint from the start, or pending pods and DaemonSets would be there before it.
    return withReservation(withSite(registered, site), site ? await this.deps.sites.freshSite(site) : undefined);
  }

  /** Returns the reply to a registration. `digest` identifies the agent's settings, if it has any. */
  async register(digest: string | undefined): Promise<SiteUpdate> {
    const update = await this.#update(digest);
    // An agent without settings, such as one that has lost its data, does not enforce its predecessor's lease.
    const { annotations } = (await this.#node())?.metadata ?? {};
    if (digest === undefined && annotations?.[LEASE_SECONDS_ANNOTATION]) await recordPodLease(this.self, undefined);
    return update;
  }

  /** Returns the reply to a heartbeat, which has the settings if the agent has missed a change. */
  async repair(digest: string | undefined): Promise<SiteUpdate> {
    const { sites } = this.deps;
    await sites.load();
    return settingsDigest(sites.get(this.self.name)) === digest ? {} : this.#update(digest);
  }

  async #update(digest: string | undefined): Promise<SiteUpdate> {
    const site = await this.deps.sites.fresh(this.self.name);
    return site || digest !== undefined ? { site: site ?? null } : {};
  }

  async #changed(): Promise<void> {
    const { bus, name } = this.self;
    await this.#restoreLabel(await this.#pinMachineSite());
    if (await this.#node()) bus.publish(nodeDownSubject(name), { site: this.deps.sites.get(name) ?? null });
  }

  /** The machine's credentials are for the site in its record. */
  async #restoreLabel(site: string | undefined): Promise<void> {
    const node = site === undefined ? undefined : await this.#node();
    if (!node || siteOfNode(node) === site) return;
    const patch = { metadata: { labels: { [SITE_LABEL]: site } } };
    await this.self.client.patch('nodes', this.self.name, { patchType: 'merge', patch, target: '' });
  }

  /** The record changes if the machine is removed and joins again. */
  async #pinMachineSite(): Promise<string | undefined> {
    const site = await this.readMachineSite();
    if (this.#unsubscribe) this.deps.sites.pin(this.self.name, site);
    return site;
  }

  async #node(): Promise<Node | undefined> {
    return (await this.deps.caches.of('nodes')).get(this.self.name)?.object as Node | undefined;
  }
}
