/** One site's view of the feeds in this process, shared by the links of all its nodes. */
import { hash } from 'node:crypto';
import type { Bus } from '../../../../bus/bus.js';
import type { Clock, Timer } from '../../../../runtime/process/clock.js';
import { ingressProxyNodeFeed, isIngressProxyNode } from '../../../../schemas/messages/ingress-proxy-node-feed.js';
import { FeedDelivery } from '../feed-delivery.js';
import { FeedState } from '../feed-state.js';
import { computeSiteContent, type SiteContent, servicesInUse } from './site-content.js';
import { type SiteTables, TableQuery } from './site-tables.js';
import { TableReader } from './tracked-table.js';

/** How long a site keeps a Service after its last pod there, so that it outlasts the replacement of that pod. */
const LINGER_MS = 600_000;
const NO_ITEMS: ReadonlyMap<string, never> = new Map<string, never>();

export interface SiteViewDependencies {
  readonly tables: SiteTables;
  readonly bus: Bus;
  readonly clock: Clock;
  /** Called when `update` is due. */
  readonly invalidate: (view: SiteView) => void;
}

export class SiteView {
  /** The nodes that use this view. */
  readonly nodes = new Set<string>();
  readonly #reader = new TableReader(() => this.deps.invalidate(this));
  readonly #deliveries = new Map<string, FeedDelivery>();
  /** When each Service that is no longer in use leaves the site, in ascending order. */
  readonly #lingering = new Map<string, number>();
  #inUse: ReadonlySet<string> = new Set();
  #lingerTimer: Timer | undefined;
  #content: SiteContent;

  constructor(
    readonly site: string,
    private readonly deps: SiteViewDependencies,
  ) {
    this.#content = this.#compute();
  }

  /** `peers` remains the same object while its nodes are unchanged. */
  get content(): SiteContent {
    return this.#content;
  }

  /** If some of the site's nodes are labelled as proxy nodes, the others serve no routes. */
  isProxyNode(node: string): boolean {
    return isIngressProxyNode(this.#itemsOf(ingressProxyNodeFeed.name), node);
  }

  delivery(feed: string): FeedDelivery {
    const known = this.#deliveries.get(feed);
    if (known) return known;
    const { bus, clock } = this.deps;
    const state = new FeedState(feed, clock, `${hash('sha256', this.site, 'base64url').slice(0, 4)}.`);
    state.replace(this.#itemsOf(feed));
    state.begin();
    const delivery = new FeedDelivery(state, bus, clock, false);
    this.#deliveries.set(feed, delivery);
    return delivery;
  }

  /** Computes the view again and sends the differences. Returns whether the peers have changed. */
  update(): boolean {
    const [{ peers }, content] = [this.#content, this.#compute()];
    const hasSamePeers = peers.size === content.peers.size && [...peers].every((node) => content.peers.has(node));
    this.#content = hasSamePeers ? { ...content, peers } : content;
    for (const [feed, { state }] of this.#deliveries) state.replace(this.#itemsOf(feed));
    return !hasSamePeers;
  }

  forget(node: string): void {
    this.nodes.delete(node);
    for (const delivery of this.#deliveries.values()) delivery.forget(node);
  }

  close(): void {
    this.#reader.reset();
    this.#lingerTimer?.cancel();
  }

  #itemsOf(feed: string): ReadonlyMap<string, unknown> {
    return this.#content.feeds.get(feed) ?? NO_ITEMS;
  }

  #compute(): SiteContent {
    this.#reader.reset();
    const query = new TableQuery(this.deps.tables, this.#reader);
    this.#setInUse(servicesInUse(query, this.site));
    return computeSiteContent(query, this.site, [...this.#inUse, ...this.#lingering.keys()]);
  }

  #setInUse(inUse: ReadonlySet<string>): void {
    const { clock, invalidate } = this.deps;
    const nowMs = clock.monotonic();
    for (const [service, untilMs] of this.#lingering)
      if (inUse.has(service) || untilMs <= nowMs) this.#lingering.delete(service);
    for (const service of this.#inUse) if (!inUse.has(service)) this.#lingering.set(service, nowMs + LINGER_MS);
    this.#inUse = inUse;
    const [nextMs] = this.#lingering.values();
    this.#lingerTimer?.cancel();
    if (nextMs !== undefined) this.#lingerTimer = clock.after(nextMs - nowMs, () => invalidate(this));
  }
}
