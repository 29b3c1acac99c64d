/**
 * Loads `healing/` once the node's site has healing, there is another node whose endpoints this one routes to, or the
 * container runtime fails.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { podRangesFeed } from '../../schemas/messages/pod-ranges-feed.js';
import { neighborFeed } from '../../schemas/sites/neighbors.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { LocalEndpoints } from '../offline/local-endpoints.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { Machine } from './machine.js';
import type { SiteMembership } from './site-membership.js';

export interface HealingAgent {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly site: SiteMembership;
  readonly feeds: Pick<FeedSubscriptions, 'subscribe'>;
  readonly machine: Machine;
  readonly endpoints: LocalEndpoints;
  pods(): Iterable<PodWorker>;
  isDesired(uid: string): boolean;
  statusChanged(): void;
}

export type LoadHealing = (agent: HealingAgent) => Promise<{ stop(): void }>;

export interface HealingRole {
  /** False if the node watches others, but cannot take part in its site's healing. */
  readonly canHoldSpares?: boolean;
  /** The node cannot have neighbors, so it watches only its own pods. */
  readonly isAlone?: boolean;
}

export class LazyHealing {
  #healing: Promise<{ stop(): void } | void> | undefined;
  #isStopped = false;
  #hasLostRuntime = false;

  constructor(
    private readonly load: LoadHealing,
    private readonly agent: HealingAgent,
    private readonly role: HealingRole,
  ) {
    agent.machine.canHeal = !role.isAlone && (role.canHoldSpares ?? true);
    agent.machine.onRuntimeDown = () => {
      this.#hasLostRuntime ||= agent.machine.connected;
      if (this.#hasLostRuntime) this.#check();
    };
    agent.site.onChange(this.#check);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    if (this.#healing) (await this.#healing)?.stop();
  }

  /** A refused copy of a node must not speak to its neighbors, or take the site's address. */
  async setEnabled(isEnabled: boolean): Promise<void> {
    this.#isStopped = !isEnabled;
    if (isEnabled) return this.#check();
    const healing = this.#healing;
    this.#healing = undefined;
    (await healing)?.stop();
  }

  readonly #check = (): void => {
    const { logger } = this.agent;
    if (this.#healing || this.#isStopped || !this.#isNeeded()) return;
    this.#healing = this.load(this.agent).catch((error: Error) => {
      this.#healing = undefined;
      logger.error({ error: error.message }, 'failed to start following the other nodes');
    });
  };

  #isNeeded(): boolean {
    if (this.#hasLostRuntime) return true;
    return !this.role.isAlone && (Boolean(this.agent.site.settings?.healing) || this.#hasOtherNodes());
  }

  #hasOtherNodes(): boolean {
    const { site, feeds, endpoints, machine } = this.agent;
    if (!endpoints.isRouted) return false;
    const nodes = site.settings && machine.canHeal ? feeds.subscribe(neighborFeed) : feeds.subscribe(podRangesFeed);
    nodes.onChange(this.#check);
    return nodes.items.size > 1;
  }
}
