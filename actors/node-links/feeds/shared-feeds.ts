/**
 * A process's shared feeds, used by its node-links and by the one actor in the cluster that broadcasts changes. Each
 * feed is loaded on first use.
 */
import type { Bus } from '../../../bus/bus.js';
import { nodesSubject } from '../../../bus/subjects.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { NodeFeed } from '../../../schemas/messages/node-link-feeds.js';
import { FeedContent } from './feed-content.js';
import { FeedRelay } from './feed-relay.js';
import { FeedRepair } from './feed-repair.js';

interface SharedFeed {
  readonly content: FeedContent;
  readonly repair: FeedRepair;
  readonly relay: FeedRelay;
}

export class SharedFeeds {
  readonly #feeds: ReadonlyMap<string, SharedFeed>;

  constructor(
    declared: readonly NodeFeed<unknown>[],
    caches: ResourceCaches,
    private readonly bus: Bus,
    clock: Clock,
  ) {
    const feeds = declared.map((feed) => {
      const content = new FeedContent(feed, caches, clock);
      const [repair, relay] = [new FeedRepair(content, bus, clock), new FeedRelay(content, bus)];
      return [feed.name, { content, repair, relay }] as const;
    });
    this.#feeds = new Map(feeds);
  }

  /**
   * Broadcasts every change to all agents until the returned function is called. Only one process in a cluster does
   * this. Rejects while the store is unavailable.
   */
  async publish(): Promise<() => void> {
    const contents = [...this.#feeds.values()].map(({ content }) => content);
    await Promise.all(contents.map((content) => content.load()));
    const unsubscribers = contents.map((content) =>
      content.onDifference((difference) => this.bus.publish(nodesSubject(content.feed.name), difference)),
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
    for (const [name, position] of Object.entries(positions)) {
      const feed = this.#feeds.get(name);
      if (!feed) continue;
      if (refused.includes(name)) feed.relay.add(node);
      else feed.relay.remove(node);
      try {
        await feed.content.load();
        feed.repair.handleHeartbeat(node, position);
        followed.push(name);
      } catch {
        continue;
      }
    }
    return followed;
  }

  /** Called when the node's link stops in this process. */
  forget(node: string): void {
    for (const { relay } of this.#feeds.values()) relay.remove(node);
  }
}
