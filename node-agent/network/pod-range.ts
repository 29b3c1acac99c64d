/** The addresses of a machine's pods: a range that no network of the machine has, and another one for each cluster. Pure. */
import { hash } from 'node:crypto';
import { type IpRange, ipText, overlaps, parseIpRange, sizeOf } from '../../schemas/go/ip-address.js';

/**
 * Where ranges are looked for: seldom used by others, and apart from the usual ranges of Docker, of Services and of home routers. The second is set aside for tests of networks
 * (RFC 2544), and is for machines whose company has all that begins with 10.
 */
export const POD_POOLS = ['10.200.0.0/13', '198.19.0.0/16'];
/** Room for the 500 pods that a node may have, and for those that are being removed. */
const BITS = 22;

/** The same for the same cluster while the machine's networks are the same; undefined where all is taken. */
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

/** The machine, as its pods see it. It is theirs alone, so that they don't mind when the machine gets another address. */
export const gatewayOf = ({ family, base }: IpRange): string => ipText({ family, value: base + 1n });
