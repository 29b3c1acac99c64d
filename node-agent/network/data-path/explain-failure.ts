/** Works out what stopped a test pod's connection, and how to fix it. */
import { readFile } from 'node:fs/promises';
import type { DataPathTarget } from '../../../networking/services/data-path.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { runExecutable } from '../executables.js';
import type { ProbeLink } from '../pod-links.js';
import { probeEndpoints } from '../probe-endpoints.js';
import type { DroppedPacket } from './packet-trace.js';
import type { Obstacle } from '../../../networking/services/data-path.js';
import type { TestedNetwork, TestedNode } from './tested-network.js';
import { hasAddress } from '../machine-routes.js';

export interface Failure {
  readonly target: DataPathTarget;
  readonly client: ProbeLink;
  /** The Service at the destination, if there is one. */
  readonly frontend: Frontend | undefined;
  readonly dropped: DroppedPacket | undefined;
}

/** Ahead of the rules of VPN clients and of IPVS. */
const RULE_PRIORITY = 50;

/** Prefers what was observed to what the firewall's configuration suggests. Never rejects. */
export async function explainFailure(
  failure: Failure,
  network: Pick<TestedNetwork, 'pods' | 'driver'>,
  node: Pick<TestedNode, 'findFirewallProblems'>,
): Promise<Obstacle | undefined> {
  const { target, client, frontend, dropped } = failure;
  const traced = dropped && explainDrop(dropped, client.address, network.pods);
  const tool = dropped && managerOf(dropped);
  if (traced && tool) return (await node.findFirewallProblems()).find(({ cause }) => cause.includes(tool)) ?? traced;
  if (traced) return traced;
  return (
    (await findMisrouting(client, network.pods)) ??
    (target === 'pod' || target === 'service' ? await findDisabledForwarding() : undefined) ??
    (target === 'api' && frontend ? await findUnreachableApi(frontend) : undefined) ??
    (await node.findFirewallProblems())[0] ??
    (await findLegacyRules(network.pods)) ??
    (target === 'service' && network.driver.current === 'ipvs' ? IPVS_OBSTACLE : undefined)
  );
}

const IPVS_OBSTACLE: Obstacle = {
  cause: 'IPVS does not forward the connection, or a firewall drops it as local input',
  fix: 'start the node with `--service-driver nftables`',
};

const isIptables = ({ family, table, chain }: DroppedPacket): boolean =>
  family === 'ip' && ['filter', 'mangle', 'raw'].includes(table) && /^([A-Z][-A-Z_]*$|ufw-)/.test(chain);

/** Rules that were added to these tables by hand would not last, so their own tools give the better fix. */
function managerOf(dropped: DroppedPacket): 'firewalld' | 'iptables' | undefined {
  if (dropped.table.startsWith('firewalld')) return 'firewalld';
  return isIptables(dropped) ? 'iptables' : undefined;
}

/** Returns undefined for Troupe's own rules, which refuse a connection only if it has nowhere to go. Pure. */
function explainDrop(dropped: DroppedPacket, client: string, pods: string): Obstacle | undefined {
  const { family, table, chain, rule, source } = dropped;
  // Names become part of a command that the user pastes into a shell.
  if (table.startsWith('troupe-') || !/^[\w./-]+$/.test(table + chain)) return undefined;
  const what = rule === undefined ? 'the policy of' : `the rule \`${rule.replace(/ packets \d+ bytes \d+/, '')}\` in`;
  const side = source.startsWith(`${client}:`) ? 's' : 'd';
  return isIptables(dropped)
    ? {
        cause: `${what} the iptables chain ${chain} drops the packets`,
        fix: `iptables -t ${table} -I ${chain} -${side} ${pods} -j ACCEPT`,
      }
    : {
        cause: `${what} the chain ${chain} of the nftables table ${family} ${table} drops the packets`,
        fix: `nft insert rule ${family} ${table} ${chain} ip ${side}addr ${pods} accept`,
      };
}

async function findMisrouting({ address, device }: ProbeLink, pods: string): Promise<Obstacle | undefined> {
  const route = await runExecutable('ip', ['route', 'get', address]).catch(() => '');
  const [, other] = / dev (\S+)/.exec(route) ?? [];
  if (other === device) return undefined;
  return {
    cause: `a routing rule ${other ? `sends the packets for pods to ${other}` : 'discards the packets for pods'}`,
    fix: `ip rule add to ${pods} lookup main priority ${RULE_PRIORITY}`,
  };
}

async function findDisabledForwarding(): Promise<Obstacle | undefined> {
  const setting = await readFile('/proc/sys/net/ipv4/ip_forward', 'utf8').catch(() => '');
  if (setting.trim() !== '0') return undefined;
  return { cause: 'IP forwarding is disabled', fix: 'sysctl -w net.ipv4.ip_forward=1' };
}

/** The trace cannot see these rules. Listing them would load their kernel module, so its table is looked for first. */
async function findLegacyRules(pods: string): Promise<Obstacle | undefined> {
  if (!(await readFile('/proc/net/ip_tables_names', 'utf8').catch(() => '')).includes('filter')) return undefined;
  const rules = await runExecutable('iptables-legacy', ['-w', '-S']).catch(() => '');
  const [rule] = /^-[AP] .*\b(DROP|REJECT)\b.*/m.exec(rules) ?? [];
  if (rule === undefined) return undefined;
  return {
    cause: `iptables-legacy has rules that may drop the packets, such as \`${rule}\``,
    fix: ['INPUT', 'FORWARD'].map((chain) => `iptables-legacy -I ${chain} -s ${pods} -j ACCEPT`).join(' && '),
  };
}

async function findUnreachableApi(frontend: Frontend): Promise<Obstacle | undefined> {
  const probed = await probeEndpoints([frontend]);
  const [first] = probed;
  if (!first || probed.some(({ outcome }) => outcome === 'answers')) return undefined;
  const { address, port } = first;
  const isOwn = hasAddress(address);
  return {
    cause: `this machine cannot reach the API at ${address}:${port} either`,
    fix: `on ${isOwn ? 'this machine' : address}, check with \`troupe status\` that the API runs, and allow TCP port ${port} in the firewall`,
  };
}
