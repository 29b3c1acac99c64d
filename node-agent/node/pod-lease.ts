/**
 * The agent's side of the Stop policy: pods run only while the node holds a lease from the control plane. The lease
 * counts from when its request was sent, on the monotonic clock. Nodes under other policies have no lease.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Pod } from '../../schemas/meta/object.js';
import { isRevoked, type PodLeaseReply } from '../../schemas/sites/pod-lease.js';
import type { SiteMembership } from './site-membership.js';
import type { SiteStore } from './site-store.js';
import type { UpLink } from './up-link.js';

export interface PodLeaseDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly link: Pick<UpLink, 'ask'>;
  readonly site: SiteMembership;
  readonly siteStore?: SiteStore | undefined;
  /** Returns the UIDs of the desired pods that have not been started. */
  waiting(): readonly string[];
  /** Called when the lease has expired, and when the waiting pods may start. */
  onChange(): void;
}

interface Lease {
  /** The duration to request. */
  readonly seconds: number;
  readonly untilMs: number;
  /** False until the first grant and after an expiry. Running pods go on until `untilMs`, but no pod starts. */
  readonly isGranted: boolean;
}

const RENEWALS_PER_LEASE = 4;
const RETRY_MS = 5_000;
/** Stands in for a damaged lease. The control plane's reply has the duration. */
const EXPIRED = { seconds: 0, leftMs: 0 };

export class PodLease {
  #lease: Lease | undefined;
  #revoked: ReadonlySet<string> | undefined;
  /** Whether the saved lease expires no later than the current one. */
  #isSaved = false;
  #isRenewing = false;
  #stopped = false;
  #expiry: Timer | undefined;
  #renewal: Timer | undefined;

  constructor(private readonly deps: PodLeaseDependencies) {}

  /** Continues a saved lease. Call it after the site's settings have been loaded, and before any pod starts. */
  async start(): Promise<void> {
    const { clock, site, siteStore } = this.deps;
    const loaded = await siteStore?.lease.load();
    const saved = loaded === 'damaged' ? EXPIRED : loaded;
    if (saved)
      this.#set({ seconds: saved.seconds, untilMs: clock.monotonic() + saved.leftMs, isGranted: saved.leftMs > 0 });
    site.onChange(() => this.#settingsChanged());
    this.#settingsChanged();
  }

  stop(): void {
    this.#stopped = true;
    this.#expiry?.cancel();
    this.#renewal?.cancel();
  }

  /** How long ago the lease expired. Negative while pods may run. */
  get overdueMs(): number {
    return this.#lease ? this.deps.clock.monotonic() - this.#lease.untilMs : Number.NEGATIVE_INFINITY;
  }

  /** Decides about a pod that has no worker yet. `isRunning` is true if an earlier agent left it running. */
  admit(pod: Pod, isRunning: boolean): 'run' | 'wait' | 'stop' {
    if (this.#revoked?.has(pod.metadata.uid) || isRevoked(pod)) return 'stop';
    if (isRunning) return this.overdueMs < 0 ? 'run' : 'stop';
    return this.#lease?.isGranted !== false && this.overdueMs < 0 ? 'run' : 'wait';
  }

  /** Renews the lease now, if the node has one. Never rejects. */
  async renew(): Promise<void> {
    if (!this.#lease || this.#isRenewing || this.#stopped) return;
    this.#isRenewing = true;
    this.#renewal?.cancel();
    const delayMs = await this.#request().catch((error: Error) => {
      this.deps.logger.debug({ error: error.message }, 'failed to renew the pod lease; will retry');
      return RETRY_MS;
    });
    this.#isRenewing = false;
    if (this.#lease && !this.#stopped) this.#renewal = this.deps.clock.after(delayMs, () => void this.renew());
  }

  /** Only a reply releases the lease, because the control plane must first stop relying on it. */
  #settingsChanged(): void {
    const { settings } = this.deps.site;
    if (settings?.policy === 'Stop') this.#require(settings.afterSeconds);
    void this.renew();
  }

  /** A shorter duration applies at once. A longer one applies only when it has been granted. */
  #require(seconds: number): void {
    const lease = this.#lease;
    if (lease?.seconds === seconds) return;
    const untilMs = Math.min(lease?.untilMs ?? Number.POSITIVE_INFINITY, this.deps.clock.monotonic() + seconds * 1_000);
    this.#isSaved = false;
    this.#set({ seconds, untilMs, isGranted: lease?.isGranted ?? false });
  }

  /** Returns the delay until the next request. */
  async #request(): Promise<number> {
    const { clock, link } = this.deps;
    // The control plane relies on the duration as soon as it receives the request, even if the agent then restarts.
    while (!this.#isSaved) await this.#save();
    const { seconds, isGranted } = this.#lease!;
    const waiting = isGranted ? undefined : this.deps.waiting();
    const sentMs = clock.monotonic();
    const reply = await link.ask('renewPodLease', { seconds, ...(waiting && { waiting }) });
    return this.#stopped ? 0 : this.#accept(reply, { seconds, sentMs, waiting });
  }

  #accept(
    reply: PodLeaseReply,
    asked: { seconds: number; sentMs: number; waiting: readonly string[] | undefined },
  ): number {
    this.#expireIfDue(); // The timer is late if the process was suspended.
    const { seconds, isGranted } = this.#lease!;
    if (reply.seconds !== undefined) this.#require(reply.seconds);
    if (seconds !== asked.seconds || this.#lease!.seconds !== seconds) return 0;
    if (!isGranted) {
      const checked = new Set(asked.waiting);
      if (!this.deps.waiting().every((uid) => checked.has(uid))) return 0;
      this.#revoked = new Set(reply.revoked);
    }
    const durationMs = seconds * 1_000;
    // If the settings contradict the reply, a later request finds out which is newer.
    const isReleased = reply.seconds === undefined && this.deps.site.settings?.policy !== 'Stop';
    this.#set(isReleased ? undefined : { seconds, untilMs: asked.sentMs + durationMs, isGranted: true });
    this.#save().catch(() => undefined); // The lease on disk then expires earlier, which is safe.
    if (!isGranted) this.deps.onChange();
    return durationMs / RENEWALS_PER_LEASE;
  }

  async #save(): Promise<void> {
    const lease = this.#lease;
    this.#isSaved = true;
    try {
      await this.deps.siteStore?.lease.save(lease && { seconds: lease.seconds, leftMs: -this.overdueMs });
    } catch (error) {
      this.#isSaved = false;
      this.deps.logger.warn({ error: (error as Error).message }, 'failed to save the pod lease, so it is not renewed');
      throw error;
    }
  }

  #set(lease: Lease | undefined): void {
    this.#lease = lease;
    this.#expiry?.cancel();
    this.#expiry = undefined;
    if (!lease || this.#stopped) return;
    this.#expiry = this.deps.clock.after(Math.max(0, -this.overdueMs), () => {
      // Timers can fire a little early.
      if (this.overdueMs < 0) this.#set(this.#lease);
      this.#expireIfDue();
    });
  }

  #expireIfDue(): void {
    if (!this.#expiry || this.overdueMs < 0) return;
    this.#expiry.cancel();
    this.#expiry = undefined;
    this.#lease = { ...this.#lease!, isGranted: false };
    this.deps.logger.warn({}, "the pod lease has expired; stopping all pods, as the site's Stop policy requires");
    this.deps.onChange();
    this.#save().catch(() => undefined); // Shows the supervisor that the agent is not hung.
  }
}
