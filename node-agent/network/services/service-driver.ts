/**
 * The mechanism that selects the endpoint for a connection to a Service: nftables rules or IPVS, the kernel's load
 * balancer.
 */
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { hasIpvs } from './ipvs/ipvs-support.js';

export type ServiceDriver = 'nftables' | 'ipvs';

export interface DriverChoice {
  current: ServiceDriver;
  /** A new node chose IPVS by default, and IPVS has not passed the data path test yet. Only then may it be replaced. */
  isOnTrial: boolean;
}

/** Keeps a driver that the user requested or that the node has used before. */
export async function chooseDriver(fixed: ServiceDriver | undefined, usual = usualDriver): Promise<DriverChoice> {
  const current = fixed ?? (await usual());
  return { current, isOnTrial: fixed === undefined && current === 'ipvs' };
}

/** Returns the default driver for a node that has none yet: IPVS if it is available and unused, otherwise nftables. */
async function usualDriver(): Promise<ServiceDriver> {
  if (!findSystemExecutable('ipvsadm') || !(await hasIpvs())) return 'nftables';
  const { isIpvsFree } = await import('./ipvs/open-ipvs.js');
  return (await isIpvsFree()) ? 'ipvs' : 'nftables';
}
