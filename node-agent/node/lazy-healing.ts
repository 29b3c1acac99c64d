/** Loads `healing/` once the node's site has healing, or there is another node whose endpoints this one routes to. */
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

export class LazyHealing {
  #healing: Promise<{ stop(): void } | void> | undefined;
  #isStopped = false;

  constructor(
    private readonly load: LoadHealing,
    private readonly agent: HealingAgent,
    canHoldSpares: boolean,
  ) {
    agent.machine.canHeal = canHoldSpares;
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
    const { site, logger } = this.agent;
    if (this.#healing || this.#isStopped) return;
    if (!site.settings?.healing && !this.#hasOtherNodes()) return;
    this.#healing = this.load(this.agent).catch((error: Error) => {
      this.#healing = undefined;
      logger.error({ error: error.message }, 'failed to start following the other nodes');
    });
  };

  #hasOtherNodes(): boolean {
    const { site, feeds, endpoints, machine } = this.agent;
    if (!endpoints.isRouted) return false;
    const nodes = site.settings && machine.canHeal ? feeds.subscribe(neighborFeed) : feeds.subscribe(podRangesFeed);
    nodes.onChange(this.#check);
    return nodes.items.size > 1;
  }
}
