/** Finds what in the machine's firewalls can block this node's pods, for `troupe doctor`. Changes nothing. */
import { type IpFamily, overlaps, parseIpRange } from '../../../schemas/go/ip-address.js';
import { runExecutable } from '../executables.js';
import { commentsIn, dropsAll, type FilterTable, isNeeded, parentOf, rulesIn } from './filter-table.js';
import { canonicalRules, type FirewallOwner, type FirewallRule, familyOf } from './firewall-rule.js';
import { callFirewalld, isFirewalldActive } from './firewalld-bus.js';
import { loadedRules, ownPolicies } from './firewalld-firewall.js';
import { type OwnChain, ownChains } from './iptables-chains.js';
import { IPTABLES, readFilterTable } from './iptables-firewall.js';
import { nodeOwner, readNodeNeeds } from './node-firewall.js';
import { nodeRules } from './node-rules.js';

export interface FirewallProblem {
  readonly cause: string;
  /** An instruction that includes the command. */
  readonly fix: string;
}

const RESTORED = 'a running node restores them within 30 seconds, or logs why it cannot; otherwise run';

/** Requires root. Never rejects: a firewall that cannot be read is left out. */
export async function findFirewallProblems(
  dataDirectory: string,
  clusterId: string,
): Promise<readonly FirewallProblem[]> {
  const [owner, rules] = [nodeOwner(clusterId), canonicalRules(nodeRules(await readNodeNeeds(dataDirectory)))];
  const ofFamily = (family: IpFamily) => rules.filter((rule) => familyOf(rule) === family);
  const pods = podsIn(ofFamily('IPv4'));
  if (pods === undefined) return [];
  const inIptables = async (family: IpFamily) => {
    const table = await readFilterTable(family);
    return table ? iptablesProblems(table, owner, ofFamily(family)) : [];
  };
  const searches = [firewalldProblems(owner, rules, pods), inIptables('IPv4'), inIptables('IPv6'), nftProblems(pods)];
  return (await Promise.all(searches.map((search) => search.catch(() => [])))).flat();
}

const podsIn = (rules: readonly FirewallRule[]): string | undefined =>
  rules.find(({ kind }) => kind === 'from-pods')?.source;

const listOf = (purposes: readonly string[]): string => [...new Set(purposes)].join(', ');

/** `rules` are of the table's address family. Pure. */
function iptablesProblems(
  table: FilterTable,
  owner: FirewallOwner,
  rules: readonly FirewallRule[],
): readonly FirewallProblem[] {
  const pods = podsIn(rules);
  if (pods === undefined) return [];
  const program = IPTABLES[familyOf({ source: pods })];
  const accept = (chain: string, sides: readonly string[]) =>
    `\`${sides.map((side) => `${program} -I ${chain} ${side} ${pods} -j ACCEPT`).join('; ')}\``;
  const problems = ownChains(owner, rules).flatMap((chain): FirewallProblem[] => {
    const { hook } = chain;
    const [missing, blocking] = [missingPurposes(table, chain), findBlockingRule(table, chain, pods)];
    if (blocking !== undefined)
      return [{ cause: `the ${program} rule "${blocking}" blocks pods`, fix: `run \`${program} -D ${blocking}\`` }];
    const policy = table.get(hook)?.policy;
    const isClosed = policy === 'DROP' || rulesIn(table, hook).some((rule) => dropsAll(table, rule));
    if (!isClosed || missing.length === 0) return [];
    const cause = `the ${program} chain ${hook} (policy ${policy}) lacks Troupe's rules for ${listOf(missing)}`;
    const lines = [...chain.rules.values()].map((rule) => `${program} -I ${hook} ${rule}`);
    const command =
      chain.position === 'last' ? `\`${lines[0]}\`` : accept(hook, hook === 'INPUT' ? ['-s'] : ['-s', '-d']);
    return [{ cause, fix: `${RESTORED} ${command}` }];
  });
  const isAllowedOut = [...table].some(
    ([name, one]) => /output/i.test(name) && one.rules.join().includes(`-d ${pods} `),
  );
  if (table.get('OUTPUT')?.policy !== 'DROP' || isAllowedOut) return problems;
  const command = table.has('ufw-user-output') ? `\`ufw allow out to ${pods}\`` : accept('OUTPUT', ['-d']);
  const cause = `the ${program} chain OUTPUT has the policy DROP, which keeps this machine from reaching pods`;
  return [...problems, { cause, fix: `run ${command}` }];
}

