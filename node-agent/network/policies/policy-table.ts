/**
 * Renders network policies as an nftables table. Its chains run after a Service's DNAT and before SNAT, so policies see
 * the real source and destination. Every packet from the initiating side is checked, so a connection is cut when the
 * policy that allowed it is removed. Pure.
 */
import { hash } from 'node:crypto';
import type { ReadPolicies } from '../../../networking/policies/policy-feed.js';
import type { PodPolicies } from '../../../networking/policies/node-rules.js';
import type { AllowRule } from '../../../networking/policies/compile-policy.js';
import type { Elements } from '../services/frontend-elements.js';
import { digitOf, type FamilyDigit, frontendOf, type RuleFamily, ruleFamilies } from '../services/rule-families.js';
import type { HeldAddress } from './policy-rules.js';

const families = Object.values(ruleFamilies);

/** Pods on a CNI plug-in's bridge need it to reach each other at all. A routed packet has a lower hop limit. */
const NEIGHBOR_DISCOVERY = 'icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 hoplimit 255 accept';

/** Regardless of policies, the machine can reach its own pods, as probes require, and a pod can reach itself. */
export const tableText = (table: string): string => `table inet ${table} {
  set asked { type mark; }
  ${families.flatMap(({ digit, type }) => [`map from${digit} { type ${type} : verdict; }`, `map to${digit} { type ${type} : verdict; }`, `set itself${digit} { type ${type} . ${type}; }`]).join('\n  ')}
  chain leaving {
    type filter hook postrouting priority srcnat - 11
    ct direction reply accept
    ct state related accept
    ${NEIGHBOR_DISCOVERY}
    ${families.flatMap(({ digit, ip }) => [toItself(digit), `${ip} saddr vmap @from${digit}`]).join('\n    ')}
  }
  chain entering {
    type filter hook postrouting priority srcnat - 10
    ct direction reply accept
    ct state related accept
    ${NEIGHBOR_DISCOVERY}
    fib saddr type local accept
    ${families.flatMap(({ digit, ip }) => [toItself(digit), `${ip} daddr vmap @to${digit}`]).join('\n    ')}
  }
}`;

const toItself = (digit: FamilyDigit): string => {
  const { ip } = ruleFamilies[digit];
  return `${ip} saddr . ${ip} daddr @itself${digit} accept`;
};

/** A set holds addresses of one family, so dual-stack pods need a second set for IPv6. */
const setOf = (set: string, digit: FamilyDigit): string => (digit === 6 ? `${set}_6` : set);

/** Returns the nftables element type of a set. */
export function typeOfSet(set: string): string {
  const { type } = ruleFamilies[set.endsWith('_6') ? 6 : 4];
  return set.startsWith('ends_') ? `${type} . inet_proto . inet_service` : type;
}

/** Formats a set member in nftables syntax. */
export function memberText({ set, element }: { readonly set: string; readonly element: string }) {
  return { set: setOf(set, digitOf(element)), text: element.toLowerCase().replaceAll(' ', ' . ') };
}

export interface TableRules {
  /** Chain → its rules. */
  readonly chains: ReadonlyMap<string, readonly string[]>;
  /** The elements of the table's own maps. */
  readonly elements: Elements;
  /** The sets that rules reference. */
  readonly sets: ReadonlySet<string>;
}

/** `held` lists the addresses of this machine's pods. */
export function tableRules({ pods, policies }: ReadPolicies, held: Iterable<HeldAddress>): TableRules {
  const all = [...held];
  // Skip the IPv6 rules if no local pod has an IPv6 address.
  const used = families.filter(({ digit }) => digit === 4 || all.some(({ address }) => digitOf(address) === digit));
  const chains = new Map([...policies].map(([name, passages]) => [chainName(name), rulesOf(name, passages, used)]));
  const elements = new Map<string, string>();
  const jumpTo = (names: readonly string[]): string => {
    const rules = [...names.map((name) => `jump ${chainName(name)}`), 'drop'];
    const chain = `all_${hash('sha1', rules.join()).slice(0, 12)}`;
    chains.set(chain, rules);
    return `jump ${chain}`;
  };
  for (const { uid, address, fallback = {} } of all) {
    const { in: into, out }: PodPolicies = pods.get(uid) ?? fallback;
    const digit = digitOf(address);
    if (into) elements.set(`to${digit} ${address}`, jumpTo(into));
    if (out) elements.set(`from${digit} ${address}`, jumpTo(out));
    if (into || out) elements.set(`itself${digit} ${address} . ${address}`, '');
  }
  const sets = [...policies.values()].flat().flatMap((passage) => [passage.pods ?? [], passage.ends ?? []].flat());
  return { chains, elements, sets: new Set(used.flatMap(({ digit }) => sets.map((set) => setOf(set, digit)))) };
}

const NAME_CHARS_MAX = 100;

/** Chain names look like `in/shop/web`, which nft parses as one token. Long names are hashed. */
const chainName = (name: string): string =>
  name.length <= NAME_CHARS_MAX ? name : `${name.slice(0, name.indexOf('/'))}/${hash('sha1', name)}`;

const rulesOf = (policy: string, passages: readonly AllowRule[], used: readonly RuleFamily[]): readonly string[] => {
  const side = policy.startsWith('in/') ? 'saddr' : 'daddr';
  const rules = passages.flatMap((passage) => used.flatMap((family) => ruleOf(family, side, passage) ?? []));
  return [...new Set(rules)]; // A rule without addresses is the same for both families.
};

function ruleOf(
  family: RuleFamily,
  side: 'saddr' | 'daddr',
  { pods, ranges, ports, ends }: AllowRule,
): string | undefined {
  const { ip, digit } = family;
  const known = ranges?.filter((range) => digitOf(range) === digit);
  if (known?.length === 0) return undefined;
  const parts = [
    pods && `${ip} ${side} @${setOf(pods, digit)}`,
    known && `${ip} ${side} { ${known.join(', ')} }`,
    ports && `${ports.protocol.toLowerCase()} dport { ${ports.ranges.join(', ')} }`,
    ends && `${frontendOf(family)} @${setOf(ends, digit)}`,
    'accept',
  ];
  return parts.filter(Boolean).join(' ');
}
