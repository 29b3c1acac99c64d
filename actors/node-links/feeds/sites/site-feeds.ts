/** Keeps a view for each site that has a node-link in this process, and updates those that a change affects. */
import type { FeedContent } from '../feed-content.js';
import type { SharedFeedsDependencies } from '../shared-feeds.js';
import { tryItem } from '../../../../runtime/process/skipped-items.js';
import { OutsideView } from './outside-view.js';
import { SiteIndex } from './site-index.js';
import { SiteView } from './site-view.js';

/** Debounce delay. A pod's change is followed by those of its slices. */
const COLLECT_MS = 20;
/** A change of a shared Service affects every site. Updating them in batches keeps the process responsive. */
const VIEWS_PER_TURN = 100;

export interface SiteFeedsDependencies extends SharedFeedsDependencies {
  /** The broadcast feeds. */
  readonly contents: readonly FeedContent[];
}

export class SiteFeeds {
  readonly #bySite = new Map<string, SiteView>();
  readonly #byNode = new Map<string, SiteView>();
  readonly #outside: OutsideView;
  readonly #stale = new Set<SiteView | OutsideView>();
  #isScheduled = false;

  private constructor(
    private readonly deps: SiteFeedsDependencies,
    private readonly index: SiteIndex,
    private readonly onPeersChange: () => void,
  ) {
    this.#outside = new OutsideView(index, deps.contents, () => this.#invalidate(this.#outside));
    index.onNodeMoved = (node) => {
      this.#outside.refresh(node);
      onPeersChange();
    };
  }

  /** Rejects while the store is unavailable. */
  static async open(deps: SiteFeedsDependencies, onPeersChange: () => void): Promise<SiteFeeds> {
    return new SiteFeeds(deps, await SiteIndex.open(deps.caches, deps.pods), onPeersChange);
  }

  /** Returns the current view of the node's site, or undefined if the node is in none. */
  viewOf(node: string): SiteView | undefined {
    const view = this.#byNode.get(node) ?? this.#attach(node);
    if (view && this.#stale.has(view)) this.#update(view);
    return view;
  }

  /** Sends the node nothing more. Idempotent. */
  forget(node: string): void {
    const view = this.#byNode.get(node);
    if (!view) return;
    this.#byNode.delete(node);
    view.forget(node);
    if (view.nodes.size > 0) return;
    view.close();
    this.#bySite.delete(view.site);
    this.#stale.delete(view);
  }

  #attach(node: string): SiteView | undefined {
    const site = this.deps.sites.siteOf(node);
    if (site === undefined) return undefined;
    const { bus, clock } = this.deps;
    const { tables } = this.index;
    const view = this.#bySite.get(site) ?? new SiteView(site, { tables, bus, clock, invalidate: this.#invalidate });
    view.nodes.add(node);
    this.#bySite.set(site, view);
    this.#byNode.set(node, view);
    return view;
  }

  readonly #invalidate = (view: SiteView | OutsideView): void => {
    this.#stale.add(view);
    this.#updateAfter(COLLECT_MS);
  };

  #updateAfter(delayMs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.deps.clock.after(delayMs, () => {
      this.#isScheduled = false;
      for (const view of [...this.#stale].slice(0, VIEWS_PER_TURN))
        tryItem('site-feeds', view instanceof SiteView ? `sites/${view.site}` : 'nodes outside sites', () =>
          this.#update(view),
        );
      if (this.#stale.size > 0) this.#updateAfter(0);
    });
  }

  #update(view: SiteView | OutsideView): void {
    this.#stale.delete(view);
    if (view instanceof OutsideView) view.update();
    else if (view.update()) this.onPeersChange();
  }
}
