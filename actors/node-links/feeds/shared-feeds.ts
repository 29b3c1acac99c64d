/** The feeds of a process, for its node-links and for the one actor of the cluster that tells agents of changes. A feed costs nothing here before it is used. */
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

  /** Tells all agents of each change, until ended. One process of a cluster does. Rejects while the store is away. */
  async publish(): Promise<() => void> {
    const contents = [...this.#feeds.values()].map(({ content }) => content);
    await Promise.all(contents.map((content) => content.load()));
    const ends = contents.map((content) =>
      content.onDifference((difference) => this.bus.publish(nodesSubject(content.feed.name), difference)),
    );
    return () => {
      for (const end of ends) end();
    };
  }

  /**
   * A node's heartbeat has named the positions of its copies (`[feed, position]`). Answers the feeds that are followed here; others are those of a newer agent.
   * `refused`: the feeds whose subjects it may not hear.
   * Never rejects: while the store is away nothing is found, and the next heartbeat tries again.
   */
  async heard(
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
        feed.repair.heard(node, position);
        followed.push(name);
      } catch {
        continue;
      }
    }
    return followed;
  }

  /** The node's link has left this process. */
  forget(node: string): void {
    for (const { relay } of this.#feeds.values()) relay.remove(node);
  }
}
