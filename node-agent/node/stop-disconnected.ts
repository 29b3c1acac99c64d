/** Stops a pod for the Stop policy. */
import { STOPPED_REASON } from '../../schemas/sites/pod-lease.js';
import { graceSecondsOf } from '../pod/pod-facts.js';
import type { PodWorker } from '../pod/pod-worker.js';

const message = "Pod was stopped because its node lost contact with the control plane and the site's policy is Stop.";

/** The pod fails and never runs again. Its grace period counts from the expiry of the lease, `overdueMs` ago. */
export function stopDisconnected(worker: PodWorker, overdueMs: number): void {
  if (worker.stopped) return;
  const graceSeconds = Math.max(0, graceSecondsOf(worker.pod) - Math.max(0, overdueMs) / 1_000);
  worker.evict({ reason: STOPPED_REASON, message, isDisruption: true }, graceSeconds);
}
