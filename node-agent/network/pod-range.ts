/** Chooses a machine's pod range, which overlaps none of the machine's networks and differs between clusters. Pure. */
import { hash } from 'node:crypto';
import { type IpRange, overlaps, parseIpRange, sizeOf } from '../../schemas/go/ip-address.js';

/**
 * The pools that ranges are chosen from. They are rarely used, and avoid the usual ranges of Docker, Services and home
 * routers. The second is reserved for network benchmarks (RFC 2544) and is the fallback for sites that use all of
 * 10.0.0.0/8.
 */
export const POD_POOLS = ['10.200.0.0/13', '198.19.0.0/16'];
/** Room for a node's maximum of 500 pods, plus terminating pods. */
const BITS = 22;

/** Deterministic for a given cluster id and set of networks. Returns undefined if every range is taken. */
export function choosePodRange(clusterId: string, taken: readonly IpRange[]): IpRange | undefined {
  return POD_POOLS.map((pool) => rangeIn(parseIpRange(pool)!, clusterId, taken)).find((range) => range !== undefined);
}

function rangeIn(pool: IpRange, clusterId: string, taken: readonly IpRange[]): IpRange | undefined {
  const step = 1n << BigInt(32 - BITS);
  const count = sizeOf(pool) / step;
  const first = BigInt(`0x${hash('sha1', clusterId).slice(0, 8)}`) % count;
  for (let i = 0n; i < count; i++) {
    const base = pool.base + ((first + i) % count) * step;
    const range: IpRange = { family: 'IPv4', bits: BITS, base, address: { ...pool.address, value: base } };
    if (!taken.some((other) => overlaps(range, other))) return range;
  }
  return undefined;
}
