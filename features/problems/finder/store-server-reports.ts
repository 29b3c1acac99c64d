/** Reports a store that rejects writes, and the added store servers that this process cannot reach. */
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { ofControlPlane } from './containment-reports.js';
import { type Finding, sentence } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

export class StoreServerReports {
  /** By server: when a search first found it unreachable. */
  #downSinceMs: ReadonlyMap<string, number> = new Map();
  #rejectingSinceMs: number | undefined;

  constructor(private readonly store: Pick<SnapshotStore, 'unreachableServers' | 'writeWarnings'> | undefined) {}

  /** Shown to those who may list nodes. */
  async findUnreachable(scope: ProblemScope, nowMs: number): Promise<Report[]> {
    const names = this.store?.unreachableServers?.() ?? [];
    this.#downSinceMs = new Map(names.map((name) => [name, this.#downSinceMs.get(name) ?? nowMs]));
    const reports = Array.from(this.#downSinceMs, ([name, sinceMs]) => {
      const finding: Finding = {
        reason: 'StoreServerDown',
        sinceMs,
        cause: `Store server ${name} cannot be reached, so requests for its types fail, and controllers that need them wait.`,
        advice: 'Start the server, or restore the connection to it.',
      };
      return ofControlPlane(name, finding, 'troupe store list');
    });
    return reports.length > 0 && (await scope.includes('nodes', undefined)) ? reports : [];
  }

  /** Shown to everyone, because the statuses of their objects may be outdated. */
  findRejections(nowMs: number): Report[] {
    const warnings = this.store?.writeWarnings?.() ?? [];
    this.#rejectingSinceMs = warnings.length > 0 ? (this.#rejectingSinceMs ?? nowMs) : undefined;
    if (this.#rejectingSinceMs === undefined) return [];
    const finding: Finding = {
      reason: 'StoreRejectsWrites',
      sinceMs: this.#rejectingSinceMs,
      cause: 'The store rejects writes, so no pod is created, and statuses may be outdated.',
      advice: sentence(warnings.join('; ').replace(/^the /, 'The ')),
    };
    return [ofControlPlane('store', finding, "kubectl get --raw '/readyz?verbose'")];
  }
}
