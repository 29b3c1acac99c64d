/**
 * The timing of silence for nodes in sites, whose heartbeats are rare and whose links are slow. They are probed in the
 * background, so that a long round trip delays the detection of no other node.
 */
import type { NodeHeartbeats } from '../../../runtime/reconcile/node-heartbeats.js';
import type { SiteSettings } from '../../../schemas/sites/site.js';
import { heartbeatIntervalMs } from '../../../schemas/sites/site-timing.js';

/** Allows for a satellite link with a retransmission. */
const PROBE_MS = 8_000;

/** A node in a site may miss one whole heartbeat before the cluster's grace period starts. */
export const gracePeriodMs = (site: SiteSettings | undefined, clusterGraceMs: number): number =>
  clusterGraceMs + (site ? 2 * heartbeatIntervalMs(site) : 0);

export interface SiteNodeSilence {
  readonly name: string;
  readonly site: SiteSettings;
  /** The time since the node's last heartbeat. */
  readonly quietMs: number;
}

export class SiteProbes {
  /** The monotonic time of the last probe of each node that is overdue. */
  #probedMs = new Map<string, number>();

  constructor(private readonly heartbeats: NodeHeartbeats) {}

  /** Probes each node that is overdue, at most once per heartbeat interval. A response counts as a heartbeat. */
  probeOverdue(nodes: readonly SiteNodeSilence[], nowMs: number): void {
    const before = this.#probedMs;
    this.#probedMs = new Map();
    const due: string[] = [];
    for (const { name, site, quietMs } of nodes) {
      const intervalMs = heartbeatIntervalMs(site);
      if (quietMs <= intervalMs + PROBE_MS) continue;
      const probedMs = before.get(name) ?? Number.NEGATIVE_INFINITY;
      const isDue = nowMs - probedMs >= Math.max(intervalMs, 2 * PROBE_MS);
      this.#probedMs.set(name, isDue ? nowMs : probedMs);
      if (isDue) due.push(name);
    }
    if (due.length > 0) void this.heartbeats.confirmSilent(due, PROBE_MS);
  }
}
