/** What IPVS needs of a machine besides its own table, set up and taken away. */
import { access, constants, writeFile } from 'node:fs/promises';
import { programPath, runProgram } from '../../machine-program.js';
import { LOCAL_MARK } from '../rule-table.js';
import type { ServiceRules } from '../service-rules.js';
import { IpvsServiceRules, loadedServers, removeServers, servedBy } from './ipvs-service-rules.js';
import { hasIpvs } from './ipvs-support.js';

/** Connections get other addresses as those of nftables do; those whose end has gone, and clients that stay with one that is leaving, are led anew. */
const SETTINGS = ['conntrack', 'expire_nodest_conn', 'expire_quiescent_template'].map(
  (name) => `/proc/sys/net/ipv4/vs/${name}`,
);

/**
 * Packets of Services are for the machine itself, though it has none of their addresses: so it doesn't answer for them on its network, nor do its programs. The first rule is for
 * the way back, by which the kernel judges where a packet came from.
 */
const ROUTES = '8484';
const MARK = `${LOCAL_MARK}/${LOCAL_MARK}`;
/** By their priorities. */
const RULES = { 83: `iif lo fwmark ${MARK} lookup main`, 84: `fwmark ${MARK} lookup ${ROUTES}` };

/** Repeatable. `refusing`: the rules around it. Throws where something is missing or another cluster has it, with the remedy. */
export async function openIpvs(table: string, refusing: ServiceRules): Promise<ServiceRules> {
  if (!programPath('ipvsadm')) throw new Error('ipvsadm missing (Debian: ipvsadm)');
  if (!(await hasIpvs())) throw new Error('this kernel has no IPVS: --service-driver nftables does without');
  if ((await tablesWithIpvs()).some((other) => other !== table))
    throw new Error('another cluster of this machine has its IPVS: --service-driver nftables does without');
  for (const file of SETTINGS) await writeFile(file, '1');
  await runProgram('ip', ['route', 'replace', 'local', 'default', 'dev', 'lo', 'table', ROUTES]);
  const there = await runProgram('ip', ['rule', 'list']);
  for (const [priority, rule] of Object.entries(RULES))
    if (!new RegExp(`^${priority}:`, 'm').test(there))
      await runProgram('ip', ['rule', 'add', 'priority', priority, ...rule.split(' ')]);
  return new IpvsServiceRules(table, refusing);
}

/** The settings are those of the whole machine: keepalived or a Swarm would get them, too. In a container they may be out of reach. */
export async function isIpvsFree(): Promise<boolean> {
  try {
    for (const file of SETTINGS) await access(file, constants.W_OK);
    return (await loadedServers()).size === 0 && (await tablesWithIpvs()).length === 0;
  } catch {
    return false;
  }
}

/** Those of clusters that lead to it, also while they have no Service. */
async function tablesWithIpvs(): Promise<readonly string[]> {
  const tables = (await runProgram('nft', ['list', 'chains', 'inet'])).split(/^table inet /m);
  return tables.flatMap((text) => (text.includes('\tchain lead_pre {') && /^troupe-\S+/.exec(text)?.[0]) || []);
}

/** Nothing of what this table has led there stays. Repeatable. */
export async function leaveIpvs(table: string): Promise<void> {
  if (!(await tablesWithIpvs()).includes(table)) return;
  await removeServers(await servedBy(table));
  for (const priority of Object.keys(RULES))
    await runProgram('ip', ['rule', 'del', 'priority', priority]).catch(() => undefined);
  await runProgram('ip', ['route', 'flush', 'table', ROUTES]).catch(() => undefined);
}
