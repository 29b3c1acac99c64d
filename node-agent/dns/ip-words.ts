import { parseIp } from '../../schemas/go/ip-address.js';

/** Returns the eight 16-bit words of an IPv6 address, or none for any other input. */
export function wordsOf(address: string): number[] {
  const ip = address.includes(':') ? parseIp(address) : undefined;
  if (ip?.family !== 'IPv6') return [];
  return Array.from({ length: 8 }, (_, i) => Number((ip.value >> BigInt(16 * (7 - i))) & 0xffffn));
}
