/**
 * The nftables rules of network faults. They are in the pod's own network namespace and name no address, so they see
 * all of its traffic, vanish with it, and cannot affect a pod that gets its address later.
 */
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import type { NetworkNamespace } from '../../node-agent/containers/pod-interfaces.js';
import { runExecutable } from '../../node-agent/network/executables.js';
import { namespaceFileOf } from '../../node-agent/network/network-namespace.js';
import { type PodFault, podFaultLimits } from '../../schemas/chaos/pod-faults-api.js';

const tableOf = (id: string): string => `inet troupe-fault-${id}`;

/**
 * The rules match only until the kernel expires the set's elements. A share is dropped only on the way in, because a
 * sender learns of a local drop at once. Neighbor discovery passes, as ARP does, so that no effect outlasts the fault.
 */
export function faultRules(id: string, { action, forMs, rate = 1 }: PodFault): string {
  const steps = (share: number) => Math.round(share / podFaultLimits.rateMin);
  const sample = steps(rate) < steps(1) ? `numgen random mod ${steps(1)} < ${steps(rate)}` : '';
  const chain = (hook: string, device: string) => `chain ${hook} {
      type filter hook ${hook} priority -500;
      icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
      ${device} != "lo" meta nfproto @active ${sample} drop
    }`;
  return `add table ${tableOf(id)}\n${removalRules(id)}table ${tableOf(id)} {
    set active { type nf_proto; flags timeout; elements = { ipv4 timeout ${forMs}ms, ipv6 timeout ${forMs}ms }; }
    ${chain('prerouting', 'iifname')}
    ${action === 'isolate' ? chain('postrouting', 'oifname') : ''}
  }\n`;
}

/** They fail if the fault has no table. */
export const removalRules = (id: string): string => `delete table ${tableOf(id)}\n`;

const IF_ADDRESS_EXISTS = `[ -n "$("$1" -o address show to "$3")" ] && exec "$2" -f -
echo "the pod's network namespace is not visible to the agent" >&2; exit 1`;

/**
 * Changes nothing unless the namespace has the pod's `address`: a PID may have been reused, or be that of an engine in
 * a virtual machine.
 */
export async function applyInPod(namespace: NetworkNamespace, address: string, rules: string): Promise<void> {
  const programs = ['ip', 'nft'].map((name) => findSystemExecutable(name) ?? name);
  const command = ['/bin/sh', '-c', IF_ADDRESS_EXISTS, 'sh', ...programs, address];
  await runExecutable('nsenter', [`--net=${namespaceFileOf(namespace)}`, ...command], rules).catch((error: Error) => {
    throw new Error(`failed to change the pod's nftables rules: ${error.message.split('\n')[0]}`);
  });
}
