/**
 * Sends the node's heartbeats. A node in a site sends them at the site's interval, and while nothing has changed only
 * as a digest of the previous one.
 */
import type { Bus } from '../../bus/bus.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { AgentRestarts } from '../../schemas/messages/agent-actor.js';
import type { Heartbeat, HeartbeatReply } from '../../schemas/messages/node-link.js';
import { digestOf } from '../../schemas/messages/session-digests.js';
import type { Node } from '../../schemas/meta/object.js';
import { heartbeatIntervalMs } from '../../schemas/sites/site-timing.js';
import { agentLimits } from '../agent-limits.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { DesiredState } from './desired-state.js';
import type { Machine } from './machine.js';
import type { SiteMembership } from './site-membership.js';
import type { UpLink } from './up-link.js';

export interface HeartbeatSenderDependencies {
  readonly incarnation: string;
  /** When the bus began to count its traffic, by the monotonic clock. */
  readonly startedMs: number;
  readonly restarts: () => AgentRestarts;
  readonly bus: Bus;
  readonly link: UpLink;
  readonly machine: Machine;
  readonly clock: Clock;
  /** Heartbeats report the agent's positions in the desired pods and in the feeds. */
  readonly desired: DesiredState;
  readonly feeds: FeedSubscriptions;
  readonly site: SiteMembership;
  /** Called when the control plane has accepted this status. */
  onSent(status: NonNullable<Node['status']>): void;
  /** Called after each heartbeat with the `configSerial` of the last reply. */
  onConfigSerial?(serial: number | undefined): void;
  /** Called after each heartbeat with the `logSinks` of the last reply. */
  onLogSinks?(digest: string | undefined): void;
}

/** Ticks are never exactly one period apart. */
const TICK_TOLERANCE_MS = 500;
/** A keepalive has the traffic counts once they have grown by this much, which takes an idle node ten minutes. */
const TRAFFIC_STEP_BYTES = 2_000;

export class HeartbeatSender {
  #isSending = false;
  #logSinks: string | undefined;
  /** The next tick must send a heartbeat, whatever the interval. */
  #isRequested = false;
  #sentMs = Number.NEGATIVE_INFINITY;
  /** The digest of the positions that the node link has promised to remember. */
  #rememberedDigest: string | undefined;
  #reportedFeeds = 0;
  #reportedBytes = 0;
  #configSerial: number | undefined;

  /** `onBehind` is called when a reply shows that the agent has missed a change to its pods. */
  constructor(
    private readonly deps: HeartbeatSenderDependencies,
    private readonly onBehind: () => void,
  ) {}

  /** Called when a session starts, because it may be with another node link. */
  reset(): void {
    this.#rememberedDigest = undefined;
  }

  /**
   * Sends a heartbeat, or with `ifDue` only if the interval has passed or there is something to report. Rejects if the
   * request fails.
   */
  async send(ifDue: boolean): Promise<void> {
    this.#isRequested ||= !ifDue;
    if (this.#isSending) return;
    this.#isSending = true;
    const { machine, site } = this.deps;
    try {
      const status = await machine.status();
      const isStatusDue = machine.isDue(
        status,
        site.settings ? agentLimits.siteNodeStatusMs : agentLimits.nodeStatusMs,
      );
      if (isStatusDue || this.#isDue()) await this.#send(isStatusDue ? status : undefined);
    } finally {
      this.#isSending = false;
    }
  }

  /** Whether waiting for the next tick would exceed the interval, or a component cannot wait that long. */
  #isDue(): boolean {
    const { clock, feeds } = this.deps;
    const site = this.deps.site.settings;
    // A new session starts with a full heartbeat, which gives the node link the agent's positions.
    if (!site || this.#rememberedDigest === undefined) return true;
    if (this.#isRequested || feeds.needFrequentHeartbeats || feeds.size !== this.#reportedFeeds) return true;
    return clock.monotonic() - this.#sentMs + agentLimits.heartbeatMs > heartbeatIntervalMs(site) + TICK_TOLERANCE_MS;
  }

  async #send(status: Node['status']): Promise<void> {
    const { clock, feeds, machine, site } = this.deps;
    const sentMs = (this.#sentMs = clock.monotonic());
    this.#isRequested = false;
    this.#reportedFeeds = feeds.size;
    try {
      const reply = await this.#request(status);
      if (reply) site.receive(reply);
      if (reply) this.#configSerial = reply.configSerial;
      this.deps.onConfigSerial?.(this.#configSerial);
      if (reply) this.#logSinks = reply.logSinks;
      this.deps.onLogSinks?.(this.#logSinks);
      if (reply) feeds.setFollowed(reply.feeds);
      feeds.markAcknowledged(sentMs);
      if (status) this.deps.onSent(status);
      if (reply?.wantStatus) machine.setUnsent();
      if (this.deps.desired.revision < (reply?.resumeBelow ?? 0)) this.onBehind();
    } catch (error) {
      if (status) machine.setUnsent();
      throw error;
    }
  }

  /** Returns undefined if the reply is the same as the previous one. */
  async #request(status: Node['status']): Promise<HeartbeatReply | undefined> {
    const { link, site } = this.deps;
    const withStatus = status ? { status } : {};
    if (!site.settings) return link.ask('heartbeat', { ...this.#positions(), ...withStatus }, agentLimits.heartbeatMs);
    if (!status && this.#rememberedDigest === digestOf(this.#positions())) {
      const message = { digest: this.#rememberedDigest, ...this.#traffic(TRAFFIC_STEP_BYTES) };
      const { reply, wantPositions } = await link.ask('keepalive', message, agentLimits.heartbeatMs);
      if (!wantPositions) return reply;
    }
    const positions = this.#positions();
    const message = { ...positions, ...withStatus, ...this.#traffic(), digest: digestOf(positions) };
    const reply = await link.ask('heartbeat', message, agentLimits.heartbeatMs);
    this.#rememberedDigest = reply.isRemembered ? message.digest : undefined;
    return reply;
  }

  #traffic(growthMinBytes = 0): Pick<Heartbeat, 'traffic'> {
    const { bus, clock, startedMs } = this.deps;
    const traffic = bus.traffic?.();
    if (!traffic) return {};
    const { sentBytes, receivedBytes } = traffic;
    if (sentBytes + receivedBytes - this.#reportedBytes < growthMinBytes) return {};
    this.#reportedBytes = sentBytes + receivedBytes;
    return { traffic: [sentBytes, receivedBytes, Math.round((clock.monotonic() - startedMs) / 1_000)] };
  }

  #positions(): Heartbeat {
    const { incarnation, desired, feeds, site } = this.deps;
    const { positions, refused } = feeds;
    return {
      incarnation,
      isHolder: true,
      actor: this.deps.restarts(),
      desiredRevision: desired.revision,
      storeGeneration: desired.storeGeneration,
      ...site.position,
      ...(positions ? { feeds: positions } : {}),
      ...(refused.length > 0 ? { refusedFeeds: refused } : {}),
    };
  }
}
