/**
 * Maintains the node's session with the control plane. It registers once, and after a failed request resumes the
 * session by its positions. It registers again only if the control plane cannot resume it.
 */
import type { Subscription } from '../../bus/bus.js';
import type { Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { backOffMs, withJitter } from '../../schemas/back-off.js';
import { StatusError, TooManyRequestsError } from '../../schemas/errors.js';
import { isDuplicateRefusal, REFUSED_RETRY_MS } from '../../schemas/messages/node-identity.js';
import type { DesiredPods, NodePing } from '../../schemas/messages/node-link.js';
import { restorePods } from '../../schemas/messages/pod-difference.js';
import { digestOfPod, digestOfPods } from '../../schemas/messages/session-digests.js';
import type { Node, Pod } from '../../schemas/meta/object.js';
import { release } from '../../schemas/release.js';
import { agentLimits } from '../agent-limits.js';
import { checkHostVersion } from './check-host-version.js';
import { HeartbeatSender, type HeartbeatSenderDependencies } from './heartbeat-sender.js';
import type { NodeIdentity } from './node-identity.js';
import { SessionFailures } from './session-failures.js';

export interface RegistrationDependencies extends HeartbeatSenderDependencies {
  readonly nodeName: string;
  readonly random: Random;
  readonly logger: Logger;
  registered(desired: DesiredPods): void;
  lost(): void;
  readonly identity: NodeIdentity;
  /** Called once when the control plane has given the Node to another machine. */
  displaced(): void;
  onRefusal?: ((refusal: Error | undefined) => void) | undefined;
  beforeRegistration?: ((node: Node) => Promise<void>) | undefined;
  /** Called for each failure once the first registration has been failing for several seconds. */
  onRegistrationError?: ((error: Error) => void) | undefined;
}

interface Digests {
  readonly podsDigest: string;
  readonly podDigests: string[];
}

/** This many retries take about 6 s: longer than a shard needs to move to another host. */
const MANY_RETRIES = 5;

/** Whether the control plane has decided against the agent, rather than failed. */
const isRefusal = (error: Error): boolean =>
  isDuplicateRefusal(error) || (error instanceof StatusError && [400, 403, 422].includes(error.code));

export class Registration {
  readonly #heartbeats: HeartbeatSender;
  readonly #failures: SessionFailures;
  #isRegistered = false;
  #isRegistering = false;
  #lastDigest: { readonly pods: readonly Pod[]; readonly digests: Digests } | undefined;
  #canResume = false;
  #stopped = false;
  #retries = 0;
  #retry: { readonly timer: Timer; readonly atMs: number } | undefined;
  /** The monotonic time before which the control plane has asked the agent not to retry. */
  #deferredUntilMs = Number.NEGATIVE_INFINITY;
  #onGap: Subscription | undefined;
  #whenRegistered: (() => void)[] = [];
  readonly #unwatchSite: () => void;

  constructor(private readonly deps: RegistrationDependencies) {
    this.#heartbeats = new HeartbeatSender(deps, () => this.#catchUp());
    this.#failures = new SessionFailures(deps);
    // The interval may be shorter now, and another site has other feeds.
    this.#unwatchSite = deps.site.onChange(() => void this.sendHeartbeat());
  }

  get isRegistered(): boolean {
    return this.#isRegistered;
  }

  /** Resolves after the first successful registration. */
  async start(): Promise<void> {
    if (this.#stopped) return;
    const registered = new Promise<void>((resolve) => this.#whenRegistered.push(resolve));
    this.#onGap = this.deps.bus.onGap(() => this.#resumeIfInSite());
    void this.register();
    await registered;
  }

  stop(): void {
    this.#stopped = true;
    this.#unwatchSite();
    this.#onGap?.unsubscribe();
    this.#retry?.timer.cancel();
  }

  /** Registers with the whole Node, even if the session could be resumed. */
  async register(): Promise<void> {
    this.#canResume = false;
    await this.#connect();
  }

  /** Resumes the session after a request has failed, because a lost reply may have carried a one-time request. */
  lost(error: Error): void {
    if (!this.#isRegistered || this.#stopped) return;
    this.#isRegistered = false;
    this.#failures.record(error);
    this.deps.lost();
    this.#retryLater();
  }

  /** A new node link sends no pods until the session is resumed, so the agent waits for no heartbeat or backoff. */
  handlePing({ isNewLink }: NodePing): void {
    if (isNewLink && !this.#isRegistering) this.#resumeSoon();
    else this.#resumeIfInSite();
  }

  /** Messages may have been missed, and a node in a site would wait for a long interval to find out. */
  #resumeIfInSite(): void {
    if (this.deps.site.settings) this.#resumeSoon();
  }

  #resumeSoon(): void {
    const hasStarted = this.#onGap !== undefined;
    if (hasStarted) this.#connectAfter(withJitter(agentLimits.resumeSoonMs, this.deps.random));
  }

  /** With `ifDue`, a node in a site skips the heartbeat unless its interval has passed or its status has changed. */
  async sendHeartbeat({ ifDue = false } = {}): Promise<void> {
    if (this.#stopped || !this.#isRegistered) return;
    await this.#heartbeats.send(ifDue).catch((error: Error) => this.lost(error));
  }

  /** Fetches the pods that differ, without ending the session. The delay bounds the rate if that does not help. */
  #catchUp(): void {
    if (!this.#isRegistering) this.#connectAfter(withJitter(agentLimits.reconnectMs, this.deps.random));
  }

  async #connect(): Promise<void> {
    if (this.#isRegistering || this.#stopped) return;
    this.#isRegistering = true;
    try {
      // Read first, because a message of a later generation may overtake the answer.
      const { storeGeneration } = this.deps.desired;
      const desired = (this.#canResume && (await this.#resume())) || (await this.#register());
      this.deps.machine.isAheadOfStore = desired.storeGeneration < storeGeneration;
      this.#isRegistering = false;
      this.#accept(desired);
    } catch (error) {
      this.#isRegistering = false;
      this.#handleFailure(error as Error);
    }
  }

  async #register(): Promise<DesiredPods> {
    const { nodeName, incarnation, link, machine, site } = this.deps;
    this.#canResume = false;
    const status = await machine.status();
    const message = { node: machine.object(nodeName, status), incarnation, format: release.format, ...site.position };
    await this.deps.beforeRegistration?.(message.node);
    const { desired, version, ...update } = await link.ask('register', {
      ...message,
      claim: this.deps.identity.claim,
      actor: this.deps.restarts(),
    });
    site.receive(update);
    void checkHostVersion(version, link, this.deps.logger);
    this.deps.onSent(status);
    return desired;
  }

  /** Returns undefined if the node must register instead. */
  async #resume(): Promise<DesiredPods | undefined> {
    const { desired, incarnation, link, machine, site } = this.deps;
    const { pods, storeGeneration } = desired.snapshot();
    const message = {
      incarnation,
      storeGeneration,
      ...this.#digestsOf(pods),
      format: release.format,
      ...site.position,
    };
    const { desired: current, difference, wantStatus, ...update } = await link.ask('resume', message);
    site.receive(update);
    if (wantStatus) machine.setUnsent();
    if (difference) return restorePods(difference, pods);
    return current && { pods, ...current };
  }

  /** The pods rarely change between the attempts of one outage. */
  #digestsOf(pods: readonly Pod[]): Digests {
    const last = this.#lastDigest;
    if (last?.pods.length === pods.length && last.pods.every((pod, i) => pod === pods[i])) return last.digests;
    this.#lastDigest = { pods, digests: { podsDigest: digestOfPods(pods), podDigests: pods.map(digestOfPod) } };
    return this.#lastDigest.digests;
  }

  #accept(desired: DesiredPods): void {
    if (this.#stopped) return;
    this.#lastDigest = undefined;
    const wasResumed = this.#canResume;
    this.#isRegistered = this.#canResume = true;
    this.#retries = 0;
    this.#heartbeats.reset();
    this.deps.registered(desired);
    this.deps.identity.hold();
    if (!wasResumed) this.deps.onRefusal?.(undefined);
    for (const resolve of this.#whenRegistered.splice(0)) resolve();
    // Pods may be waiting for the feeds that the heartbeat requests, and resuming has sent no node status.
    if (wasResumed || this.deps.feeds.needHeartbeat) void this.sendHeartbeat();
  }

  #handleFailure(error: Error): void {
    const { clock, logger, nodeName, onRegistrationError, random } = this.deps;
    logger.debug({ node: nodeName, error: error.message }, 'failed to register with the control plane; will retry');
    if (this.#stopped) return;
    if (isRefusal(error)) this.deps.onRefusal?.(error);
    if (isDuplicateRefusal(error)) return this.#giveUpNode(error);
    if (onRegistrationError && this.#whenRegistered.length > 0 && this.#retries >= MANY_RETRIES)
      onRegistrationError(error);
    else this.#failures.record(error);
    const seconds = error instanceof TooManyRequestsError ? error.details?.retryAfterSeconds : undefined;
    if (seconds === undefined) return this.#retryLater();
    // Retry-After has whole seconds, so the agents that share one spread over the following second.
    const delayMs = Math.min((seconds + random.next()) * 1_000, agentLimits.siteReconnectMaxMs);
    this.#deferredUntilMs = clock.monotonic() + delayMs;
    this.#retry?.timer.cancel();
    this.#retry = undefined;
    this.#connectAfter(delayMs);
  }

  #giveUpNode(error: Error): void {
    const { identity, logger, nodeName, onRegistrationError } = this.deps;
    if (this.#isRegistered) this.deps.lost();
    this.#isRegistered = false;
    if (identity.refuse()) {
      logger.warn({ node: nodeName, error: error.message }, 'another machine holds this node; stopping all pods');
      this.deps.displaced();
    }
    if (this.#whenRegistered.length > 0) onRegistrationError?.(error);
    this.#connectAfter(REFUSED_RETRY_MS);
  }

  #retryLater(): void {
    const maxMs = this.deps.site.settings ? agentLimits.siteReconnectMaxMs : agentLimits.reconnectMaxMs;
    this.#connectAfter(withJitter(backOffMs(this.#retries++, agentLimits.reconnectMs, maxMs), this.deps.random));
  }

  /** Keeps an attempt that is scheduled earlier. */
  #connectAfter(delayMs: number): void {
    const { clock } = this.deps;
    const now = clock.monotonic();
    const atMs = Math.max(now + delayMs, this.#deferredUntilMs);
    if (this.#stopped || (this.#retry && this.#retry.atMs <= atMs)) return;
    this.#retry?.timer.cancel();
    const timer = clock.after(atMs - now, () => {
      this.#retry = undefined;
      void this.#connect();
    });
    this.#retry = { timer, atMs };
  }
}
