/**
 * Renders the nftables table of a node whose pods a CNI plug-in connects. It has the sets and maps of the usual table,
 * but knows pods only by their addresses in `bridged`, and leaves their outbound traffic to the plug-in. Pure.
 */
import type { ExternalNetworkChoice } from '../../../networking/services/network-plugin.js';
import { frontendOf, ruleFamilies } from '../services/rule-families.js';
import {
  dnsGuard,
  familiesOf,
  lookupChains,
  REFUSE_CHAIN,
  type RuleTableConfig,
  setsText,
} from '../services/rule-table.js';

/** Only local pods may reach the gateway address, and none may reach localhost through a host port's interface. */
const protectionChains = (config: RuleTableConfig): string => `chain only_pods {
    type filter hook input priority -6
    ip daddr ${config.gateway} iifname != "lo" ct direction original ip saddr != @bridged4 drop
    ${dnsGuard(config)}
  }
  chain localhost {
    type filter hook prerouting priority raw
    iifname != "lo" ip daddr 127.0.0.0/8 drop
  }`;

/** Pods on one bridge could reach each other at their link-local IPv6 addresses, which policies do not cover. */
const LINK_LOCAL_CHAIN = `chain link_local {
    type filter hook forward priority -6
    iifname "cni*" meta l4proto != ipv6-icmp ip6 saddr fe80::/10 drop
    iifname "cni*" meta l4proto != ipv6-icmp ip6 daddr fe80::/10 drop
  }`;

/** A pod that reaches itself through a Service or a host port would drop a packet with its own source address. */
const hairpinRules = Object.values(ruleFamilies).map(
  ({ ip, digit }) => `ct status dnat ${ip} saddr . ${ip} daddr @itself${digit} masquerade`,
);

export function externalTableText(config: RuleTableConfig, choice: ExternalNetworkChoice): string {
  const families = familiesOf(config);
  return `table inet ${config.table} {
  set asked { type mark; }
  ${families.map(setsText).join('\n  ')}
  ${protectionChains(config)}
  chain hairpin {
    type nat hook postrouting priority srcnat - 1
    ${hairpinRules.slice(0, families.length).join('\n    ')}
  }
  ${choice.policies === 'troupe' ? LINK_LOCAL_CHAIN : ''}
  ${choice.services === 'troupe' ? serviceChains(config) : ''}
}`;
}

/** A client outside the node is masqueraded unless its endpoint is here, so that the replies return this way. */
function serviceChains(config: RuleTableConfig): string {
  const families = familiesOf(config);
  const each = (line: (family: (typeof families)[number]) => string) => families.map(line).join('\n    ');
  const unserved = (hook: string) =>
    `chain left_${hook} { type filter hook ${hook} priority -5; ct state new jump unserved; }`;
  return `${lookupChains(families)}
  chain nat_pre {
    type nat hook prerouting priority dstnat
    ${each(({ ip, digit }) => `${ip} saddr @bridged${digit} goto inside`)}
    ${each((family) => `${family.ip} daddr != @services${family.digit} ${frontendOf(family)} vmap @fronts${family.digit}`)}
  }
  chain nat_out {
    type nat hook output priority -100
    goto inside
  }
  chain nat_post {
    type nat hook postrouting priority srcnat - 1
    ${each(({ ip, digit }) => `ct status dnat ${ip} saddr != @bridged${digit} ${ip} daddr != @bridged${digit} oifname != "lo" masquerade`)}
  }
  ${REFUSE_CHAIN}
  chain unserved {
    ip daddr @services4 fib daddr type local return
    ${each((family) => `${frontendOf(family)} vmap @empty${family.digit}`)}
    ${each(({ ip, digit }) => `${ip} daddr @services${digit} goto refuse`)}
  }
  ${['input', 'forward', 'output'].map(unserved).join('\n  ')}`;
}
