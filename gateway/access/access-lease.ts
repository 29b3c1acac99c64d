/**
 * Makes a revoked permission take effect on all gateways by the next request, without coordination between them.
 *
 * A gateway trusts its cached roles, bindings, service accounts and user registry only for one lease period after it
 * has checked with the store that they are current. A write that revokes permissions is acknowledged one lease period
 * after its commit.
 */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { retryWhileUnavailable } from '../../runtime/views/retry-while-unavailable.js';
import { RBAC_GROUP } from '../../schemas/kinds/access/role.js';
import type { PolledUserRegistry } from './polled-user-registry.js';

/** Each role change is delayed by this long, and a busy gateway queries the store twice per period. */
const LEASE_MS = 100;
/**
 * The longest that a request waits for a renewal before it is authorized from the cached data. This keeps cached
 * objects readable while the store is unavailable.
 */
const TIMEOUT_MS = 1_000;

const TYPES = [
  ...['roles', 'clusterroles', 'rolebindings', 'clusterrolebindings'].map((plural) => `${plural}.${RBAC_GROUP}`),
  'serviceaccounts',
];

interface Renewal {
  readonly startedMs: number;
  readonly over: Promise<void>;
}

export class AccessLease {
  /** The caches contain everything committed before this time. */
  #sinceMs = Number.NEGATIVE_INFINITY;
  #renewal: Renewal | undefined;
  /** After a failed renewal, requests do not wait for another one until this time. */
  #unavailableUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly caches: Pick<ResourceCaches, 'loaded'>,
    private readonly clock: Clock,
    private readonly userRegistry?: Pick<PolledUserRegistry, 'refresh'>,
  ) {}

  /** Returns a promise to wait for before authorizing, or undefined if no wait is needed. Never rejects. */
  held(): Promise<void> | undefined {
    const nowMs = this.clock.monotonic();
    const ageMs = nowMs - this.#sinceMs;
    if (ageMs < LEASE_MS / 2) return undefined;
    const isUnavailable = nowMs < this.#unavailableUntilMs;
    const renewal = this.#renewalWithin(isUnavailable ? TIMEOUT_MS : LEASE_MS / 2, nowMs);
    return ageMs < LEASE_MS || isUnavailable ? undefined : renewal.over;
  }

  /** Resolves when all leases that began before the call have expired. */
  waitForExpiry(): Promise<void> {
    return sleep(this.clock, LEASE_MS);
  }

  #renewalWithin(usefulMs: number, nowMs: number): Renewal {
    if (!this.#renewal || nowMs - this.#renewal.startedMs >= usefulMs)
      this.#renewal = { startedMs: nowMs, over: this.#renew(nowMs) };
    return this.#renewal;
  }

  #renew(startedMs: number): Promise<void> {
    return new Promise((resolve) => {
      const giveUp = () => {
        if (this.#sinceMs < startedMs) this.#unavailableUntilMs = this.clock.monotonic() + 2 * TIMEOUT_MS;
        resolve();
      };
      const patience = this.clock.after(TIMEOUT_MS, giveUp);
      const confirmed = () => {
        patience.cancel();
        this.#sinceMs = Math.max(this.#sinceMs, startedMs);
        this.#unavailableUntilMs = Number.NEGATIVE_INFINITY;
        resolve();
      };
      const { caches, clock, userRegistry } = this;
      const refreshes = TYPES.map(async (type) => caches.loaded(type)?.fresh());
      if (userRegistry) refreshes.push(retryWhileUnavailable(clock, () => userRegistry.refresh()));
      Promise.all(refreshes).then(confirmed, giveUp);
    });
  }
}
