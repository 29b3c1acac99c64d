/** Addresses as Go's `net/netip` parses them: without leading zeros, and with an optional IPv6 zone. */
import { type IpAddress, parseIp } from './ip-address.js';
import { quoted } from './quote.js';

export interface ZonedAddress {
  readonly ip: IpAddress;
  /** What follows `%`; empty if there is no zone. */
  readonly zone: string;
}

/** `netip.ParseAddr`: the address, or an error message. Only the common messages are worded exactly as Go's. */
export function parseAddr(text: string): ZonedAddress | string {
  const percent = text.indexOf('%');
  const [plain, zone] = percent < 0 ? [text, ''] : [text.slice(0, percent), text.slice(percent + 1)];
  const ip = percent < 0 || (zone !== '' && plain.includes(':')) ? parseIp(plain) : undefined;
  return ip && ip.notation !== 'leading zeros' ? { ip, zone } : `ParseAddr(${quoted(text)}): ${describeError(text)}`;
}

function describeError(text: string): string {
  const mark = /[.:%]/.exec(text)?.[0];
  if (mark === undefined || mark === '%') return mark ? 'missing IPv6 address' : 'unable to parse IP';
  if (mark === ':' || /[^\d.]/.test(text)) return 'unexpected character';
  const fields = text.split('.');
  if (fields.some((field) => Number(field) > 255)) return 'IPv4 field has value >255';
  if (fields.some((field) => /^0\d/.test(field))) return 'IPv4 field has octet with leading zero';
  return fields.length > 4 ? 'IPv4 address too long' : 'IPv4 address too short';
}
