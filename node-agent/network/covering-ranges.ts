/** Summarizes many pod CIDRs in a few ranges. Pure. */
import { type IpRange, ipRangeText, parseIpRange } from '../../schemas/go/ip-address.js';

/** Ranges that differ only in this many low bits are merged, so that a thousand nodes need a few rules. */
const MERGED_BITS = 16n;

/** Merges neighboring pod CIDRs into the smallest range that contains them, which lies within the cluster CIDR. */
export function coveringRanges(texts: readonly string[]): readonly string[] {
  const ranges = texts.flatMap((text) => parseIpRange(text) ?? []);
  const groups = Map.groupBy(ranges, ({ family, base }) => `${family} ${base >> MERGED_BITS}`);
  return [...groups.values()].map((group) => ipRangeText(group.reduce(cover))).sort();
}

function cover(one: IpRange, other: IpRange): IpRange {
  const width = one.family === 'IPv4' ? 32 : 128;
  const differing = one.base === other.base ? 0 : (one.base ^ other.base).toString(2).length;
  const bits = Math.min(one.bits, other.bits, width - differing);
  const hostBits = BigInt(width - bits);
  return { ...one, bits, base: (one.base >> hostBits) << hostBits };
}
