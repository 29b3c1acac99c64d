/**
 * Kubernetes' validation of IP addresses and CIDRs. The validators return error messages, or an empty list if the value
 * is valid.
 */
import { type IpFamily, ipRangeText, ipText, parseIp, parseIpRange } from '../../go/ip-address.js';
import { quoted } from '../../go/quote.js';

const BAD_IP = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
const BAD_CIDR = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';

const VALID: readonly string[] = Object.freeze([]);

/** Rejects leading zeros, which some parsers read as octal. */
const usualIpv4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;

export function isIpv4(text: string): boolean {
  return usualIpv4.test(text);
}

export function familyOf(text: string): IpFamily {
  return parseIp(text.split('/', 1)[0]!)?.family ?? (text.includes(':') ? 'IPv6' : 'IPv4');
}

/** For legacy fields, which accept non-canonical IPv6 notation. */
export function looseIp(text: string): readonly string[] {
  switch (parseIp(text)?.notation) {
    case undefined:
      return [BAD_IP];
    case 'leading zeros':
      return ['must not have leading 0s'];
    case 'mapped':
      return ['must not be an IPv4-mapped IPv6 address'];
    default:
      return VALID;
  }
}

/** For newer fields and IPAddress names, which require the canonical form. */
export function canonicalIp(text: string): readonly string[] {
  const messages = looseIp(text);
  if (messages.length > 0) return messages;
  const canonical = ipText(parseIp(text)!);
  return text === canonical ? VALID : [`must be in canonical form (${quoted(canonical)})`];
}

/** For legacy fields, which accept non-canonical IPv6 notation. */
export function looseCidr(text: string): readonly string[] {
  const range = parseIpRange(text);
  if (!range) return [BAD_CIDR];
  if (range.address.notation === 'leading zeros' || /\/0\d/.test(text)) {
    return ['must not have leading 0s in IP or prefix length'];
  }
  if (range.address.notation === 'mapped') return ['must not have an IPv4-mapped IPv6 address'];
  return range.address.value === range.base ? VALID : ['must not have bits set beyond the prefix length'];
}

/** For newer fields, which require the canonical form. */
export function canonicalCidr(text: string): readonly string[] {
  const messages = looseCidr(text);
  if (messages.length > 0) return messages;
  const canonical = ipRangeText(parseIpRange(text)!);
  return text === canonical ? VALID : [`must be in canonical form (${quoted(canonical)})`];
}

/** For the address of an interface: a canonical address with a prefix length, which may have bits beyond the prefix. */
export function interfaceAddress(text: string): readonly string[] {
  const range = parseIpRange(text);
  if (!range) return ['must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)'];
  const canonical = `${ipText(range.address)}/${range.bits}`;
  return text === canonical ? VALID : [`must be in canonical form (${quoted(canonical)})`];
}

/** Whether the text is a loopback address. */
export function isLoopback(text: string): boolean {
  const ip = parseIp(text);
  return ip !== undefined && (ip.family === 'IPv4' ? ip.value >> 24n === 127n : ip.value === 1n);
}

/** Returns the reasons why an address cannot be an endpoint. */
export function endpointIp(text: string): readonly string[] {
  const ip = parseIp(text);
  if (!ip) return ['must be a valid IP address'];
  const { family, value } = ip;
  const isV4 = family === 'IPv4';
  const top = (bits: number) => value >> BigInt((isV4 ? 32 : 128) - bits);
  if (value === 0n) return [`may not be unspecified (${text})`];
  if (isLoopback(text)) return ['may not be in the loopback range (127.0.0.0/8, ::1/128)'];
  if (isV4 ? top(16) === 0xa9fen : top(10) === 0x3fan) {
    return ['may not be in the link-local range (169.254.0.0/16, fe80::/10)'];
  }
  const isMulticast = isV4 ? top(24) === 0xe00000n : top(8) === 0xffn && (top(16) & 15n) === 2n;
  return isMulticast ? ['may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)'] : VALID;
}

/** Returns warnings about an address that is accepted but not in canonical form. */
export function ipWarnings(path: string, text: string): string[] {
  const ip = parseIp(text);
  if (!ip) return [];
  const canonical = ipText(ip);
  if (ip.notation !== 'usual')
    return [`${path}: non-standard IP address ${quoted(text)} is invalid: use ${quoted(canonical)}`];
  if (text === canonical) return [];
  return [`${path}: IPv6 address ${quoted(text)} should be in RFC 5952 canonical format (${quoted(canonical)})`];
}

/** The same for a range that has passed `looseCidr`. */
export function cidrWarnings(path: string, text: string): string[] {
  const range = parseIpRange(text);
  const canonical = range && ipRangeText(range);
  if (canonical === undefined || text === canonical) return [];
  return [`${path}: IPv6 CIDR value ${quoted(text)} should be in RFC 5952 canonical format (${quoted(canonical)})`];
}
