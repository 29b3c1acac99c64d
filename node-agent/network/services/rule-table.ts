/**
 * Renders the nftables table that forwards frontends to their endpoints. The chains do not depend on any Service:
 * frontends are elements of flat maps, so 10,000 need no more rules than one, and a change touches a few elements. With
 * IPVS, the table hands traffic to IPVS and still rejects and masquerades. Both address families have the same sets and
 * rules. Pure.
 */
import { lastPodAddressOf } from '../../../networking/services/pod-gateway.js';
import { parseIpRange } from '../../../schemas/go/ip-address.js';
import { FORWARDED_PROBE_PORTS, NEIGHBOR_PORT, PATH_PROBE_PORT } from '../../../schemas/sites/neighbors.js';
import { linkEnd, tunnelEnd, tunnelNumber, VXLAN_PORT } from '../machines/peer-routes.js';
import { frontendOf, type RuleFamily, ruleFamilies } from './rule-families.js';
import type { ServiceDriver } from './service-driver.js';

export interface PodNetworkConfig {
  /** This machine's pod range. Empty if a CNI plug-in assigns the addresses. */
  readonly pods: string;
  /** Every address in the pod range. */
  readonly podAddresses: readonly string[];
  /** The Service range. Clusters on one machine may share it, so it is translated only for this cluster's pods. */
  readonly services: string;
  /** The machine's address on the pod network. Only local pods can reach it, so the API may listen there. */
  readonly gateway: string;
}

export interface RuleTableConfig extends PodNetworkConfig {
  /** Includes the cluster id, since each cluster has its own table. */
  readonly table: string;
  readonly driver: ServiceDriver;
  /** The IPv6 equivalents, in a dual-stack cluster. */
  readonly six?: PodNetworkConfig | undefined;
  /** The name prefix of pod interfaces. Also used to drop spoofed IPv6 sources; for IPv4, rp_filter does that. */
  readonly interfaces?: string | undefined;
  /** The interfaces through which other machines reach this one, as nftables patterns. */
  readonly uplinks?: readonly string[] | undefined;
  /** The nodes that may use VXLAN, as last known. They are loaded with the table, so that a restart drops no packet. */
  readonly machines?: readonly string[] | undefined;
}

/** The conntrack mark of connections that IPVS handles. Endpoint ids, which are also stored as marks, stay below it. */
export const ROUTED = '0x40000000';
/** The packet mark for local delivery. IPVS sees only packets that are routed to the machine itself. */
export const LOCAL_MARK = '0x02000000';

/** Covers the fallback addresses of node-dns.ts. */
const FALLBACK_DNS_RANGE = '169.254.20.0/27';

type Family = RuleFamily & PodNetworkConfig;

/**
 * Exempts path probes from connection tracking. They are sent from the first and last address of the pod range, and the
 * peer must see that source. A probe sent before the peer's range is known would be masqueraded, and conntrack would
 * then do the same to all later probes.
 */
function untrackedProbeRules({ ip, pods }: Family): string {
  const range = parseIpRange(pods)!;
  return `${ip} saddr { ${tunnelEnd(range)}, ${linkEnd(range)} } notrack`;
}

/**
 * Rejects traffic to unassigned addresses of the local pod range, which would otherwise follow the default route and
 * leave the client to time out. DNATed connections are exempt, because they are redirected once their endpoint is known
 * to be gone.
 */
const vacant = ({ ip, digit }: Family, interfaces: string): string =>
  `${ip} daddr @pods${digit} fib daddr type != local oifname != "${interfaces}*" goto refuse`;

/**
 * Drops queries from other machines to the node's DNS server, at its Service's address or at a fallback address. They
 * are recognized by their interface, because the server and the pods may be another cluster's.
 */
export const dnsGuard = ({ uplinks = [] }: RuleTableConfig): string =>
  uplinks
    .flatMap((uplink) => ['@services4', FALLBACK_DNS_RANGE].map((range) => `iifname "${uplink}" ip daddr ${range}`))
    .map((match) => `${match} meta l4proto { tcp, udp } th dport 53 ct status & dnat == 0 ip saddr != @bridged4 drop`)
    .join('\n    ');

