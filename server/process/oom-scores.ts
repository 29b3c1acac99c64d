/** The order in which the kernel kills Troupe's processes when the machine runs out of memory. */
import { writeFileSync } from 'node:fs';

/** Values of `oom_score_adj`: the highest dies first. Pods have 2 to 1000, or -997 if they are Guaranteed. */
export const OOM_SCORES = {
  /** All processes of the machine exit with it. */
  supervisor: -950,
  /** Redis, NATS, etcd and the failover manager. */
  server: -900,
  agent: -800,
  /** Hosts and gateways store nothing, and others take over their work. */
  controlPlane: -500,
  /** Such as Prometheus, which would otherwise inherit the protection of its parent. */
  addOn: 0,
  /** Helm, restic and exports, which are retried. */
  task: 1_000,
} as const;

/** Children inherit the score. Does nothing outside Linux, or if lowering it needs a capability that is missing. */
export function setOomScore(pid: number | undefined, score: number): void {
  try {
    if (pid !== undefined) writeFileSync(`/proc/${pid}/oom_score_adj`, String(score));
  } catch {
    // The process runs with the inherited score.
  }
}
