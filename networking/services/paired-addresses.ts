/**
 * IPv6 addresses in a dual-stack cluster: each IPv4 address is paired with the IPv6 address that ends in the same 32
 * bits. A node that knows one address or range therefore knows the other. A single node derives the prefix itself; in a
 * multi-node cluster the control plane provides it.
 */
import { hash } from 'node:crypto';
import { type IpRange, ipRangeText, ipText, parseIp, parseIpRange } from '../../schemas/go/ip-address.js';

/** The length of the prefix before the embedded IPv4 address. */
export const PAIRED_BITS = 96;
const IPV4_BITS = 32n;

export class PairedAddresses {
  readonly #base: bigint;

  /**
   * The prefix is a unique local address (RFC 4193) with 40 bits derived from the cluster id. If `paired`, an existing
   * paired range, is given, its prefix is used instead.
   */
  constructor(clusterId: string, paired?: string) {
    const known = paired === undefined ? undefined : parseIpRange(paired);
    this.#base = known
      ? (known.base >> IPV4_BITS) << IPV4_BITS
      : BigInt(`0xfd${hash('sha256', clusterId).slice(0, 10)}`) << 80n;
  }

  /** `10.200.1.5` → `fd3c:51a2:907b::ac8:105`. */
  of(address: string): string {
    return ipText({ family: 'IPv6', value: this.#base + parseIp(address)!.value });
  }

  /** `10.200.1.0/24` → `fd3c:51a2:907b::ac8:100/120`. */
  ofRange(text: string): string {
    const { bits, base } = parseIpRange(text)!;
    const value = this.#base + base;
    const range: IpRange = {
      family: 'IPv6',
      bits: bits + PAIRED_BITS,
      base: value,
      address: { family: 'IPv6', value, notation: 'usual' },
    };
    return ipRangeText(range);
  }
}
