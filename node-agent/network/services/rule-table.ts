/**
 * The table of nftables that leads from fronts to their ends. Its chains know no Service: what a front does stands in flat maps, so that 10,000 of them cost no more rules than
 * one, and a change is a few elements. With IPVS, it leads to that, and refuses and masks as ever. Each family of addresses has the same sets and rules. Pure.
 */
import { parseIpRange } from '../../../schemas/go/ip-address.js';
import { linkEnd, tunnelEnd } from '../machines/peer-lines.js';
import { frontOf, type RuleFamily, ruleFamilies } from './rule-families.js';
import type { ServiceDriver } from './service-driver.js';

export interface PodsPlace {
  /** The addresses of this machine's pods. */
  readonly pods: string;
  /** All addresses that one of them may have. */
  readonly podAddresses: readonly string[];
  /** Of Services. Several clusters may have the same on one machine, so only the cluster's own pods are led from there. */
  readonly services: string;
  /** The machine, as its pods see it. Nobody else reaches it there: the API may listen. */
  readonly gateway: string;
}

export interface TablePlace extends PodsPlace {
  /** Named with the cluster's id: others have theirs. */
  readonly table: string;
  readonly driver: ServiceDriver;
  /** The same with addresses of IPv6, where the cluster has them. */
  readonly six?: PodsPlace | undefined;
  /** How the names of pods' interfaces begin. The kernel itself sees to it that pods speak for themselves, but for IPv6. */
  readonly interfaces?: string | undefined;
}

/** Of connections that IPVS leads. Numbers of ends, which nftables gives as marks, stay below. */
const LED = '0x40000000';
/** Of packets that must not be passed on, since IPVS sees only what is for the machine itself. */
export const LOCAL_MARK = '0x02000000';

type Family = RuleFamily & PodsPlace;

/**
 * No pod has the first and the last address of a range: from there machines ask each other which way works. Whoever is asked must see that address. A question may leave before the
 * other's range is known here, and the kernel would mask all later ones as it did the first.
 */
function unmasked({ ip, pods }: Family): string {
  const range = parseIpRange(pods)!;
  return `${ip} saddr { ${tunnelEnd(range)}, ${linkEnd(range)} } notrack`;
}

/**
 * An address of this machine's range that no pod has would take the default route, out of the machine, and its client would wait in vain. What was led to an end is left alone, since
 * it is led elsewhere when that end is known to be gone.
 */
const vacant = ({ ip, digit }: Family, interfaces: string): string =>
  `${ip} daddr @pods${digit} fib daddr type != local oifname != "${interfaces}*" goto refuse`;

/** Everything but the elements of fronts. An address of IPv4 of a Service that is the machine's own is served here, as the one of DNS is. */
export function tableText(place: TablePlace): string {
  const { table, six, driver, interfaces } = place;
  const families: Family[] = [{ ...place, ...ruleFamilies[4] }, ...(six ? [{ ...six, ...ruleFamilies[6] }] : [])];
  const isIpvs = driver === 'ipvs';
  const each = (lines: (family: Family) => readonly string[]) => families.flatMap(lines).join('\n    ');
  const ofLed = (rule: string) => [`ct status dnat ${rule}`, ...(isIpvs ? [`ct mark ${LED} ${rule}`] : [])];
  return `table inet ${table} {
  set asked { type mark; }
  ${families.map(setsText).join('\n  ')}
  chain inside {
    ${each((family) => [`${frontOf(family)} vmap @inner${family.digit}`, `${frontOf(family)} vmap @fronts${family.digit}`])}
  }${isIpvs ? IPVS_CHAINS : ''}${six && interfaces ? ownNameChain(interfaces) : ''}
  chain guard {
    ${each((family) => {
      const { ip, digit } = family;
      // For `meta l4proto` beside ranges, nft 1.0.6 has the bytes of a single byte swapped, which new kernels refuse.
      const source = `${ip} daddr . ct protocol . th dport . ${ip} saddr`;
      return [`ct state new ${frontOf(family)} @ranged${digit} ${source} != @allowed${digit} drop`];
    })}
  }
  chain guard_pre {
    type filter hook prerouting priority dstnat - 5
    goto guard
  }
  chain guard_out {
    type filter hook output priority -105
    goto guard
  }
  chain ways_out {
    type filter hook output priority raw
    ${each((family) => [unmasked(family)])}
  }
  chain nat_pre {
    type nat hook prerouting priority dstnat
    ${each((family) => {
      const { ip, digit } = family;
      return [
        ...['pods', 'bridged', 'elsewhere'].map((set) => `${ip} saddr @${set}${digit} goto inside`),
        `${ip} daddr != @services${digit} ${frontOf(family)} vmap @fronts${digit}`,
      ];
    })}
  }
  chain nat_out {
    type nat hook output priority -100
    goto inside
  }
  chain nat_post {
    type nat hook postrouting priority srcnat
    ${each(({ ip, digit, gateway }) => {
      const isElsewhere = `${ip} daddr != @pods${digit} ${ip} daddr != @bridged${digit}`;
      return [
        ...ofLed(`${ip} saddr . ${ip} daddr @itself${digit} snat ${ip} to ${gateway}`),
        `${ip} daddr @elsewhere${digit} ${ip} saddr @pods${digit} return`,
        ...ofLed(`${isElsewhere} ${ip} saddr != @elsewhere${digit} oifname != "lo" masquerade`),
        `${ip} saddr @pods${digit} ${isElsewhere} oifname != "lo" masquerade`,
      ];
    })}
  }
  chain refuse {
    meta l4proto tcp reject with tcp reset
    reject with icmpx port-unreachable
  }
  chain unserved {
    ip daddr @services4 fib daddr type local return
    ${each((family) => [`${frontOf(family)} vmap @empty${family.digit}`])}
    ct mark ${LED} return
    ${each(({ ip, digit }) => [`${ip} daddr @services${digit} goto refuse`])}
    ${interfaces ? ['ct status dnat return', each((family) => [vacant(family, interfaces)])].join('\n    ') : ''}
  }
  chain left_input {
    type filter hook input priority -5
    ${each(({ ip, digit, gateway }) => {
      const isStrange = `ct direction original ${ip} saddr != @pods${digit} ${ip} saddr != @bridged${digit}`;
      return [`${ip} daddr ${gateway} iifname != "lo" ${isStrange} drop`];
    })}
    ct state new jump unserved
  }
  chain left_forward {
    type filter hook forward priority -5
    ct state new jump unserved
  }
  chain left_output {
    type filter hook output priority -5
    ct state new jump unserved
  }
}`;
}

