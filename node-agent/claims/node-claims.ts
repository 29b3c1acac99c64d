/** The agent's access to its prepared ResourceClaims. Their code is loaded with the first pod that has a claim. */
import type { IResourceHealth } from '../../schemas/api/core-v1.js';
import { usesClaims } from '../../schemas/kinds/devices/claims-of-pod.js';
import type { ContainerClaim, PreparedClaim } from '../../schemas/messages/prepared-claims.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { UpLink } from '../node/up-link.js';
import { type ClaimHost, simulatedClaimHost } from './claim-host.js';
import type { ContainerDevices, PreparedClaims } from './prepared-claims.js';

/** After a restart, the drivers of orphaned pods may need a moment to register. */
const ORPHAN_RETRY_MS = 2_000;

interface NodeClaimsDependencies {
  readonly claimHost?: ClaimHost | undefined;
  readonly link: Pick<UpLink, 'ask'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class NodeClaims {
  readonly #host: ClaimHost;
  #opening: Promise<PreparedClaims> | undefined;
  #claims: PreparedClaims | undefined;
  #retryTimer: Timer | undefined;
  #isStopped = false;

  constructor(private readonly deps: NodeClaimsDependencies) {
    this.#host = deps.claimHost ?? simulatedClaimHost;
  }

  /** False if no pod on this node has had a claim. */
  get isInUse(): boolean {
    return this.#opening !== undefined || this.#host.hasRecords;
  }

  /** Idempotent. Throws an Error whose message is meant for the pod's Event. */
  async prepare(pod: Pod): Promise<void> {
    if (usesClaims(pod)) await (await this.#open()).prepare(pod);
  }

  /** Returns what has been prepared for a container. */
  async devicesOf(podUid: string, container: string): Promise<readonly ContainerDevices[]> {
    return this.isInUse ? (await this.#open()).devicesOf(podUid, (use) => use.container === container) : [];
  }

  /** Returns the health of the devices of one entry in a container's `resources.claims`. Empty before `load`. */
  healthOf(podUid: string, { container, entry, request }: Omit<ContainerClaim, 'claim'>): IResourceHealth[] {
    const isWanted = (use: ContainerClaim) =>
      use.container === container && use.entry === entry && use.request === (request || undefined);
    const devices = this.#claims?.devicesOf(podUid, isWanted).flatMap((claim) => claim.devices) ?? [];
    const healths = devices.map(({ driver, pool, device, cdi }) => ({
      resourceID: cdi[0] ?? `${driver}/${pool}/${device}`,
      ...(this.#host.healthOf?.(driver, pool, device) ?? { health: 'Unknown' as const }),
    }));
    return [...new Map(healths.map((health) => [health.resourceID, health])).values()];
  }

  /** Reads the records of an earlier agent. */
  async load(): Promise<void> {
    if (this.isInUse) await this.#open();
  }

  /** Call once the pod's containers have stopped. Idempotent. */
  async release(podUid: string): Promise<void> {
    if (this.isInUse) await (await this.#open()).release(podUid);
  }

  /** Releases the claims of pods that were deleted while no agent was running. Retries by itself, and never rejects. */
  async releaseOrphans(isOrphan: (podUid: string) => boolean): Promise<void> {
    if (!this.isInUse || this.#isStopped) return;
    const claims = await this.#open();
    const results = await Promise.allSettled(claims.podUids.filter(isOrphan).map((uid) => claims.release(uid)));
    const failure = results.find((result) => result.status === 'rejected');
    if (!failure || this.#isStopped) return;
    const error = (failure.reason as Error).message;
    this.deps.logger.debug({ error }, 'failed to unprepare the claims of an orphaned pod; will retry');
    this.#retryTimer?.cancel();
    this.#retryTimer = this.deps.clock.after(ORPHAN_RETRY_MS, () => void this.releaseOrphans(isOrphan));
  }

  async report(): Promise<readonly PreparedClaim[]> {
    return this.isInUse ? (await this.#open()).report() : [];
  }

  stop(): void {
    this.#isStopped = true;
    this.#retryTimer?.cancel();
  }

  #open(): Promise<PreparedClaims> {
    const read = ({ metadata: { namespace = '', name, uid } }: Pod) =>
      this.deps.link.ask('resourceClaims', { namespace, pod: { name, uid } });
    return (this.#opening ??= import('./prepared-claims.js').then(
      async (module) => (this.#claims = await module.PreparedClaims.open(this.#host, read)),
    ));
  }
}
