/** Computes a frontend's elements in the maps of the rule table. Pure. */
import { containsIp, type IpRange, ipRangeText, parseIpRange } from '../../../schemas/go/ip-address.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { endpointText } from './stable-slots.js';
import type { PickChain } from './pick-chains.js';
import { digitOf } from './rule-families.js';
import type { ServiceDriver } from './service-driver.js';
import { isAllPorts } from '../../../networking/services/all-ports.js';

/** Protocol names in nftables syntax. */
const protocols = { TCP: 'tcp', UDP: 'udp', SCTP: 'sctp' } as const;

/** `map key` → value, in nftables syntax. The value is '' for set elements. */
export type Elements = ReadonlyMap<string, string>;

export const frontendKey = ({ address, protocol, port }: Pick<Frontend, 'address' | 'protocol' | 'port'>): string =>
  `${address} . ${protocols[protocol]} . ${port}`;

/**
 * `numberOf` returns an endpoint's id for session affinity. The id is stable while the endpoint exists and is never
 * reused.
 */
export function elementsOf(frontend: Frontend, driver: ServiceDriver, numberOf: (end: string) => number): Elements {
  if (isAllPorts(frontend)) return allPortsElements(frontend);
  const { ends, endsFromInside = [], affinitySeconds = 0, whenEmpty, sources = [] } = frontend;
  const [key, digit] = [frontendKey(frontend), digitOf(frontend.address)];
  const elements = new Map<string, string>();
  for (const [map, chain] of chainsOf(frontend, driver)) elements.set(`${map} ${key}`, `goto ${chain}`);
  if (ends.length === 0) elements.set(`empty${digit} ${key}`, whenEmpty === 'drop' ? 'drop' : 'goto refuse');
  if (driver === 'ipvs') elements.set(`served${digit} ${key}`, '');
  for (const [slot, end] of driver === 'ipvs' ? [] : ends.map(endpointText).entries()) {
    if (affinitySeconds === 0 || digit === 6) elements.set(`ends${digit} ${key} . ${slot}`, end);
    else {
      const number = numberOf(end);
      elements.set(`slots${digit} ${key} . ${slot}`, String(number));
      elements.set(`known${digit} ${key} . ${number}`, end);
    }
  }
  if (sources.length > 0) elements.set(`ranged${digit} ${key}`, '');
  for (const range of widest(sources)) elements.set(`allowed${digit} ${key} . ${range}`, '');
  for (const [slot, end] of endsFromInside.entries())
    elements.set(`inner_ends${digit} ${key} . ${slot}`, endpointText(end));
  return elements;
}

/** Without elements, the address is refused like any other of the Service range. IPVS is not involved. */
function allPortsElements(frontend: Frontend): Elements {
  const { address, ends } = frontend;
  return new Map([
    ...[...chainsOf(frontend, 'nftables')].map(([map, chain]) => [`${map} ${address}`, `goto ${chain}`] as const),
    ...ends.map((end, slot) => [`host_ends${digitOf(address)} ${address} . ${slot}`, end.address] as const),
  ]);
}

/** Drops ranges that are contained in others, because an nftables set rejects overlapping ranges. */
function widest(sources: readonly string[]): readonly string[] {
  const ranges = [...new Set(sources)].flatMap((source) => parseIpRange(source) ?? []);
  const kept: IpRange[] = [];
  for (const range of ranges.sort((a, b) => Number(a.base - b.base) || a.bits - b.bits))
    if (kept.length === 0 || !containsIp(kept.at(-1)!, { ...range, value: range.base })) kept.push(range);
  return kept.map(ipRangeText);
}

/** Returns the chains that select the frontend's endpoints, keyed by the verdict map that jumps to each. */
export function chainsOf(
  { address, port, ends, endsFromInside = [], affinitySeconds }: Frontend,
  driver: ServiceDriver,
): ReadonlyMap<string, PickChain> {
  const [chains, digit] = [new Map<string, PickChain>(), digitOf(address)];
  if (isAllPorts({ port }))
    return ends.length > 0 ? chains.set(`hosts${digit}`, `host${digit}_${ends.length}`) : chains;
  const pick = `pick${digit}_${ends.length}` as const;
  const stick =
    digit === 4 ? (`stick4_${ends.length}_${affinitySeconds ?? 0}` as const) : (`stick6_${ends.length}` as const);
  if (ends.length > 0 && driver === 'nftables') chains.set(`fronts${digit}`, affinitySeconds ? stick : pick);
  if (endsFromInside.length > 0) chains.set(`inner${digit}`, `inner${digit}_${endsFromInside.length}`);
  return chains;
}