/** Answers other nodes' probes of the path, whatever the agent does, and lets them ask the agent for its report. */
const neighborRules = (gateway: string): string =>
  [
    `ip daddr ${gateway} tcp dport ${PATH_PROBE_PORT} goto refuse`,
    `ip daddr ${gateway} tcp dport ${NEIGHBOR_PORT} ip saddr @elsewhere4 return`,
  ].join('\n    ');

/** These probes are refused only after the machine's firewalls, so that they share the fate of packets for pods. */
function forwardedProbeRule({ pods, interfaces }: RuleTableConfig, verdict: string): string {
  if (!interfaces) return '';
  const ports = FORWARDED_PROBE_PORTS.join(', ');
  const address = lastPodAddressOf(parseIpRange(pods)!);
  return `ip daddr ${address} tcp dport { ${ports} } oifname != "${interfaces}*" ${verdict}`;
}

/** VXLAN has no authentication. The network identifier follows the UDP header and four bytes, and spares other users. */
const tunnelGuard = (pods: string): string =>
  `udp dport ${VXLAN_PORT} @th,96,24 ${tunnelNumber(parseIpRange(pods)!)} ip saddr != @machines4 drop`;

export const familiesOf = (config: RuleTableConfig): readonly Family[] => [
  { ...config, ...ruleFamilies[4] },
  ...(config.six ? [{ ...config.six, ...ruleFamilies[6] }] : []),
];

/** The chains that look up a frontend for clients in the cluster, and that apply its source ranges. */
export function lookupChains(families: readonly Family[]): string {
  const each = (lines: (family: Family) => readonly string[]) => families.flatMap(lines).join('\n    ');
  return `chain inside {
    ${each((family) => [`${frontendOf(family)} vmap @inner${family.digit}`, `${frontendOf(family)} vmap @fronts${family.digit}`])}
    ${each(({ ip, digit }) => [`${ip} daddr vmap @hosts${digit}`])}
  }
  chain guard {
    ${each((family) => {
      const { ip, digit } = family;
      // Uses `ct protocol`: with `meta l4proto` in a concatenation of ranges, nft 1.0.6 emits a one-byte byte swap,
      // which recent kernels reject.
      const source = `${ip} daddr . ct protocol . th dport . ${ip} saddr`;
      return [`ct state new ${frontendOf(family)} @ranged${digit} ${source} != @allowed${digit} drop`];
    })}
  }
  chain guard_pre {
    type filter hook prerouting priority dstnat - 5
    goto guard
  }
  chain guard_out {
    type filter hook output priority -105
    goto guard
  }`;
}

export const REFUSE_CHAIN = `chain refuse {
    meta l4proto tcp reject with tcp reset
    reject with icmpx port-unreachable
  }`;

/**
 * Renders the whole table except the frontends' elements. An IPv4 Service address that is assigned to the machine, such
 * as that of DNS, is delivered locally.
 */
