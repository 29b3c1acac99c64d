/** Applies firewall rules with iptables. This covers Docker's FORWARD policy, ufw, and rules written by hand. */
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import type { IpFamily } from '../../../schemas/go/ip-address.js';
import { runExecutable } from '../executables.js';
import { type FilterTable, parseFilterTable, planChanges } from './filter-table.js';
import { type FirewallOwner, type FirewallRule, familyOf } from './firewall-rule.js';
import { ownChains } from './iptables-chains.js';
import { formerLines, type FormerRules } from '../../../migrations/readers/node-agent/network/firewall/former-rules.js';

export const IPTABLES: Readonly<Record<IpFamily, string>> = { IPv4: 'iptables', IPv6: 'ip6tables' };

/** Returns undefined if iptables is not installed, since no iptables rule can then drop packets. */
export async function readFilterTable(family: IpFamily): Promise<FilterTable | undefined> {
  if (!findSystemExecutable(IPTABLES[family])) return undefined;
  return parseFilterTable(await runExecutable(IPTABLES[family], ['-w', '-S']));
}

/** Makes the owner's chains of one family contain exactly `rules`, in one transaction. Idempotent. */
export async function applyIptables(
  owner: FirewallOwner,
  family: IpFamily,
  rules: readonly FirewallRule[],
  former: FormerRules,
): Promise<void> {
  const own = rules.filter((rule) => familyOf(rule) === family);
  // A kernel without IPv6 has no such table.
  const table = await readFilterTable(family).catch((error: Error) =>
    own.length > 0 ? Promise.reject(error) : undefined,
  );
  const obsolete = owner.role === 'node' ? formerLines(owner, former) : [];
  const lines = table ? planChanges(table, ownChains(owner, own), obsolete) : [];
  if (lines.length > 0)
    await runExecutable(`${IPTABLES[family]}-restore`, ['-w', '--noflush'], `*filter\n${lines.join('\n')}\nCOMMIT\n`);
}
