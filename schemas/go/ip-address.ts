/** Parses, formats and compares IP addresses and CIDR ranges. */

export type IpFamily = 'IPv4' | 'IPv6';

/** Immutable. */
export interface IpAddress {
  /** IPv4 also for an address that was written as IPv6 (`::ffff:10.0.0.1`). */
  readonly family: IpFamily;
  readonly value: bigint;
  /**
   * How the address was written: normally, with leading zeros (which some parsers read as octal), or as IPv4-mapped
   * IPv6.
   */
  readonly notation: 'usual' | 'leading zeros' | 'mapped';
}

const BITS = { IPv4: 32, IPv6: 128 } as const;
const GROUPS = 8;

function ipv4Value(text: string): number | undefined {
  const octets = text.split('.');
  if (octets.length !== 4) return undefined;
  let value = 0;
  for (const octet of octets) {
    if (!/^\d+$/.test(octet) || Number(octet) > 255) return undefined;
    value = value * 256 + Number(octet);
  }
  return value;
}

/** Parses the 16-bit groups on one side of `::`. IPv4 notation is allowed only at the very end of the address. */
function groupsOf(part: string, isEnd: boolean): number[] | undefined {
  if (part === '') return [];
  const groups: number[] = [];
  const pieces = part.split(':');
  for (const [i, piece] of pieces.entries()) {
    if (/^0*[0-9a-f]{1,4}$/i.test(piece)) {
      groups.push(Number.parseInt(piece, 16));
      continue;
    }
    const ipv4 = isEnd && i === pieces.length - 1 ? ipv4Value(piece) : undefined;
    if (ipv4 === undefined) return undefined;
    groups.push(Math.floor(ipv4 / 65_536), ipv4 % 65_536);
  }
  return groups;
}

function ipv6Groups(text: string): number[] | undefined {
  const halves = text.split('::');
  if (halves.length > 2) return undefined;
  const head = groupsOf(halves[0]!, halves.length === 1);
  if (halves.length === 1) return head?.length === GROUPS ? head : undefined;
  const tail = groupsOf(halves[1]!, true);
  if (!head || !tail || head.length + tail.length >= GROUPS) return undefined;
  return [...head, ...Array<number>(GROUPS - head.length - tail.length).fill(0), ...tail];
}

/** Leading zeros in an IPv4 octet, or an IPv6 group padded beyond four digits. */
const hasLeadingZeros = (text: string) => /(^|[.:])0\d+(?=\.)|\.0\d+$|[0-9a-f]{5}/i.test(text);

/** Accepts every form that Kubernetes has ever accepted. Returns undefined for anything else. */
export function parseIp(text: string): IpAddress | undefined {
  if (!text.includes(':')) {
    const value = ipv4Value(text);
    if (value === undefined) return undefined;
    return { family: 'IPv4', value: BigInt(value), notation: hasLeadingZeros(text) ? 'leading zeros' : 'usual' };
  }
  const groups = ipv6Groups(text);
  if (!groups) return undefined;
  const value = groups.reduce((sum, group) => sum * 65_536n + BigInt(group), 0n);
  const notation = hasLeadingZeros(text) ? 'leading zeros' : 'usual';
  if (value >> 32n !== 0xffffn) return { family: 'IPv6', value, notation };
  return { family: 'IPv4', value: value & 0xffffffffn, notation: notation === 'usual' ? 'mapped' : notation };
}

/** Finds the first longest run of two or more zero groups. */
function longestZeros(groups: readonly number[]): { start: number; length: number } {
  let best = { start: -1, length: 1 };
  for (let start = 0; start < groups.length; start++) {
    let end = start;
    while (groups[end] === 0) end++;
    if (end - start > best.length) best = { start, length: end - start };
    start = end;
  }
  return best;
}

/** Returns the canonical text that Kubernetes writes for an address (RFC 5952 for IPv6). */
export function ipText({ family, value }: Pick<IpAddress, 'family' | 'value'>): string {
  if (family === 'IPv4') return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 255n).join('.');
  const groups = Array.from({ length: GROUPS }, (_, i) => Number((value >> BigInt(16 * (GROUPS - 1 - i))) & 0xffffn));
  const hex = groups.map((group) => group.toString(16));
  const { start, length } = longestZeros(groups);
  return start < 0 ? hex.join(':') : `${hex.slice(0, start).join(':')}::${hex.slice(start + length).join(':')}`;
}

/** A CIDR range. Immutable. */
export interface IpRange {
  readonly family: IpFamily;
  readonly bits: number;
  /** The network address, with the host bits cleared. */
  readonly base: bigint;
  /** The address as written before the slash. */
  readonly address: IpAddress;
}

/** Parses a CIDR such as `10.96.0.0/12`. Returns undefined if it is invalid. */
export function parseIpRange(text: string): IpRange | undefined {
  const [before = '', bitsText = '', ...rest] = text.split('/');
  const address = parseIp(before);
  if (!address || rest.length > 0 || !/^\d+$/.test(bitsText)) return undefined;
  const { family } = address;
  const isMapped = family === 'IPv4' && before.includes(':');
  if (Number(bitsText) > BITS[isMapped ? 'IPv6' : family]) return undefined;
  const bits = isMapped ? Math.max(0, Number(bitsText) - (BITS.IPv6 - BITS.IPv4)) : Number(bitsText);
  const hostBits = BigInt(BITS[family] - bits);
  return { family, bits, base: (address.value >> hostBits) << hostBits, address };
}

export function ipRangeText({ family, bits, base }: IpRange): string {
  return `${ipText({ family, value: base })}/${bits}`;
}

/** The number of addresses in the range, including the network address. */
export function sizeOf({ family, bits }: IpRange): bigint {
  return 1n << BigInt(BITS[family] - bits);
}

export function containsIp(range: IpRange, { family, value }: Pick<IpAddress, 'family' | 'value'>): boolean {
  return family === range.family && value >= range.base && value < range.base + sizeOf(range);
}

export const overlaps = (a: IpRange, b: IpRange): boolean =>
  a.family === b.family && a.base < b.base + sizeOf(b) && b.base < a.base + sizeOf(a);

/** Without leading zeros and without a zone. */
export function isIp(text: string): boolean {
  const ip = parseIp(text);
  return ip !== undefined && ip.notation !== 'leading zeros';
}
