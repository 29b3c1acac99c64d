/**
 * The mechanism that selects the endpoint for a connection to a Service: nftables rules or IPVS, the kernel's load
 * balancer.
 */
import { findExecutable } from '../executables.js';
import { hasIpvs } from './ipvs/ipvs-support.js';

export type ServiceDriver = 'nftables' | 'ipvs';

/** Returns the default driver for a node that has none yet: IPVS if it is available and unused, otherwise nftables. */
export async function usualDriver(): Promise<ServiceDriver> {
  if (!findExecutable('ipvsadm') || !(await hasIpvs())) return 'nftables';
  const { isIpvsFree } = await import('./ipvs/open-ipvs.js');
  return (await isIpvsFree()) ? 'ipvs' : 'nftables';
}
