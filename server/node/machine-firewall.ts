/** Adds and removes a node's rules in the machine's firewall. Both require root. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { firewallFile } from '../../node-agent/network/firewall/firewall-file.js';
import type { NodeFirewall, NodeFirewallOptions } from '../../node-agent/network/firewall/node-firewall.js';
import { readPodRanges } from './machine-network.js';

export type MachineFirewall = Pick<NodeFirewall, 'update' | 'stop'> & Partial<Pick<NodeFirewall, 'peerMachines'>>;

export async function openFirewall(options: NodeFirewallOptions): Promise<MachineFirewall> {
  if (process.geteuid?.() !== 0) return { update: async () => {}, stop: async () => {} };
  const { NodeFirewall: Firewall } = await import('../../node-agent/network/firewall/node-firewall.js');
  return Firewall.open(options);
}

/** Idempotent. Rejects with one line if rules remain. */
export async function removeFirewallOf(dataDirectory: string, clusterId: string): Promise<void> {
  if (process.geteuid?.() !== 0) return;
  const [{ nodeOwner }, { removeFirewallRules }, { loadDnsAddress }] = await Promise.all([
    import('../../node-agent/network/firewall/node-firewall.js'),
    import('../../node-agent/network/firewall/host-firewall.js'),
    import('../../node-agent/dns/saved-address.js'),
  ]);
  const former = { pods: await readPodRanges(dataDirectory, clusterId), dns: await loadDnsAddress(dataDirectory) };
  await removeFirewallRules(nodeOwner(clusterId), former);
  rmSync(path.join(dataDirectory, firewallFile), { force: true });
}
