/** Keeps one node's agent informed of its site's settings. */
import { nodeDownSubject } from '../../../bus/subjects.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { type SiteUpdate, settingsDigest } from '../../../schemas/sites/site-update.js';
import type { NodeSites } from './node-sites.js';

export class SiteLink {
  #unsubscribe: (() => void) | undefined;

  constructor(
    private readonly self: ActorContext,
    private readonly sites: NodeSites,
  ) {}

  start(): void {
    const { bus, name } = this.self;
    this.#unsubscribe = this.sites.onChange((node) => {
      if (node === name) bus.publish(nodeDownSubject(name), { site: this.sites.get(name) ?? null });
    });
  }

  stop(): void {
    this.#unsubscribe?.();
  }

  /** Returns the reply to a registration. `digest` identifies the agent's settings, if it has any. */
  async register(digest: string | undefined): Promise<SiteUpdate> {
    const site = await this.sites.fresh(this.self.name);
    return site || digest !== undefined ? { site: site ?? null } : {};
  }

  /** Returns the reply to a heartbeat, which has the settings if the agent has missed a change. */
  async repair(digest: string | undefined): Promise<SiteUpdate> {
    await this.sites.load();
    return settingsDigest(this.sites.get(this.self.name)) === digest ? {} : this.register(digest);
  }
}
