/** Loads the sites' feeds and their code only once a node is in a site. */
import { loadOnce } from '../follow-type.js';
import type { SiteFeeds, SiteFeedsDependencies } from './site-feeds.js';
import type { SiteView } from './site-view.js';

const NO_PEERS: ReadonlySet<string> = new Set();

export class LazySiteFeeds {
  readonly #listeners = new Set<() => void>();
  #feeds: SiteFeeds | undefined;

  constructor(private readonly deps: SiteFeedsDependencies) {
    deps.sites.onMove((node) => {
      this.forget(node);
      if (deps.sites.hasSites) this.#open().catch(() => {}); // The next heartbeat retries.
    });
  }

  /** Call before the other methods. Rejects while the store is unavailable; the next call retries. */
  async load(): Promise<void> {
    await this.deps.sites.load();
    if (this.deps.sites.hasSites) await this.#open();
  }

  /** Like `load`, and returns whether the Node exists. */
  async loadFor(node: string): Promise<boolean> {
    const isRegistered = await this.deps.sites.isRegistered(node);
    await this.load();
    return isRegistered;
  }

  /** Returns the view of the node's site, which is kept up to date until `forget`. */
  viewOf(node: string): SiteView | undefined {
    return this.#feeds?.viewOf(node);
  }

  /** Returns the nodes whose pods can reach this node's pods, or undefined if that is not limited. */
  peersOf(node: string): ReadonlySet<string> | undefined {
    const { sites } = this.deps;
    return !sites.hasSites || sites.isOutside(node) ? undefined : (this.viewOf(node)?.content.peers ?? NO_PEERS);
  }

  forget(node: string): void {
    this.#feeds?.forget(node);
  }

  /** The listener is called when a node joins or leaves a site, or a site's peers change. */
  onPeersChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  readonly #open = loadOnce(async () => {
    const { SiteFeeds: Feeds } = await import('./site-feeds.js');
    const notify = () => {
      for (const listener of this.#listeners) listener();
    };
    this.#feeds = await Feeds.open(this.deps, notify);
    notify();
  });
}
