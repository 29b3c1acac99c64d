/** The sysctls and routing rules that IPVS needs. */
import { readFile, writeFile } from 'node:fs/promises';
import { runExecutable } from '../../executables.js';
import { LOCAL_MARK } from '../rule-table.js';

/**
 * Enables conntrack, so that nftables can apply SNAT to IPVS connections. Also expires connections to removed endpoints
 * and session affinity to draining ones.
 */
export const IPVS_SETTINGS = ['conntrack', 'expire_nodest_conn', 'expire_quiescent_template'].map(
  (name) => `/proc/sys/net/ipv4/vs/${name}`,
);

/**
 * The routing table that delivers marked Service packets locally. The Service addresses are not assigned to the
 * machine, so it does not answer ARP for them and local processes do not serve them. The first rule covers the
 * reverse-path lookup by which the kernel validates a packet's source.
 */
const ROUTES = '8484';
const MARK = `0x${Number(LOCAL_MARK).toString(16)}`;
/** Policy routing rules by priority, as `ip` prints them. */
const RULES = { 83: `fwmark ${MARK}/${MARK} iif lo lookup main`, 84: `fwmark ${MARK}/${MARK} lookup ${ROUTES}` };
/** systemd-networkd deletes the rules and routes that it did not configure, except those of the kernel. */
const PROTOCOL = 'kernel';

export async function ensureIpvsSettings(): Promise<void> {
  for (const file of IPVS_SETTINGS) if ((await readFile(file, 'utf8')).trim() !== '1') await writeFile(file, '1');
}

/** Idempotent. Replaces an equal rule of another protocol without a gap. */
export async function ensureIpvsRouting(): Promise<void> {
  const route = `route replace local default dev lo table ${ROUTES} proto ${PROTOCOL}`;
  const listed = await runExecutable('ip', ['-details', '-batch', '-'], `${route}\nrule list\n`);
  const commands = Object.entries(RULES).flatMap(([priority, rule]) => {
    const found = listed.split('\n').filter((line) => line.startsWith(`${priority}:\tfrom all ${rule} `));
    if (found.some((line) => line.includes(`proto ${PROTOCOL}`))) return [];
    // If several rules match, the kernel deletes the oldest.
    const outdated = found.map(() => `rule del priority ${priority} ${rule}`);
    return [`rule add priority ${priority} ${rule} protocol ${PROTOCOL}`, ...outdated];
  });
  if (commands.length > 0) await runExecutable('ip', ['-batch', '-'], `${commands.join('\n')}\n`);
}

/** Idempotent. */
export async function removeIpvsRouting(): Promise<void> {
  const rules = Object.entries(RULES).map(([priority, rule]) => `rule del priority ${priority} ${rule}\n`);
  await runExecutable('ip', ['-force', '-batch', '-'], [...rules, `route flush table ${ROUTES}\n`]).catch(
    () => undefined,
  );
}
