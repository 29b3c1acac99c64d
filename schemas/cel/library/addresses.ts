import { parseAddr } from '../../go/netip.js';
import { containsIp, type IpAddress, type IpRange, ipText, parseIpRange } from '../../go/ip-address.js';
import { Failure } from '../values/failure.js';
import { Extension } from '../values/value.js';
import { quoted } from '../../go/quote.js';
import { stringCost } from './costs.js';
import type { Cost, Definition } from './overload.js';

type Ip = Pick<IpAddress, 'family' | 'value'>;

class Address extends Extension {
  readonly typeName = 'net.IP';

  constructor(readonly ip: Ip) {
    super();
  }

  equals({ ip }: Address): boolean {
    return this.ip.value === ip.value && this.ip.family === ip.family;
  }

  /** Returns the canonical form. */
  override toString(): string {
    return ipText(this.ip);
  }
}

class Cidr extends Extension {
  readonly typeName = 'net.CIDR';

  /** The address may have host bits set. */
  constructor(
    readonly range: IpRange,
    readonly address: Address,
  ) {
    super();
  }

  equals(other: Cidr): boolean {
    return this.range.bits === other.range.bits && this.address.equals(other.address);
  }

  masked(): Cidr {
    return new Cidr(this.range, new Address({ family: this.range.family, value: this.range.base }));
  }

  override toString(): string {
    return `${this.address.toString()}/${this.range.bits}`;
  }
}

/** Throws a Failure for an invalid address, an address with a zone, or an IPv4-mapped IPv6 address. */
function addressOf(text: string): Address {
  const address = parseAddr(text);
  if (typeof address === 'string') {
    throw new Failure(`IP Address ${quoted(text)} parse error during conversion from string: ${address}`);
  }
  if (address.zone) throw new Failure(`IP address ${quoted(text)} with zone value is not allowed`);
  if (address.ip.notation === 'mapped') throw new Failure(`IPv4-mapped IPv6 address ${quoted(text)} is not allowed`);
  return new Address(address.ip);
}

function cidrOf(text: string): Cidr {
  const fail = (reason: string): never => {
    throw new Failure(
      `network address parse error during conversion from string: network address parse error during conversion from string: netip.ParsePrefix(${quoted(text)}): ${reason}`,
    );
  };
  const slash = text.lastIndexOf('/');
  if (slash < 0) fail("no '/'");
  const [plain, prefix] = [text.slice(0, slash), text.slice(slash + 1)];
  const parsed = parseAddr(plain);
  if (typeof parsed === 'string') fail(parsed);
  else if (parsed.zone) fail('IPv6 zones cannot be present in a prefix');
  if (!/^(0|[1-9]\d{0,2})$/.test(prefix)) fail(`bad bits after slash: ${quoted(prefix)}`);
  if (Number(prefix) > (plain.includes(':') ? 128 : 32)) fail('prefix length out of range');
  const address = addressOf(plain);
  return new Cidr(parseIpRange(text)!, address);
}

/** Whether `parse` accepts the text without throwing a Failure. */
function succeeds(parse: (text: string) => unknown, text: string): boolean {
  try {
    parse(text);
    return true;
  } catch (failure) {
    if (failure instanceof Failure) return false;
    throw failure;
  }
}

const hasPrefix = ({ family, value }: Ip, prefix: bigint, length: number) =>
  value >> BigInt((family === 'IPv4' ? 32 : 128) - length) === prefix;

const isV4 = ({ family }: Ip) => family === 'IPv4';
const isLoopback = (ip: Ip) => (isV4(ip) ? hasPrefix(ip, 127n, 8) : ip.value === 1n);
const isLinkLocal = (ip: Ip) => (isV4(ip) ? hasPrefix(ip, 0xa9fen, 16) : hasPrefix(ip, 0x3fan, 10));
const isMulticast = (ip: Ip) => (isV4(ip) ? hasPrefix(ip, 0xen, 4) : hasPrefix(ip, 0xffn, 8));
const isLinkLocalMulticast = (ip: Ip) =>
  isV4(ip) ? hasPrefix(ip, 0xe00000n, 24) : isMulticast(ip) && ((ip.value >> 112n) & 0xfn) === 2n;
const isGlobalUnicast = (ip: Ip) =>
  ip.value !== 0n && !(isV4(ip) && ip.value === 0xffffffffn) && !isLoopback(ip) && !isMulticast(ip) && !isLinkLocal(ip);

const parsing = stringCost(0);
/** The cost of comparing two addresses, plus parsing the second if it is a string. */
function within(base: number, isText: boolean): Cost {
  const text = stringCost(1);
  return {
    actual: (args) => base + (isText ? text.actual(args) : 0),
    estimated: (call) => base + (isText ? text.estimated(call) : 0),
  };
}
const containsCidr = (outer: Cidr, { range, address }: Cidr) =>
  containsIp(outer.range, address.ip) && outer.range.bits <= range.bits;

export const addressFunctions: readonly Definition[] = [
  ['ip(string): IP', ([text]) => addressOf(text), parsing],
  ['isIP(string): bool', ([text]) => succeeds(addressOf, text), parsing],
  ['ip.isCanonical(string): bool', ([text]) => String(addressOf(text)) === text, stringCost(0, 2)],
  ['string(IP): string', ([address]) => String(address)],
  ['IP family(): int', ([{ ip }]) => (isV4(ip) ? 4n : 6n)],
  ['IP isUnspecified(): bool', ([{ ip }]) => ip.value === 0n],
  ['IP isLoopback(): bool', ([{ ip }]) => isLoopback(ip)],
  ['IP isLinkLocalMulticast(): bool', ([{ ip }]) => isLinkLocalMulticast(ip)],
  ['IP isLinkLocalUnicast(): bool', ([{ ip }]) => isLinkLocal(ip)],
  ['IP isGlobalUnicast(): bool', ([{ ip }]) => isGlobalUnicast(ip)],
  ['cidr(string): CIDR', ([text]) => cidrOf(text), parsing],
  ['isCIDR(string): bool', ([text]) => succeeds(cidrOf, text), parsing],
  ['string(CIDR): string', ([cidr]) => String(cidr)],
  ['CIDR containsIP(string): bool', ([{ range }, text]) => containsIp(range, addressOf(text).ip), within(4, true)],
  ['CIDR containsIP(IP): bool', ([{ range }, { ip }]) => containsIp(range, ip), within(4, false)],
  ['CIDR containsCIDR(string): bool', ([outer, text]) => containsCidr(outer, cidrOf(text)), within(7, true)],
  ['CIDR containsCIDR(CIDR): bool', ([outer, inner]) => containsCidr(outer, inner), within(7, false)],
  ['CIDR ip(): IP', ([{ address }]) => address],
  ['CIDR prefixLength(): int', ([{ range }]) => BigInt(range.bits)],
  ['CIDR masked(): CIDR', ([cidr]) => cidr.masked()],
];