function missingPurposes(table: FilterTable, chain: OwnChain): readonly string[] {
  if (!isNeeded(table, chain)) return [];
  const isReached = rulesIn(table, parentOf(table, chain)).includes(`-j ${chain.name}`);
  const present = new Set(isReached ? commentsIn(table, chain.name) : []);
  return [...chain.rules.keys()].filter((comment) => !present.has(comment)).map((one) => one.replace(/ \S+$/, ''));
}

/** Returns `CHAIN RULE` for a rule ahead of Troupe's chain that drops all packets, or those of pods. */
function findBlockingRule(table: FilterTable, chain: OwnChain, pods: string): string | undefined {
  if (chain.position === 'last') return undefined;
  const namesPods = (rule: string) =>
    [...rule.matchAll(/(?<!! )-[sd] (\S+)/g)].some(([, text]) => {
      const range = parseIpRange(text!);
      return range && overlaps(range, parseIpRange(pods)!);
    });
  const blocks = (rule: string) => dropsAll(table, rule) || (/-j (DROP|REJECT)\b/.test(rule) && namesPods(rule));
  for (const parent of new Set([chain.hook, parentOf(table, chain)])) {
    const rules = rulesIn(table, parent);
    const own = rules.findIndex((rule) => rule === `-j ${chain.name}` || rule === '-j DOCKER-USER');
    const found = rules.slice(0, Math.max(own, 0)).find(blocks);
    if (found !== undefined) return `${parent} ${found}`;
  }
  return undefined;
}

async function firewalldProblems(
  owner: FirewallOwner,
  rules: readonly FirewallRule[],
  pods: string,
): Promise<readonly FirewallProblem[]> {
  if (!(await isFirewalldActive())) return [];
  if (await callFirewalld<boolean>('queryPanicMode'))
    return [{ cause: 'firewalld is in panic mode and drops all packets', fix: 'run `firewall-cmd --panic-off`' }];
  const missing: string[] = [];
  for (const policy of ownPolicies(owner, rules)) {
    const loaded = await loadedRules(policy.name).catch(() => undefined);
    for (const [rule, purpose] of policy.rules) if (!loaded?.has(rule)) missing.push(purpose);
  }
  if (missing.length === 0) return [];
  const zone = await callFirewalld<string>('getDefaultZone');
  const cause = `firewalld applies its zone ${zone} to pods and lacks Troupe's rules for ${listOf(missing)}`;
  return [{ cause, fix: `${RESTORED} \`firewall-cmd --zone=trusted --add-source=${pods}\`` }];
}

interface NftChain {
  readonly family: string;
  readonly table: string;
  readonly name: string;
  readonly hook?: string;
  readonly policy?: string;
}

/** Troupe does not edit a ruleset that was written for nftables itself, as in /etc/nftables.conf. */
async function nftProblems(pods: string): Promise<readonly FirewallProblem[]> {
  const listed = JSON.parse(await runExecutable('nft', ['-j', 'list', 'chains'])) as {
    nftables: { chain?: NftChain }[];
  };
  const problems: FirewallProblem[] = [];
  for (const { family, table, name, hook, policy } of listed.nftables.flatMap(({ chain }) => chain ?? [])) {
    const isManaged = table.startsWith('firewalld') || (table === 'filter' && name === hook?.toUpperCase());
    if (policy !== 'drop' || isManaged || !/^(ip|inet) (input|forward)$/.test(`${family} ${hook}`)) continue;
    if ((await runExecutable('nft', ['list', 'chain', family, table, name])).includes(pods)) continue;
    const chain = `${family} ${table} ${name}`;
    const sides = hook === 'input' ? ['saddr'] : ['saddr', 'daddr'];
    const commands = sides.map((side) => `nft insert rule ${chain} ip ${side} ${pods} accept`).join('; ');
    const fix = `run \`${commands}\`, and add the same to the file that defines the chain`;
    problems.push({ cause: `the nftables chain "${chain}" has the policy drop`, fix });
  }
  return problems;
}
