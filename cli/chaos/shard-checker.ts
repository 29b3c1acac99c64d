/** What hosts say of their shards and leases over a run: whether every shard has an owner, whether two had the same claim, and which leases were lost. */
import type { HostReport } from '../../schemas/messages/admin.js';

const violationsMax = 10;

export interface Ownership {
  readonly shards: number;
  readonly withoutOwner: readonly string[];
}

export class ShardChecker {
  readonly violations: string[] = [];
  /** `pods#3@0.2` → the incarnation that had it. */
  readonly #claims = new Map<string, string>();
  /** Host → leases lost when it was first seen, and last, in one life of its process. */
  readonly #leases = new Map<string, { pid: number; first: number; last: number; total: number }>();

  /** Takes in a look at all hosts that answer. */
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

  /** Leases lost by hosts that no fault struck. */
  leasesLost(struck: ReadonlySet<string>): { host: string; count: number }[] {
    return [...this.#leases]
      .map(([host, { total, last, first }]) => ({ host, count: total + last - first }))
      .filter(({ host, count }) => count > 0 && !struck.has(host));
  }

  #claim(claim: string, { host, incarnation }: HostReport): void {
    const before = this.#claims.get(claim);
    this.#claims.set(claim, host);
    if (before !== undefined && before !== host && this.violations.length < violationsMax)
      this.violations.push(`${claim} was ${before}'s and ${host}'s (${incarnation})`);
  }

  #lease({ host, pid, leasesLost }: HostReport): void {
    const known = this.#leases.get(host);
    if (known?.pid === pid) known.last = leasesLost;
    else {
      const total = known ? known.total + known.last - known.first : 0;
      // A new process starts at none; one that we find running has a past of its own.
      this.#leases.set(host, { pid, first: known ? 0 : leasesLost, last: leasesLost, total });
    }
  }
}

function shardNames(reports: readonly HostReport[]): string[] {
  const slots = new Map(reports.flatMap(({ types }) => types.map(({ type, slots: count }) => [type, count] as const)));
  return [...slots].flatMap(([type, count]) => Array.from({ length: count }, (_, slot) => `${type}#${slot}`));
}
