/**
 * IPv6 of a cluster whose Services have both families: what is at an address of IPv4 is also at the one of IPv6 that ends with it. So a node that knows one range or pod knows the other.
 * On a single machine nobody has to give out a second one; among several the control plane says it. Pure.
 */
import { hash } from 'node:crypto';
import { type IpRange, ipRangeText, ipText, parseIp, parseIpRange } from '../../schemas/meta/ip-address.js';

/** What comes before the 32 bits of the other address. */
export const PAIRED_BITS = 96;
const IPV4_BITS = 32n;

export class PairedAddresses {
  readonly #base: bigint;

  /**
   * Of addresses that are nobody's outside (RFC 4193), with forty bits that tell clusters apart. `paired`: a range that is paired with one already; then the others begin as it does,
   * whatever the cluster.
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
