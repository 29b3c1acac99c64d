/** Knows which nodes are in a site, and loads the sites' feeds and their code only once there is such a node. */
import type { ResourceCache } from '../../../../runtime/views/resource-cache.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { followType, loadOnce } from '../follow-type.js';
import type { SiteFeeds, SiteFeedsDependencies } from './site-feeds.js';
import type { SiteView } from './site-view.js';

const NO_PEERS: ReadonlySet<string> = new Set();

export class LazySiteFeeds {
  readonly #listeners = new Set<() => void>();
  #nodes: ResourceCache | undefined;
  #hasSites = false;
  #feeds: SiteFeeds | undefined;

  /** `onExcluded` is called for a node that may not receive the broadcast content: it is in a site, or deleted. */
  constructor(
    private readonly deps: SiteFeedsDependencies,
    private readonly onExcluded: (node: string) => void,
  ) {}

  /** Call before the other methods. Rejects while the store is unavailable; the next call retries. */
  async load(): Promise<void> {
    await this.#followNodes();
    if (this.#hasSites) await this.#open();
  }

  /** Like `load`, and returns whether the Node exists. */
  async isRegistered(node: string): Promise<boolean> {
    await this.#followNodes();
    if (!this.#nodes!.get(node)) await this.#nodes!.fresh(); // The agent may have registered just now.
    await this.load();
    return this.#nodes!.get(node) !== undefined;
  }

  /** Whether the Node exists and is in no site. */
  isOutside(node: string): boolean {
    return this.#nodes?.get(node) !== undefined && !this.isInSite(node);
  }

  isInSite(node: string): boolean {
    return Boolean(this.#nodes?.get(node)?.labels?.[SITE_LABEL]);
  }

  /** Returns the view of the node's site, which is kept up to date until `forget`. */
  viewOf(node: string): SiteView | undefined {
    return this.#feeds?.viewOf(node);
  }

  /** Returns the nodes whose pods can reach this node's pods, or undefined if that is not limited. */
  peersOf(node: string): ReadonlySet<string> | undefined {
    return !this.#hasSites || this.isOutside(node) ? undefined : (this.viewOf(node)?.content.peers ?? NO_PEERS);
  }

  forget(node: string): void {
    this.#feeds?.forget(node);
  }

  /** The listener is called when a node joins or leaves a site, or a site's peers change. */
  onPeersChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  readonly #followNodes = loadOnce(async () => {
    const { caches } = this.deps;
    this.#nodes = await caches.of('nodes');
    await followType(caches, { type: 'nodes' }, (entries) => {
      for (const node of entries.keys()) {
        if (this.isOutside(node)) continue;
        this.#hasSites ||= this.isInSite(node);
        this.onExcluded(node);
      }
      if (this.#hasSites) this.#open().catch(() => {}); // The next heartbeat retries.
    });
  });

  readonly #open = loadOnce(async () => {
    const { SiteFeeds: Feeds } = await import('./site-feeds.js');
    const notify = () => {
      for (const listener of this.#listeners) listener();
    };
    this.#feeds = await Feeds.open(this.deps, notify);
    notify();
  });
}
