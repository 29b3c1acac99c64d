/** Sets up and removes the sysctls and routing rules that IPVS needs. */
import { access, constants, writeFile } from 'node:fs/promises';
import { findExecutable, runExecutable } from '../../executables.js';
import { LOCAL_MARK } from '../rule-table.js';
import type { ServiceRules } from '../service-rules.js';
import { IpvsServiceRules, loadedServers, removeServers, servedBy } from './ipvs-service-rules.js';
import { hasIpvs } from './ipvs-support.js';

/**
 * Enables conntrack, so that nftables can apply SNAT to IPVS connections. Also expires connections to removed endpoints
 * and session affinity to draining ones.
 */
const SETTINGS = ['conntrack', 'expire_nodest_conn', 'expire_quiescent_template'].map(
  (name) => `/proc/sys/net/ipv4/vs/${name}`,
);

/**
 * The routing table that delivers marked Service packets locally. The Service addresses are not assigned to the
 * machine, so it does not answer ARP for them and local processes do not serve them. The first rule covers the
 * reverse-path lookup by which the kernel validates a packet's source.
 */
const ROUTES = '8484';
const MARK = `${LOCAL_MARK}/${LOCAL_MARK}`;
/** Policy routing rules, by priority. */
const RULES = { 83: `iif lo fwmark ${MARK} lookup main`, 84: `fwmark ${MARK} lookup ${ROUTES}` };

/**
 * Idempotent. `refusing` is the accompanying nftables rule set. Throws, naming the fix, if a prerequisite is missing or
 * another cluster uses IPVS.
 */
export async function openIpvs(table: string, refusing: ServiceRules): Promise<ServiceRules> {
  if (!findExecutable('ipvsadm')) throw new Error('ipvsadm missing (Debian: ipvsadm)');
  if (!(await hasIpvs())) throw new Error('this kernel has no IPVS support: use --service-driver nftables');
  if ((await tablesWithIpvs()).some((other) => other !== table))
    throw new Error('another cluster on this machine is using IPVS: use --service-driver nftables');
  for (const file of SETTINGS) await writeFile(file, '1');
  await runExecutable('ip', ['route', 'replace', 'local', 'default', 'dev', 'lo', 'table', ROUTES]);
  const existing = await runExecutable('ip', ['rule', 'list']);
  for (const [priority, rule] of Object.entries(RULES))
    if (!new RegExp(`^${priority}:`, 'm').test(existing))
      await runExecutable('ip', ['rule', 'add', 'priority', priority, ...rule.split(' ')]);
  return new IpvsServiceRules(table, refusing);
}

/**
 * Whether IPVS is unused and configurable. Its sysctls are machine-wide and would also affect keepalived or Docker
 * Swarm. Inside a container they may be read-only.
 */
export async function isIpvsFree(): Promise<boolean> {
  try {
    for (const file of SETTINGS) await access(file, constants.W_OK);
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
  for (const priority of Object.keys(RULES))
    await runExecutable('ip', ['rule', 'del', 'priority', priority]).catch(() => undefined);
  await runExecutable('ip', ['route', 'flush', 'table', ROUTES]).catch(() => undefined);
}