export function tableText(config: RuleTableConfig): string {
  const { table, six, driver, interfaces } = config;
  const families = familiesOf(config);
  const isIpvs = driver === 'ipvs';
  const each = (lines: (family: Family) => readonly string[]) => families.flatMap(lines).join('\n    ');
  const ofRouted = (rule: string) => [`ct status dnat ${rule}`, ...(isIpvs ? [`ct mark ${ROUTED} ${rule}`] : [])];
  return `table inet ${table} {
  set asked { type mark; }
  ${families.map(setsText).join('\n  ')}
  ${lookupChains(families)}${isIpvs ? IPVS_CHAINS : ''}${six && interfaces ? ownNameChain(interfaces) : ''}
  chain ways_out {
    type filter hook output priority raw
    ${each((family) => [untrackedProbeRules(family)])}
  }
  chain nat_pre {
    type nat hook prerouting priority dstnat
    ${each((family) => {
      const { ip, digit } = family;
      return [
        ...['pods', 'bridged', 'elsewhere'].map((set) => `${ip} saddr @${set}${digit} goto inside`),
        `${ip} daddr != @services${digit} ${frontendOf(family)} vmap @fronts${digit}`,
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
        ...ofRouted(`${ip} saddr . ${ip} daddr @itself${digit} snat ${ip} to ${gateway}`),
        `${ip} daddr @elsewhere${digit} ${ip} saddr @pods${digit} return`,
        ...ofRouted(`${isElsewhere} ${ip} saddr != @elsewhere${digit} oifname != "lo" masquerade`),
        `${ip} saddr @pods${digit} ${isElsewhere} oifname != "lo" masquerade`,
      ];
    })}
  }
  ${REFUSE_CHAIN}
  chain unserved {
    ip daddr @services4 fib daddr type local return
    ${each((family) => [`${frontendOf(family)} vmap @empty${family.digit}`])}
    ct mark ${ROUTED} return
    ${each(({ ip, digit }) => [`${ip} daddr @services${digit} goto refuse`])}
    ${interfaces ? ['ct status dnat return', each((family) => [vacant(family, interfaces)])].join('\n    ') : ''}
  }
  chain left_input {
    type filter hook input priority -5
    ${neighborRules(config.gateway)}
    ${each(({ ip, digit, gateway }) => {
      const isStrange = `ct direction original ${ip} saddr != @pods${digit} ${ip} saddr != @bridged${digit}`;
      return [`${ip} daddr ${gateway} iifname != "lo" ${isStrange} drop`];
    })}
    ${dnsGuard(config)}
    ${tunnelGuard(config.pods)}
    ct state new jump unserved
  }
  chain left_forward {
    type filter hook forward priority -5
    ${forwardedProbeRule(config, 'return')}
    ct state new jump unserved
  }
  chain forwarded_probes {
    type filter hook forward priority 100
    ${forwardedProbeRule(config, 'goto refuse')}
  }
  chain left_output {
    type filter hook output priority -5
    ct state new jump unserved
  }
}`;
}

const elementsText = (elements: string): string => (elements === '' ? '' : ` elements = { ${elements} };`);

export function setsText({ digit, type, pods, podAddresses, services }: Family): string {
  const [frontend, end] = [`${type} . inet_proto . inet_service`, `${type} . inet_service`];
  const itself = podAddresses.map((address) => `${address} . ${address}`).join(', ');
  return [
    `set pods${digit} { type ${type}; flags interval;${elementsText(pods)} }`,
    `set bridged${digit} { type ${type}; }`,
    `set elsewhere${digit} { type ${type}; flags interval; }`,
    `set machines${digit} { type ${type}; }`,
    `set services${digit} { type ${type}; flags interval; elements = { ${services} }; }`,
    `set itself${digit} { type ${type} . ${type};${elementsText(itself)} }`,
    `map fronts${digit} { type ${frontend} : verdict; }`,
    `map ends${digit} { type ${frontend} . mark : ${end}; }`,
    `map inner${digit} { type ${frontend} : verdict; }`,
    `map inner_ends${digit} { type ${frontend} . mark : ${end}; }`,
    `map hosts${digit} { type ${type} : verdict; }`,
    `map host_ends${digit} { type ${type} . mark : ${type}; }`,
    `map empty${digit} { type ${frontend} : verdict; }`,
    `set ranged${digit} { type ${frontend}; }`,
    `set allowed${digit} { type ${frontend} . ${type}; flags interval; }`,
    ...(digit === 4 ? mapsOfIpv4 : []),
  ].join('\n  ');
}

/** Maps for session affinity and the set for IPVS. */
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

const FRONTEND = frontendOf(ruleFamilies[4]);

/**
 * These chains run after nftables has handled in-cluster clients, so connections that are already DNATed match no
 * frontend. IPVS handles only IPv4, and nftables the rest.
 */
const IPVS_CHAINS = `
  chain lead {
    ${FRONTEND} @served4 ct mark set ${ROUTED}
  }
  chain lead_pre {
    type filter hook prerouting priority dstnat + 5
    ct direction reply return
    ct state new ip saddr @pods4 jump lead
    ct state new ip saddr @bridged4 jump lead
    ct state new ip saddr @elsewhere4 jump lead
    ct state new ip daddr != @services4 jump lead
    ct mark ${ROUTED} meta mark set meta mark or ${LOCAL_MARK}
  }
  chain lead_out {
    type filter hook output priority -99
    ct state new jump lead
  }`;
