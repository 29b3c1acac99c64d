/** The addresses of a machine's pods: a range that no network of the machine has, and another one for each cluster. Pure. */
import { hash } from 'node:crypto';
import { type IpRange, ipText, overlaps, parseIpRange, sizeOf } from '../../schemas/meta/ip-address.js';

/** Where ranges are looked for: seldom used by others, and apart from the usual ranges of Docker, of Services and of home routers. */
const POOL = parseIpRange('10.200.0.0/13')!;
/** Room for the 500 pods that a node may have, and for those that are being removed. */
const BITS = 22;

/** The same for the same cluster while the machine's networks are the same; undefined where all is taken. */
export function choosePodRange(clusterId: string, taken: readonly IpRange[]): IpRange | undefined {
  const step = 1n << BigInt(32 - BITS);
  const count = sizeOf(POOL) / step;
  const first = BigInt(`0x${hash('sha1', clusterId).slice(0, 8)}`) % count;
  for (let i = 0n; i < count; i++) {
    const base = POOL.base + ((first + i) % count) * step;
    const range: IpRange = { family: 'IPv4', bits: BITS, base, address: { ...POOL.address, value: base } };
    if (!taken.some((other) => overlaps(range, other))) return range;
  }
  return undefined;
}

/** The machine, as its pods see it. It is theirs alone, so that they don't mind when the machine gets another address. */
export const gatewayOf = ({ family, base }: IpRange): string => ipText({ family, value: base + 1n });
