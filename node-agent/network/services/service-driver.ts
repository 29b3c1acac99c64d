/** What picks the end of a connection to a Service: rules of nftables, or IPVS, the kernel's own load balancer. */
import { programPath } from '../machine-program.js';
import { hasIpvs } from './ipvs/ipvs-support.js';

export type ServiceDriver = 'nftables' | 'ipvs';

/** For a node that has had none: IPVS where the machine has it, and nobody else uses it. */
export async function usualDriver(): Promise<ServiceDriver> {
  if (!programPath('ipvsadm') || !(await hasIpvs())) return 'nftables';
  const { isIpvsFree } = await import('./ipvs/open-ipvs.js');
  return (await isIpvsFree()) ? 'ipvs' : 'nftables';
}
