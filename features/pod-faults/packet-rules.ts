/**
 * The nftables rules of network faults. They are in the pod's own network namespace and name no address, so they see
 * all of its traffic, vanish with it, and cannot affect a pod that gets its address later.
 */
import type { NetworkNamespace } from '../../node-agent/containers/pod-interfaces.js';
import { type PodFault, podFaultLimits } from '../../schemas/chaos/pod-faults-api.js';
import { DELAYED_CLASS } from './delay-queue.js';
import { runInPod } from './run-in-pod.js';

const tableOf = (id: string): string => `inet troupe-fault-${id}`;

/**
 * The rules match only until the kernel expires the set's elements. A share is dropped only on the way in, because a
 * sender learns of a local drop at once. Neighbor discovery passes, as ARP does, so that no effect outlasts the fault.
 */
export function faultRules(id: string, { action, forMs, rate = 1 }: PodFault): string {
  const steps = (share: number) => Math.round(share / podFaultLimits.rateMin);
  const sample = steps(rate) < steps(1) ? `numgen random mod ${steps(1)} < ${steps(rate)}` : '';
  const effect = action === 'latency' ? `meta priority set ${DELAYED_CLASS}` : `${sample} drop`;
  const chain = (hook: string, device: string) => `chain ${hook} {
      type filter hook ${hook} priority -500;
      icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
      ${device} != "lo" meta nfproto @active ${effect}
    }`;
  return `add table ${tableOf(id)}\n${removalRules(id)}table ${tableOf(id)} {
    set active { type nf_proto; flags timeout; elements = { ipv4 timeout ${forMs}ms, ipv6 timeout ${forMs}ms }; }
    ${action === 'latency' ? '' : chain('prerouting', 'iifname')}
    ${action === 'drop-packets' ? '' : chain('postrouting', 'oifname')}
  }\n`;
}

/** They fail if the fault has no table. */
export const removalRules = (id: string): string => `delete table ${tableOf(id)}\n`;

/** They change nothing, and fail if the fault has no table. */
export const lookupRules = (id: string): string => `list table ${tableOf(id)}\n`;

export async function applyInPod(namespace: NetworkNamespace, address: string, rules: string): Promise<void> {
  await runInPod(namespace, address, 'nft', 'exec "$program" -f -', rules).catch(({ message }: Error) => {
    throw new Error(`failed to change the pod's nftables rules: ${message}`);
  });
}
