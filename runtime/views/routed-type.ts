/**
 * Limits a host's cache of one type to the routes that its readers hold (docs/concepts/protocol.md, Routes). A change on
 * another route reaches the cache as a marker, so revisions stay gapless and the ordinary change feed finds and repairs
 * gaps. When the routes change, only the objects on the added ones are loaded (route-changes.ts).
 */
import type { Bus, EventHandler, Subscription } from '../../bus/bus.js';
import { changesSubject, routedSubject } from '../../bus/subjects.js';
import type { ChangeEntry, ChangesMessage, RoutedMessage } from '../../schemas/messages/changes.js';
import type { Clock, Timer } from '../process/clock.js';
import {
  ALL_ROUTES,
  covers,
  isOnRoutes,
  limitToRoutes,
  NO_ROUTES,
  normalize,
  type RoutedState,
  type Routes,
} from './pod-routes.js';
import { isSummary } from '../../schemas/messages/pod-summary.js';

export interface RoutedTypeDependencies {
  readonly bus: Pick<Bus, 'subscribe'>;
  readonly clock: Clock;
  readonly host: string;
  readonly type: string;
  /** Tells the other hosts which routes to send. Undefined if this host needs no routed messages. */
  readonly announce: (routes: Routes | undefined) => void;
  /** A host without peers soon needs all routes, and would load the type in several steps. */
  readonly isOnlyHost?: () => boolean;
  /** Returns the feed of the cache. Throws ServiceUnavailableError if there is none. */
  readonly feed: () => RoutedFeed;
}

export interface RoutedFeed {
  /** See ChangeFeed.refilter. */
  refilter(change: () => void): Promise<void>;
  /** Removes the objects that are on none of these routes. */
  dropOthers(current: Routes): Promise<void>;
  /** Adds the objects on the missing routes. Throws ServiceUnavailableError. */
  load(routes: { readonly current: Routes; readonly missing: Routes }): Promise<void>;
}

/** How long routes stay after their last reader, which may only be restarting. */
const UNUSED_MS = 10_000;

export class RoutedType {
  /** The number of readers of each set of routes. */
  readonly #holds = new Map<Routes, number>();
  /** The routes whose changes are applied to the cache. */
  #current = ALL_ROUTES;
  /** The routes of which the cache has every object. Fewer than the current ones during a load, and after a failed one. */
  #complete = ALL_ROUTES;
  #handler: EventHandler | undefined;
  #subscription: Subscription | undefined;
  #changing: Promise<void> | undefined;
  #narrowTimer: Timer | undefined;

  constructor(private readonly dependencies: RoutedTypeDependencies) {}

  get current(): Routes {
    return this.#current;
  }

  /** Keeps routes in the cache until the returned function is called, which is idempotent. */
  hold(routes: Routes): () => void {
    this.#holds.set(routes, (this.#holds.get(routes) ?? 0) + 1);
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      const left = this.#holds.get(routes)! - 1;
      if (left > 0) return void this.#holds.set(routes, left);
      this.#holds.delete(routes);
      this.#narrowLater();
    };
  }

  /** Keeps routes in the cache for good. Idempotent. */
  pin(routes: Routes): void {
    this.#holds.set(routes, Number.POSITIVE_INFINITY);
  }

  /** Resolves when the loaded cache has every object of routes that are held. Throws ServiceUnavailableError. */
  async load(routes: Routes): Promise<void> {
    while (!covers(this.#complete, routes) && this.#holds.has(routes))
      await this.#change(() => normalize(this.#current | this.#wanted()));
  }

  /** Delivers the cache's changes as ChangesMessages. Call it right before the cache's first load. */
  follow(handler: EventHandler): Subscription {
    this.#handler = handler;
    this.#switchTo(this.#wanted());
    this.#complete = this.#current;
    if (this.#needed() !== this.#current) this.#narrowLater();
    return {
      unsubscribe: () => {
        this.#handler = undefined;
        this.#narrowTimer?.cancel();
        this.#narrowTimer = undefined;
        this.#switchTo(ALL_ROUTES);
      },
    };
  }

  /** Replaces the changes on other routes with summaries or markers. */
  mask<T extends RoutedState & { readonly kind: ChangeEntry['kind'] }>(changes: readonly T[]): readonly T[] {
    const routes = this.#current;
    if (routes === ALL_ROUTES) return changes;
    const marker = { kind: 'marker', key: undefined, bytes: undefined, object: undefined };
    return changes.map((change) => limitToRoutes(routes, change) ?? { ...change, ...marker });
  }

  #wanted(): Routes {
    return this.dependencies.isOnlyHost?.() ? ALL_ROUTES : this.#needed();
  }

  #needed(): Routes {
    return normalize([...this.#holds.keys()].reduce((all, routes) => all | routes, NO_ROUTES));
  }

  #narrowLater(): void {
    if (!this.#handler) return;
    this.#narrowTimer ??= this.dependencies.clock.after(UNUSED_MS, () => {
      this.#narrowTimer = undefined;
      if (this.#wanted() !== this.#current)
        this.#change(() => this.#wanted()).catch(() => {}); // A reader that needs a route retries.
      else if (this.#needed() !== this.#current) this.#narrowLater();
    });
  }

  /** One change runs at a time. A caller that finds one running must check its result. */
  #change(choose: () => Routes): Promise<void> {
    this.#changing ??= this.#changeNow(choose).finally(() => {
      this.#changing = undefined;
      if (this.#needed() !== this.#current) this.#narrowLater();
    });
    return this.#changing;
  }

  async #changeNow(choose: () => Routes): Promise<void> {
    const handler = this.#handler;
    const feed = this.dependencies.feed();
    const before = this.#current;
    await feed.refilter(() => {
      this.#switchTo(choose());
      this.#complete &= this.#current;
    });
    const current = this.#current;
    const missing = current & ~this.#complete;
    if (!covers(current, before)) await feed.dropOthers(current);
    if (missing !== NO_ROUTES) await feed.load({ current, missing });
    // The cache may have been released meanwhile.
    if (this.#handler === handler) this.#complete = current;
  }

  #switchTo(routes: Routes): void {
    const { bus, host, type, announce } = this.dependencies;
    const handler = this.#handler;
    this.#current = routes;
    this.#subscription?.unsubscribe();
    this.#subscription =
      handler &&
      (routes === ALL_ROUTES
        ? bus.subscribe(changesSubject(type), handler)
        : bus.subscribe(routedSubject(host, type), (message, subject) =>
            handler(this.#decode(message as RoutedMessage), subject),
          ));
    announce(routes === ALL_ROUTES ? undefined : routes);
  }

  #decode(message: RoutedMessage): Pick<ChangesMessage, 'type' | 'storeGeneration' | 'entries'> {
    // A sender that has not heard of the current routes yet may have skipped or summarized changes on them.
    const isCovered = covers(BigInt(message.routes), this.#current);
    const skipped = isCovered ? message.skipped : [];
    const isUsable = (entry: ChangeEntry): boolean =>
      !(entry.bytes && isSummary(entry.bytes) && isOnRoutes(this.#current, entry));
    const markers = skipped.map((revision): ChangeEntry => ({ kind: 'marker', revision, previousRevision: 0 }));
    const entries = [...this.mask(isCovered ? message.entries : message.entries.filter(isUsable)), ...markers];
    return { type: this.dependencies.type, storeGeneration: message.storeGeneration, entries };
  }
}
