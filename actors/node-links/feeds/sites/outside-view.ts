/**
 * Adapts the broadcast feeds, which the nodes outside all sites receive, to a cluster with sites. A site has no route
 * back to most of these nodes, so they must not send it traffic.
 */
import { ingressProxyNodeFeed } from '../../../../schemas/messages/ingress-proxy-node-feed.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import { peerFeed } from '../../../../schemas/messages/peer-feed.js';
import { podRangesFeed } from '../../../../schemas/messages/pod-ranges-feed.js';
import { endpointSliceFeed } from '../../../../schemas/messages/service-feeds.js';
import type { FeedContent } from '../feed-content.js';
import { sharedPeers } from './site-content.js';
import type { SiteIndex } from './site-index.js';
import { groups, TableQuery } from './site-tables.js';
import { TableReader } from './tracked-table.js';

export class OutsideView {
  readonly #reader: TableReader;
  #peers: ReadonlySet<string> = new Set();

  /** `invalidate` is called when `update` is due. */
  constructor(
    private readonly index: SiteIndex,
    private readonly contents: readonly FeedContent[],
    invalidate: () => void,
  ) {
    this.#reader = new TableReader(invalidate);
    this.update();
    const isInSite = (node: string | undefined) => node !== undefined && index.node(node)?.site !== undefined;
    this.#contentOf(endpointSliceFeed)?.setFilter((slice) => ({
      ...slice,
      ends: slice.ends.filter(({ node }) => !isInSite(node)),
    }));
    this.#contentOf(ingressProxyNodeFeed)?.setFilter((item, node) => (isInSite(node) ? undefined : item));
    this.#contentOf(peerFeed)?.setFilter((item, node) => (isInSite(node) ? undefined : item));
    this.#contentOf(podRangesFeed)?.setFilter((item, node) => ({
      ...item,
      ...(isInSite(node) ? { isInSite: true } : this.#peers.has(node) && { servesSites: true }),
    }));
  }

  update(): void {
    this.#reader.reset();
    const before = this.#peers;
    this.#peers = sharedPeers(new TableQuery(this.index.tables, this.#reader));
    this.#contentOf(podRangesFeed)?.refresh(new Set([...before, ...this.#peers]));
  }

  /** Call after the node has joined or left a site. */
  refresh(node: string): void {
    this.#contentOf(endpointSliceFeed)?.refresh(this.index.tables.slices.read(groups.node(node)).keys());
    this.#contentOf(ingressProxyNodeFeed)?.refresh([node]);
    this.#contentOf(peerFeed)?.refresh([node]);
    this.#contentOf(podRangesFeed)?.refresh([node]);
  }

  #contentOf<Item>(feed: NodeFeed<Item>): FeedContent<Item> | undefined {
    return this.contents.find((content) => content.feed === feed) as FeedContent<Item> | undefined;
  }
}
