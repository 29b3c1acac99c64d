/** Checks on every request that a client certificate has not expired or been revoked. A connection may outlive it. */
import type { Clock } from '../../runtime/process/clock.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { BACKDATED_MS, readRegisteredUsers } from '../../schemas/kinds/access/user-registry.js';
import type { User } from './user.js';

export class CertificateValidity {
  /** The ConfigMap's last parsed cache entry. Every update creates a new entry. */
  #seen: CacheEntry | undefined;
  /** By user name, the time before which issued certificates are revoked. */
  #refusedBeforeMs: ReadonlyMap<string, number> = new Map();

  constructor(
    private readonly clock: Pick<Clock, 'now'>,
    private readonly readRegistry: () => CacheEntry | undefined,
    /** Receives the remaining lifetime of each certificate that is presented. */
    private readonly observe?: (remainingMs: number) => void,
  ) {}

  isValid({ name, groups, certificate }: User): boolean {
    if (!certificate) return true;
    const remainingMs = certificate.untilMs - this.clock.now();
    this.observe?.(remainingMs);
    if (remainingMs <= 0) return false;
    this.#check();
    const refusedBeforeMs = this.#refusedBeforeMs.get(name);
    if (refusedBeforeMs === undefined || certificate.fromMs + BACKDATED_MS >= refusedBeforeMs) return true;
    return groups.includes('system:masters'); // A ConfigMap must not be able to lock out the cluster's administrator.
  }

  #check(): void {
    const entry = this.readRegistry();
    if (entry === this.#seen) return;
    this.#seen = entry;
    const users = [...readRegisteredUsers(entry?.object).values()];
    this.#refusedBeforeMs = new Map(
      users.flatMap(({ name, refusedBefore }) => (refusedBefore ? [[name, Date.parse(refusedBefore)]] : [])),
    );
  }
}
