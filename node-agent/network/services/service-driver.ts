/** What picks the end of a connection to a Service: rules of nftables, or IPVS, the kernel's own load balancer. */
import { existsSync } from 'node:fs';
import { programPath, runProgram } from '../machine-program.js';

export type ServiceDriver = 'nftables' | 'ipvs';

/** What IPVS leads; only there while the kernel has it. */
export const SERVERS_FILE = '/proc/net/ip_vs';

/** It is a module, which nobody may have needed yet. */
export async function hasIpvs(): Promise<boolean> {
  if (!existsSync(SERVERS_FILE)) await runProgram('modprobe', ['ip_vs']).catch(() => undefined);
  return existsSync(SERVERS_FILE);
}

/** For a node that has had none: IPVS where the machine has it, and nobody else uses it. */
export async function usualDriver(): Promise<ServiceDriver> {
  if (!programPath('ipvsadm') || !(await hasIpvs())) return 'nftables';
  const { isIpvsFree } = await import('./ipvs/open-ipvs.js');
  return (await isIpvsFree()) ? 'ipvs' : 'nftables';
}
