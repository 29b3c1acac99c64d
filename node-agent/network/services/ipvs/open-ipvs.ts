/** Starts and stops a cluster's use of IPVS. */
import { access, constants } from 'node:fs/promises';
import { findSystemExecutable } from '../../../../runtime/programs/find-executable.js';
import { runExecutable } from '../../executables.js';
import type { ServiceRules } from '../service-rules.js';
import { ensureIpvsRouting, ensureIpvsSettings, IPVS_SETTINGS, removeIpvsRouting } from './ipvs-routing.js';
import { IpvsServiceRules, loadedServers, removeServers, servedBy } from './ipvs-service-rules.js';
import { hasIpvs } from './ipvs-support.js';

/**
 * Idempotent. `refusing` is the accompanying nftables rule set. Throws, naming the fix, if a prerequisite is missing or
 * another cluster uses IPVS.
 */
export async function openIpvs(table: string, refusing: ServiceRules): Promise<ServiceRules> {
  if (!findSystemExecutable('ipvsadm')) throw new Error('ipvsadm missing (Debian: ipvsadm)');
  if (!(await hasIpvs())) throw new Error('this kernel has no IPVS support: use --service-driver nftables');
  if ((await tablesWithIpvs()).some((other) => other !== table))
    throw new Error('another cluster on this machine is using IPVS: use --service-driver nftables');
  await ensureIpvsSettings();
  await ensureIpvsRouting();
  return new IpvsServiceRules(table, refusing);
}

/**
 * Whether IPVS is unused and configurable. Its sysctls are machine-wide and would also affect keepalived or Docker
 * Swarm. Inside a container they may be read-only.
 */
export async function isIpvsFree(): Promise<boolean> {
  try {
    for (const file of IPVS_SETTINGS) await access(file, constants.W_OK);
    return (await loadedServers()).size === 0 && (await tablesWithIpvs()).length === 0;
  } catch {
    return false;
  }
}

/** Returns the tables of the clusters that use IPVS, even if they have no Services. */
async function tablesWithIpvs(): Promise<readonly string[]> {
  const tables = (await runExecutable('nft', ['list', 'chains', 'inet'])).split(/^table inet /m);
  return tables.flatMap((text) => (text.includes('\tchain lead_pre {') && /^troupe-\S+/.exec(text)?.[0]) || []);
}

/** Removes this table's virtual servers and the IPVS routing rules. Idempotent. */
export async function leaveIpvs(table: string): Promise<void> {
  if (!(await tablesWithIpvs()).includes(table)) return;
  await removeServers(await servedBy(table));
  await removeIpvsRouting();
}

/** Like `leaveIpvs`, and also removes the routing rules if the table was flushed. */
export async function removeIpvs(table: string): Promise<void> {
  await ((await tablesWithIpvs()).length === 0 ? removeIpvsRouting() : leaveIpvs(table));
}
