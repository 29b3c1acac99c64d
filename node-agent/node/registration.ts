/** Registers the node with the control plane, sends heartbeats, and registers again after every lost connection. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { BackOff, withJitter } from '../../schemas/back-off.js';
import type { DesiredPods } from '../../schemas/messages/node-link.js';
import type { Node } from '../../schemas/meta/object.js';
import { release } from '../../schemas/release.js';
import { agentLimits } from '../agent-limits.js';
import type { DesiredState } from './desired-state.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { Machine } from './machine.js';
import type { SiteMembership } from './site-membership.js';
import type { UpLink } from './up-link.js';

export interface RegistrationDependencies {
  readonly nodeName: string;
  readonly incarnation: string;
  readonly link: UpLink;
  readonly machine: Machine;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Heartbeats report the agent's positions in the desired pods and in the feeds. */
  readonly desired: DesiredState;
  readonly feeds: FeedSubscriptions;
  readonly site: SiteMembership;
  registered(desired: DesiredPods): void;
  lost(): void;
  /** Called when the control plane has accepted this status. */
  onSent(status: NonNullable<Node['status']>): void;
  /** Called for each failure once the first registration has been failing for several seconds. */
  onRegistrationError?: ((error: Error) => void) | undefined;
}

/** A retry delay this long means about 6 s of failures: longer than a shard needs to move to another host. */
const LONG_RETRY_MS = 8_000;

export class Registration {
  #isRegistered = false;
  #isRegistering = false;
  #isSendingHeartbeat = false;
  #stopped = false;
  readonly #backOff = new BackOff(agentLimits.reconnectMs, agentLimits.reconnectMaxMs);
  #whenRegistered: (() => void)[] = [];

  constructor(private readonly deps: RegistrationDependencies) {}

  get isRegistered(): boolean {
    return this.#isRegistered;
  }

  /** Resolves after the first successful registration. */
  async start(): Promise<void> {
    const registered = new Promise<void>((resolve) => this.#whenRegistered.push(resolve));
    void this.register();
    await registered;
  }

  stop(): void {
    this.#stopped = true;
  }

  async register(): Promise<void> {
    if (this.#isRegistering || this.#stopped) return;
    this.#isRegistering = true;
    const { nodeName, incarnation, link, machine, logger, onRegistrationError } = this.deps;
    try {
      const status = await machine.status();
      const node = machine.object(nodeName, status);
      const message = { node, incarnation, format: release.format, ...this.deps.site.position };
      const { desired, ...update } = await link.ask('register', message);
      this.#isRegistering = false;
      this.deps.site.receive(update);
      this.deps.onSent(status);
      this.#accept(desired);
    } catch (error) {
      this.#isRegistering = false;
      logger.debug(
        { node: nodeName, error: (error as Error).message },
        'failed to register with the control plane; will retry',
      );
      if (this.#whenRegistered.length > 0 && this.#backOff.delayMs >= LONG_RETRY_MS)
        onRegistrationError?.(error as Error);
      this.#retryLater();
    }
  }

  #accept(desired: DesiredPods): void {
    if (this.#stopped) return;
    this.#isRegistered = true;
    this.#backOff.reset();
    this.deps.registered(desired);
    for (const resolve of this.#whenRegistered.splice(0)) resolve();
    // Pods may be waiting for the feeds that the heartbeat requests.
    if (this.deps.feeds.needHeartbeat) void this.sendHeartbeat();
  }

  /** Registers the node again after a request has failed. */
  lost(): void {
    if (!this.#isRegistered || this.#stopped) return;
    this.#isRegistered = false;
    this.deps.lost();
    this.#retryLater();
  }

  #retryLater(): void {
    const delayMs = withJitter(this.#backOff.next(), this.deps.random);
    this.deps.clock.after(delayMs, () => void this.register());
  }

  async sendHeartbeat(): Promise<void> {
    if (this.#stopped || !this.#isRegistered || this.#isSendingHeartbeat) return;
    this.#isSendingHeartbeat = true;
    const { link, machine } = this.deps;
    try {
      const status = await machine.status();
      const isDue = machine.isDue(status);
      const message = { ...this.#positions(), ...this.deps.site.position, ...(isDue ? { status } : {}) };
      const sentMs = this.deps.clock.monotonic();
      const { wantStatus, feeds, ...update } = await link.ask('heartbeat', message, agentLimits.heartbeatMs);
      this.deps.site.receive(update);
      this.deps.feeds.setFollowed(feeds);
      this.deps.feeds.markAcknowledged(sentMs);
      if (isDue) this.deps.onSent(status);
      if (wantStatus) machine.setUnsent();
    } catch {
      machine.setUnsent();
      this.lost();
    } finally {
      this.#isSendingHeartbeat = false;
    }
  }

  #positions(): {
    incarnation: string;
    desiredRevision: number;
    feeds?: Record<string, string>;
    refusedFeeds?: string[];
  } {
    const { incarnation, desired, feeds } = this.deps;
    const { positions, refused } = feeds;
    return {
      incarnation,
      desiredRevision: desired.revision,
      ...(positions ? { feeds: positions } : {}),
      ...(refused.length > 0 ? { refusedFeeds: refused } : {}),
    };
  }
}
