/**
 * Checks host reports during a chaos run: whether every shard has an owner, whether two hosts ever held the same claim,
 * and which hosts lost their lease.
 */
import type { HostReport } from '../schemas/messages/admin.js';

const violationsMax = 10;

export interface Ownership {
  readonly shards: number;
  readonly withoutOwner: readonly string[];
}

export class ShardChecker {
  readonly violations: string[] = [];
  /** Claim (`type#slot@generation.epoch`) → the host that held it. */
  readonly #claims = new Map<string, string>();
  /**
   * Host → its lost-lease counter when its current process was first and last seen. `total` covers earlier processes.
   */
  readonly #leases = new Map<string, { pid: number; first: number; last: number; total: number }>();

  /** Records one sample of all hosts that answered, and returns the current ownership. */
  observe(reports: readonly HostReport[]): Ownership {
    const owned = new Set<string>();
    for (const report of reports) {
      this.#lease(report);
      for (const { type, shards } of report.types)
        for (const { slot, storeGeneration, epoch } of shards) {
          if (report.mayAct) owned.add(`${type}#${slot}`);
          this.#claim(`${type}#${slot}@${storeGeneration}.${epoch}`, report);
        }
    }
    const all = shardNames(reports);
    return { shards: all.length, withoutOwner: all.filter((shard) => !owned.has(shard)) };
  }

  /** Returns the number of leases lost by each host that no fault targeted. */
  leasesLost(struck: ReadonlySet<string>): { host: string; count: number }[] {
    return [...this.#leases]
      .map(([host, { total, last, first }]) => ({ host, count: total + last - first }))
      .filter(({ host, count }) => count > 0 && !struck.has(host));
  }

  #claim(claim: string, { host, incarnation }: HostReport): void {
    const before = this.#claims.get(claim);
    this.#claims.set(claim, host);
    if (before !== undefined && before !== host && this.violations.length < violationsMax)
      this.violations.push(`${claim} was held by both ${before} and ${host} (${incarnation})`);
  }

  #lease({ host, pid, leasesLost }: HostReport): void {
    const known = this.#leases.get(host);
    if (known?.pid === pid) known.last = leasesLost;
    else {
      const total = known ? known.total + known.last - known.first : 0;
      // A restarted process counts from zero. For a host seen for the first time, earlier losses are ignored.
      this.#leases.set(host, { pid, first: known ? 0 : leasesLost, last: leasesLost, total });
    }
  }
}

function shardNames(reports: readonly HostReport[]): string[] {
  const slots = new Map(reports.flatMap(({ types }) => types.map(({ type, slots: count }) => [type, count] as const)));
  return [...slots].flatMap(([type, count]) => Array.from({ length: count }, (_, slot) => `${type}#${slot}`));
}
