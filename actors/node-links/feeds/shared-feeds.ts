/**
 * A process's shared feeds, used by its node-links and by the one actor in the cluster that broadcasts changes. Each
 * feed is loaded on first use. A node in a site gets that site's view instead of the broadcast.
 */
import type { Bus } from '../../../bus/bus.js';
import { nodesSubject } from '../../../bus/subjects.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { NodeFeed } from '../../../schemas/messages/node-link-feeds.js';
import type { PodsByNode } from '../pods-by-node.js';
import type { NodeSites } from '../sites/node-sites.js';
import { FeedContent } from './feed-content.js';
import { FeedDelivery } from './feed-delivery.js';
import { LazySiteFeeds } from './sites/lazy-site-feeds.js';

export interface SharedFeedsDependencies {
  readonly caches: ResourceCaches;
  readonly pods: PodsByNode;
  readonly sites: NodeSites;
  readonly bus: Bus;
  readonly clock: Clock;
}

export class SharedFeeds {
  readonly siteFeeds: LazySiteFeeds;
  readonly #feeds: ReadonlyMap<string, FeedDelivery<FeedContent>>;

  constructor(
    declared: readonly NodeFeed<unknown>[],
    private readonly deps: SharedFeedsDependencies,
  ) {
    const { caches, bus, clock } = deps;
    const contents = declared.map((feed) => new FeedContent(feed, caches, clock));
    this.#feeds = new Map(contents.map((content) => [content.name, new FeedDelivery(content, bus, clock, true)]));
    this.siteFeeds = new LazySiteFeeds({ ...deps, contents });
    deps.sites.onMove((node) => this.#stopDirect(node));
  }

  /**
   * Broadcasts every change to all agents until the returned function is called. Only one process in a cluster does
   * this. Rejects while the store is unavailable.
   */
  async publish(): Promise<() => void> {
    const contents = [...this.#feeds.values()].map(({ state }) => state);
    await this.siteFeeds.load();
    await Promise.all(contents.map((content) => content.load()));
    const unsubscribers = contents.map((content) =>
      content.onDifference((difference) => this.deps.bus.publish(nodesSubject(content.name), difference)),
    );
    return () => {
      for (const end of unsubscribers) end();
    };
  }

  /**
   * Handles the feed positions in a node's heartbeat. Returns the feeds that this process tracks; unknown ones come
   * from a newer agent. `refused` lists the feeds whose subjects the node may not subscribe to. Never rejects: while
   * the store is unavailable the feed is skipped, and the next heartbeat retries.
   */
  async handleHeartbeat(
    node: string,
    positions: Readonly<Record<string, string>>,
    refused: readonly string[] = [],
  ): Promise<string[]> {
    const followed: string[] = [];
    // Without a Node, the agent's site is unknown, and so is what it may read.
    if (!(await this.siteFeeds.loadFor(node).catch(() => false))) return followed;
    for (const [name, position] of Object.entries(positions)) {
      const broadcast = this.#feeds.get(name);
      if (!broadcast) continue;
      try {
        if (this.deps.sites.isOutside(node)) await broadcast.state.load();
      } catch {
        continue;
      }
      const delivery = this.#deliveryOf(node, name);
      if (!delivery) continue;
      delivery.handleHeartbeat(node, position, delivery !== broadcast || refused.includes(name));
      followed.push(name);
    }
    return followed;
  }

  /** Whether the node's view of a feed has changed since a position that `handleHeartbeat` has handled. */
  isBehind(node: string, feed: string, position: string): boolean {
    return this.#deliveryOf(node, feed)?.state.hasGapAt(position) ?? false;
  }

  /** Called when the node's link stops in this process. */
  forget(node: string): void {
    this.#stopDirect(node);
    this.siteFeeds.forget(node);
  }

  /** Returns the view of a feed that the node receives, or undefined while that is not known. */
  #deliveryOf(node: string, name: string): FeedDelivery | undefined {
    return this.deps.sites.isOutside(node) ? this.#feeds.get(name) : this.siteFeeds.viewOf(node)?.delivery(name);
  }

  #stopDirect(node: string): void {
    for (const delivery of this.#feeds.values()) delivery.forget(node);
  }
}