function setsText({ digit, type, pods, podAddresses, services }: Family): string {
  const [front, end] = [`${type} . inet_proto . inet_service`, `${type} . inet_service`];
  const itself = podAddresses.map((address) => `${address} . ${address}`).join(', ');
  return [
    `set pods${digit} { type ${type}; flags interval; elements = { ${pods} }; }`,
    `set bridged${digit} { type ${type}; }`,
    `set elsewhere${digit} { type ${type}; flags interval; }`,
    `set services${digit} { type ${type}; flags interval; elements = { ${services} }; }`,
    `set itself${digit} { type ${type} . ${type}; elements = { ${itself} }; }`,
    `map fronts${digit} { type ${front} : verdict; }`,
    `map ends${digit} { type ${front} . mark : ${end}; }`,
    `map inner${digit} { type ${front} : verdict; }`,
    `map inner_ends${digit} { type ${front} . mark : ${end}; }`,
    `map empty${digit} { type ${front} : verdict; }`,
    `set ranged${digit} { type ${front}; }`,
    `set allowed${digit} { type ${front} . ${type}; flags interval; }`,
    ...(digit === 4 ? mapsOfIpv4 : []),
  ].join('\n  ');
}

/** For clients that stay, and for IPVS. */
const mapsOfIpv4: readonly string[] = [
  'map slots4 { type ipv4_addr . inet_proto . inet_service . mark : mark; }',
  'map known4 { type ipv4_addr . inet_proto . inet_service . mark : ipv4_addr . inet_service; }',
  'map clients4 { type ipv4_addr . ipv4_addr . inet_proto . inet_service : mark; flags dynamic,timeout; size 65536; timeout 3h; }',
  'set served4 { type ipv4_addr . inet_proto . inet_service; }',
];

const ownNameChain = (interfaces: string): string => `
  chain own_name {
    type filter hook prerouting priority raw
    iifname "${interfaces}*" ip6 saddr != fe80::/10 fib saddr . iif oif missing drop
  }`;

const FRONT = frontOf(ruleFamilies[4]);

/** They come after the choice that nftables makes for clients from inside: what it has led is no front any more. IPVS leads IPv4 alone, and nftables the rest. */
const IPVS_CHAINS = `
  chain lead {
    ${FRONT} @served4 ct mark set ${LED}
  }
  chain lead_pre {
    type filter hook prerouting priority dstnat + 5
    ct direction reply return
    ct state new ip saddr @pods4 jump lead
    ct state new ip saddr @bridged4 jump lead
    ct state new ip saddr @elsewhere4 jump lead
    ct state new ip daddr != @services4 jump lead
    ct mark ${LED} meta mark set meta mark or ${LOCAL_MARK}
  }
  chain lead_out {
    type filter hook output priority -99
    ct state new jump lead
  }`;
