/**
 * Chains that select one of N endpoints. There is one chain per N, shared by all frontends. The selected index is
 * stored in the conntrack mark, because packet marks affect routing, and because nft cannot later add rules for a map
 * whose key type is an expression. Pure.
 */
import { type FamilyDigit, frontendOf, type RuleFamily, ruleFamilies } from './rule-families.js';

export type PickChain =
  | `pick${FamilyDigit}_${number}`
  | `inner${FamilyDigit}_${number}`
  | `host${FamilyDigit}_${number}`
  | `stick4_${number}_${number}`
  | `stick6_${number}`;

/** A fixed seed, so that all nodes hash a client to the same slot. */
const SEED = 84;

export function rulesOf(chain: PickChain): readonly string[] {
  const [kind = '', count = '1', seconds = '0'] = chain.split('_');
  const family = ruleFamilies[kind.endsWith('6') ? 6 : 4];
  if (kind === 'stick4') return stickRules(count, seconds);
  const { ip, digit } = family;
  if (kind.startsWith('host'))
    return [`ct mark set numgen random mod ${count}`, `dnat ${ip} to ${ip} daddr . ct mark map @host_ends${digit}`];
  const map = `${kind.startsWith('inner') ? 'inner_ends' : 'ends'}${family.digit}`;
  const number = kind === 'stick6' ? `jhash ip6 saddr mod ${count} seed ${SEED}` : `numgen random mod ${count}`;
  return [`ct mark set ${number}`, routeBy(family, map)];
}

const routeBy = (family: RuleFamily, map: string) => `dnat ${family.ip} to ${frontendOf(family)} . ct mark map @${map}`;

/**
 * Implements session affinity by mapping each client to its endpoint's id, which is never reused. `update` keeps an
 * existing value, so the entry for a removed endpoint is deleted first. nft 1.0 fails on such keys if they exceed four
 * 32-bit words, so IPv6 clients are hashed by source address instead, and some move when the endpoints change.
 */
function stickRules(count: string, seconds: string): readonly string[] {
  const [family, frontend] = [ruleFamilies[4], frontendOf(ruleFamilies[4])];
  const client = `ip saddr . ${frontend}`;
  return [
    `ct mark set ${client} map @clients4`,
    `ct mark != 0 update @clients4 { ${client} timeout ${seconds}s : ct mark }`,
    `ct mark != 0 ${routeBy(family, 'known4')}`,
    `delete @clients4 { ${client} : ct mark }`,
    `ct mark set numgen random mod ${count}`,
    `ct mark set ${frontend} . ct mark map @slots4`,
    `update @clients4 { ${client} timeout ${seconds}s : ct mark }`,
    routeBy(family, 'known4'),
  ];
}
