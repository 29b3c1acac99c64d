/** nftables keywords for each address family. The names of sets, maps and chains carry the family's digit. Pure. */

export type FamilyDigit = 4 | 6;

export interface RuleFamily {
  readonly digit: FamilyDigit;
  readonly ip: 'ip' | 'ip6';
  readonly type: 'ipv4_addr' | 'ipv6_addr';
}

export const ruleFamilies: Readonly<Record<FamilyDigit, RuleFamily>> = {
  4: { digit: 4, ip: 'ip', type: 'ipv4_addr' },
  6: { digit: 6, ip: 'ip6', type: 'ipv6_addr' },
};

export const digitOf = (address: string): FamilyDigit => (address.includes(':') ? 6 : 4);

/** Returns the expression for a packet's destination, which is the key of the frontend maps. */
export const frontendOf = ({ ip }: RuleFamily): string => `${ip} daddr . meta l4proto . th dport`;
