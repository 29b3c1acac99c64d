/** Reports the added store servers that this process cannot reach. A fleet's supervisors report them with more detail. */
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { ofControlPlane } from './containment-reports.js';
import type { Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

export class StoreServerReports {
  /** By server: when a search first found it unreachable. */
  #sinceMs: ReadonlyMap<string, number> = new Map();

  constructor(private readonly store: Pick<SnapshotStore, 'unreachableServers'> | undefined) {}

  /** Shown to those who may list nodes. */
  async find(scope: ProblemScope, nowMs: number): Promise<Report[]> {
    const names = this.store?.unreachableServers?.() ?? [];
    this.#sinceMs = new Map(names.map((name) => [name, this.#sinceMs.get(name) ?? nowMs]));
    const reports = Array.from(this.#sinceMs, ([name, sinceMs]) => {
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
}
