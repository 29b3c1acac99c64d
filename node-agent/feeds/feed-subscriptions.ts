/** The shared feeds that this agent uses. Each is subscribed to on first use, so unused feeds cost nothing. */
import type { Bus, Subscription } from '../../bus/bus.js';
import { nodesSubject } from '../../bus/subjects.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import {
  type FeedDifference,
  type FeedName,
  type FeedSnapshot,
  INITIAL_POSITION,
} from '../../schemas/messages/node-link-feeds.js';
import { firstPolicyNotice, NO_POLICIES, policyFeed } from '../../networking/policies/policy-feed.js';
import { agentLimits } from '../agent-limits.js';
import type { OfflineCache } from '../offline/cache-directory.js';
import { type SavedFeed, SubscribedFeed } from './subscribed-feed.js';

export interface FeedSubscriptionsDependencies {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  /** Persists the feeds for a start without the control plane. */
  readonly feedCache?: OfflineCache | undefined;
}

export class FeedSubscriptions {
  readonly #feeds = new Map<string, SubscribedFeed<unknown>>();
  readonly #subscriptions = new Map<string, Subscription>();
  readonly #onAnswered = new Map<(sentMs: number) => void, (() => boolean) | undefined>();
  #earlyHeartbeatTimer: Timer | undefined;
  #areBroadcastsEnabled = true;
  #isOffline = false;
  /** The last heartbeat was answered by a version that does not support feeds. */
  areUnsupported = false;

  constructor(
    private readonly deps: FeedSubscriptionsDependencies,
    private readonly sendHeartbeat: () => void,
  ) {}

  /** Subscribes to a feed. Repeated calls return the same object. */
  subscribe<Item>(feed: FeedName<Item>): SubscribedFeed<Item> {
    const known = this.#feeds.get(feed.name);
    if (known) return known as SubscribedFeed<Item>; // Created below from the same feed declaration.
    const subscribed = new SubscribedFeed(feed);
    this.#feeds.set(feed.name, subscribed);
    // Policies have a checkpoint of their own, which is written without delay.
    if (feed.name !== policyFeed.name) this.#persist(subscribed);
    this.#listen(subscribed);
    return subscribed;
  }

  /** A node in a site receives all feeds on its own subject, and may not subscribe to the broadcasts. */
  setBroadcastsEnabled(isEnabled: boolean): void {
    if (isEnabled === this.#areBroadcastsEnabled) return;
    this.#areBroadcastsEnabled = isEnabled;
    this.#unsubscribe();
    for (const subscribed of this.#feeds.values()) this.#listen(subscribed);
  }

  #listen(subscribed: SubscribedFeed<unknown>): void {
    const { name } = subscribed.feed;
    if (!subscribed.feed.project || !this.#areBroadcastsEnabled) return;
    const subscription = this.deps.bus.subscribe(nodesSubject(name), (message) => {
      if (!subscribed.receive(message as FeedDifference | FeedSnapshot)) this.#scheduleEarlyHeartbeat();
    });
    this.#subscriptions.set(name, subscription);
  }

  /** While the agent is offline, feeds without a snapshot continue from their copies on disk. */
  setOffline(isOffline: boolean): void {
    this.#isOffline = isOffline;
    if (isOffline) for (const feed of this.#feeds.values()) feed.resume();
  }

  /** The position of each feed's copy, for a heartbeat. Undefined if no feed is in use. */
  get positions(): Record<string, string> | undefined {
    if (this.#feeds.size === 0) return undefined;
    return Object.fromEntries([...this.#feeds].map(([name, { position }]) => [name, position]));
  }

  /** The feeds whose subjects the bus does not permit this agent to subscribe to, for a heartbeat. */
  get refused(): string[] {
    return [...this.#subscriptions].flatMap(([name, subscription]) => (subscription.isRefused?.() ? [name] : []));
  }

  /**
   * Whether to send a heartbeat right after registering: a feed is still empty or may have come from disk, or new pods
   * may depend on missed network policies.
   */
  get needHeartbeat(): boolean {
    return (
      this.deps.feedCache !== undefined ||
      this.#feeds.has(policyFeed.name) ||
      [...this.#feeds.values()].some(({ position }) => position === INITIAL_POSITION)
    );
  }

  /** Notifies listeners that the heartbeat sent at monotonic time `sentMs` has been answered. */
  markAcknowledged(sentMs: number): void {
    for (const listener of this.#onAnswered.keys()) listener(sentMs);
  }

  /** While `needsFrequent` returns true, heartbeats are sent every `heartbeatMs`, whatever the site's interval. */
  onAnswered(listener: (sentMs: number) => void, needsFrequent?: () => boolean): void {
    this.#onAnswered.set(listener, needsFrequent);
  }

  get needFrequentHeartbeats(): boolean {
    return [...this.#onAnswered.values()].some((needsFrequent) => needsFrequent?.());
  }

  /** The number of feeds in use. */
  get size(): number {
    return this.#feeds.size;
  }

  /** Records the names of the feeds that the control plane serves, from a heartbeat response. */
  setFollowed(names: readonly string[] | undefined): void {
    this.areUnsupported = names === undefined;
    for (const [name, subscription] of this.#feeds) subscription.setFollowed(names?.includes(name) ?? false);
  }

  /** Applies a feed message that was addressed to this node only. */
  receiveDirect(message: FeedSnapshot | FeedDifference): void {
    if (this.#feeds.get(message.feed ?? '')?.receive(message) === false) this.#scheduleEarlyHeartbeat();
  }

  /** Call before applying pods that came with `hasPolicies`. If the node knows of no policy, new pods wait for theirs. */
  expectPolicies(): void {
    const policies = this.#feeds.get(policyFeed.name);
    if (policies?.position !== NO_POLICIES) return;
    policies.receive(firstPolicyNotice);
    this.#scheduleEarlyHeartbeat();
  }

  stop(): void {
    this.#earlyHeartbeatTimer?.cancel();
    this.#unsubscribe();
  }

  #unsubscribe(): void {
    for (const subscription of this.#subscriptions.values()) subscription.unsubscribe();
    this.#subscriptions.clear();
  }

  #persist<Item>(subscribed: SubscribedFeed<Item>): void {
    const { feedCache } = this.deps;
    if (!feedCache) return;
    const { name } = subscribed.feed;
    const saved = feedCache.saved.get(name) as SavedFeed<Item> | undefined; // A feed's name fixes its item format.
    feedCache.saved.delete(name);
    if (saved || feedCache.isDamaged(name)) subscribed.preload(saved ?? 'damaged');
    if (this.#isOffline) subscribed.resume();
    subscribed.onChange(() => feedCache.write(name, () => subscribed.saved));
  }

  /** Schedules an early heartbeat, which reports the feeds' positions. One heartbeat covers all missed messages. */
  #scheduleEarlyHeartbeat(): void {
    const { clock, random } = this.deps;
    this.#earlyHeartbeatTimer ??= clock.after(random.next() * agentLimits.feedMissedMs, () => {
      this.#earlyHeartbeatTimer = undefined;
      this.sendHeartbeat();
    });
  }
}
