/** Tells which revisions of a workload have pods, and which one is worth going back to. Pure. */
import type { Revision } from '../schemas/workloads/revisions.js';
import { countsInStatus, type ReplicaCounts } from './replica-counts.js';

/** Returns undefined for a ControllerRevision, which does not count its pods. */
export function podsOfRevision({ source }: Revision): ReplicaCounts | undefined {
  if (!('spec' in source)) return undefined;
  return { wanted: source.spec.replicas ?? 0, ...countsInStatus('ReplicaSet', { ...source.status }) };
}

/** After several failed rollouts in a row, the previous revision is broken too. One that still serves is preferred. */
export function suggestRollback([, ...earlier]: readonly Revision[]): Revision | undefined {
  return earlier.find((revision) => (podsOfRevision(revision)?.ready ?? 0) > 0) ?? earlier[0];
}
