/** Translates firewall rules into the iptables chains of their owner. Pure. */
import { hash } from 'node:crypto';
import { ROUTED } from '../services/rule-table.js';
import { type FirewallOwner, type FirewallRule, isSpecific } from './firewall-rule.js';

export interface OwnChain {
  readonly name: string;
  readonly hook: 'INPUT' | 'FORWARD';
  /** Whether the chain runs before the administrator's rules, or only in place of the default verdict. */
  readonly position: 'first' | 'last';
  /** Comment → the rule. The comment identifies it, because iptables prints rules differently from how it reads them. */
  readonly rules: ReadonlyMap<string, string>;
}

type Line = readonly [purpose: string, match: string, verdict?: string];

const KNOWN = '-m conntrack --ctstate RELATED,ESTABLISHED,DNAT';

/** `rules` are of one address family. Returns all of the owner's chains, also those without rules. */
export function ownChains({ mark, role }: FirewallOwner, rules: readonly FirewallRule[]): readonly OwnChain[] {
  const chain = (suffix: string, hook: OwnChain['hook'], position: OwnChain['position'], lines: readonly Line[]) => ({
    name: `TROUPE-${mark}-${suffix}`,
    hook,
    position,
    rules: new Map(lines.map(commented)),
  });
  const ports = rules.flatMap((rule): Line[] => (rule.kind === 'port' ? [[rule.purpose, matchOf(rule)]] : []));
  if (role === 'control-plane') return [chain('CONTROL', 'INPUT', 'last', ports)];
  const services = rules.flatMap((rule): Line[] => (rule.kind === 'service' ? [[rule.purpose, translated(rule)]] : []));
  const skipOthers: Line[] = services.length > 0 ? [['Services', '-m conntrack ! --ctstate DNAT', 'RETURN']] : [];
  return [
    chain('PODS', 'INPUT', 'first', rules.flatMap(podInput)),
    chain('PORTS', 'INPUT', 'last', [...ports, ...services]),
    chain('FORWARD', 'FORWARD', 'first', [...rules.flatMap(forwarding), ...skipOthers, ...services]),
  ];
}

/** IPVS belongs here even for external clients: ufw drops packets for addresses that are not local before its rules. */
function podInput(rule: FirewallRule): Line[] {
  if (rule.kind === 'pod-port') return [[rule.purpose, matchOf(rule)]];
  if (rule.kind === 'ipvs') return [[rule.purpose, `-m connmark --mark ${ROUTED}`]];
  return rule.kind === 'from-pods' ? [[rule.purpose, `${matchOf(rule)} ${KNOWN}`]] : [];
}

function forwarding(rule: FirewallRule): Line[] {
  if (rule.kind !== 'from-pods' && rule.kind !== 'to-pods') return [];
  const replies: Line[] = rule.kind === 'from-pods' ? [[rule.purpose, `-d ${rule.source} ${KNOWN}`]] : [];
  return [[rule.purpose, matchOf(rule)], ...replies];
}

const matchOf = ({ source, destination, protocol, port }: FirewallRule): string =>
  [
    isSpecific(source) && `-s ${source}`,
    isSpecific(destination) && `-d ${destination}`,
    protocol && `-p ${protocol.toLowerCase()} --dport ${port}`,
  ]
    .filter(Boolean)
    .join(' ');

const translated = ({ destination, protocol, port }: FirewallRule): string =>
  `-p ${protocol?.toLowerCase()} -m conntrack --ctstate DNAT --ctorigdst ${destination} --ctorigdstport ${port}`;

function commented([purpose, match, verdict = 'ACCEPT']: Line): [string, string] {
  const comment = `${purpose} ${hash('sha1', match + verdict).slice(0, 8)}`;
  return [comment, `${match} -m comment --comment "${comment}" -j ${verdict}`];
}
