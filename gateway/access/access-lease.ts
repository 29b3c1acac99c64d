/**
 * Ends a revoked right at all gateways with the next request, although they don't know of each other. A gateway judges by its copy of roles, bindings and accounts only
 * for a lease's time after it asked the store whether that copy is the newest. A write that takes rights away is answered a lease's time after its commit.
 */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { RBAC_GROUP } from '../../schemas/kinds/access/role.js';

/** Each change of a role takes this long, and a busy gateway asks the store twice in this time. */
const LEASE_MS = 100;
/** While the store is away, what is in memory can still be read. So a request waits no longer than this, and is then judged by what the gateway knows. */
const PATIENCE_MS = 1_000;

const TYPES = [
  ...['roles', 'clusterroles', 'rolebindings', 'clusterrolebindings'].map((plural) => `${plural}.${RBAC_GROUP}`),
  'serviceaccounts',
];

interface Renewal {
  readonly begunMs: number;
  readonly over: Promise<void>;
}

export class AccessLease {
  /** The copy has all that was committed before this. */
  #sinceMs = Number.NEGATIVE_INFINITY;
  #renewal: Renewal | undefined;
  /** After a renewal that got no answer, requests don't wait for the next one. */
  #awayUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly caches: Pick<ResourceCaches, 'loaded'>,
    private readonly clock: Clock,
  ) {}

  /** Undefined where a request may be judged at once. Never rejects. */
  held(): Promise<void> | undefined {
    const nowMs = this.clock.monotonic();
    const ageMs = nowMs - this.#sinceMs;
    if (ageMs < LEASE_MS / 2) return undefined;
    const isAway = nowMs < this.#awayUntilMs;
    const renewal = this.#renewalWithin(isAway ? PATIENCE_MS : LEASE_MS / 2, nowMs);
    return ageMs < LEASE_MS || isAway ? undefined : renewal.over;
  }

  /** Resolves when all leases have ended that began before the call. */
  outlasted(): Promise<void> {
    return sleep(this.clock, LEASE_MS);
  }

  #renewalWithin(usefulMs: number, nowMs: number): Renewal {
    if (!this.#renewal || nowMs - this.#renewal.begunMs >= usefulMs)
      this.#renewal = { begunMs: nowMs, over: this.#renew(nowMs) };
    return this.#renewal;
  }

  #renew(begunMs: number): Promise<void> {
    return new Promise((resolve) => {
      const giveUp = () => {
        if (this.#sinceMs < begunMs) this.#awayUntilMs = this.clock.monotonic() + 2 * PATIENCE_MS;
        resolve();
      };
      const patience = this.clock.after(PATIENCE_MS, giveUp);
      const confirmed = () => {
        patience.cancel();
        this.#sinceMs = Math.max(this.#sinceMs, begunMs);
        this.#awayUntilMs = Number.NEGATIVE_INFINITY;
        resolve();
      };
      Promise.all(TYPES.map(async (type) => this.caches.loaded(type)?.fresh())).then(confirmed, giveUp);
    });
  }
}
