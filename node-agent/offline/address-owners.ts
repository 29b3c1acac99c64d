/** Finds the address that each pod must get again when its sandbox is recreated, as after a reboot. */
import type { PodWorker } from '../pod/pod-worker.js';

/** Returns pod UIDs by address. Terminated pods own none. */
export function addressOwnersOf(
  pods: Iterable<Pick<PodWorker, 'uid' | 'pod' | 'sandbox' | 'holdsResources'>>,
): ReadonlyMap<string, string> {
  const owners = new Map<string, string>();
  for (const { uid, pod, sandbox, holdsResources } of pods) {
    // The engine keeps stopped sandboxes across a reboot. The status serves if they were pruned, and may be older.
    const address = sandbox?.ips[0] ?? pod.status?.podIP;
    if (holdsResources && address && (sandbox || !owners.has(address))) owners.set(address, uid);
  }
  return owners;
}
