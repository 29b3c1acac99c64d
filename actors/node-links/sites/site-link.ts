/** Keeps one node in its machine's site, and its agent informed of the site's settings. */
import { nodeDownSubject } from '../../../bus/subjects.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { Node } from '../../../schemas/meta/object.js';
import { LEASE_SECONDS_ANNOTATION } from '../../../schemas/sites/pod-lease.js';
import { type SiteUpdate, settingsDigest } from '../../../schemas/sites/site-update.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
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

  start(): void {
    this.#unsubscribe = this.deps.sites.onChange((node) => {
      // After a failure, the next heartbeat repairs the settings and the next registration the label.
      if (node === this.self.name) this.#changed().catch(() => undefined);
    });
  }

  stop(): void {
    this.#unsubscribe?.();
  }

  /** Returns the Node to register in place of the one that the agent sent. */
  async labeled(registered: Node): Promise<Node> {
    return withSite(registered, await this.#machineSite());
  }

  /** Returns the reply to a registration. `digest` identifies the agent's settings, if it has any. */
  async register(digest: string | undefined): Promise<SiteUpdate> {
    const update = await this.#update(digest);
    // An agent of an earlier release, or one that has lost its data, does not enforce its predecessor's lease.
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

  /** The machine's credentials are for the site in its record, so a changed label is restored. */
  async #changed(): Promise<void> {
    const { bus, client, name } = this.self;
    const fixed = await this.#machineSite();
    const node = await this.#node();
    if (!node) return;
    const site = this.deps.sites.get(name);
    if (fixed === undefined || fixed === site?.name) return bus.publish(nodeDownSubject(name), { site: site ?? null });
    const patch = { metadata: { labels: { [SITE_LABEL]: fixed } } };
    await client.patch('nodes', name, { patchType: 'merge', patch, target: '' });
  }

  async #machineSite(): Promise<string | undefined> {
    return this.deps.hasMachineRecords ? readMachineSite(this.self.client, this.self.name) : undefined;
  }

  async #node(): Promise<Node | undefined> {
    return (await this.deps.caches.of('nodes')).get(this.self.name)?.object as Node | undefined;
  }
}
