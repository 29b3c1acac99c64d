/**
 * Allocates pod addresses from a machine's range. Allocation is round-robin, so that a released address, which other
 * nodes may still refer to, is reused late.
 */
import { lastPodAddressOf } from '../../networking/services/pod-gateway.js';
import { containsIp, type IpRange, ipText, parseIp, sizeOf } from '../../schemas/go/ip-address.js';

/** Skips the network address and the gateway. */
const FIRST = 2n;

export class PodAddresses {
  readonly #taken = new Set<string>();
  #next = FIRST;

  constructor(readonly range: IpRange) {}

  /** Takes this address. Returns false if it is in use or outside the range. */
  take(address: string): boolean {
    if (this.#taken.has(address) || this.indexOf(address) === undefined) return false;
    this.#taken.add(address);
    return true;
  }

  /** Skips `reserved` addresses. Returns undefined if the range is exhausted. */
  allocate(reserved?: Pick<ReadonlySet<string>, 'has'>): string | undefined {
    const isFree = (address: string): boolean => !this.#taken.has(address) && !reserved?.has(address);
    // Some software treats the range's last address as the broadcast address. The one before it is for probes.
    const count = sizeOf(this.range) - 2n;
    for (let tries = FIRST; tries < count; tries++) {
      const address = ipText({ family: this.range.family, value: this.range.base + this.#next });
      this.#next = this.#next + 1n < count ? this.#next + 1n : FIRST;
      if (isFree(address) && this.take(address)) return address;
    }
    const last = lastPodAddressOf(this.range);
    return count >= FIRST && isFree(last) && this.take(last) ? last : undefined;
  }

  /**
   * Takes the highest usable address without disturbing the order of allocation. Returns undefined if it is the last
   * one, which a pod may need.
   */
  borrow(isUsable: (address: string) => boolean): string | undefined {
    const free: string[] = [];
    for (let index = sizeOf(this.range) - 2n; index >= FIRST && free.length < 2; index--) {
      const address = ipText({ family: this.range.family, value: this.range.base + index });
      if (!this.#taken.has(address) && isUsable(address)) free.push(address);
    }
    if (free.length < 2) return undefined;
    this.#taken.add(free[0]!);
    return free[0];
  }

  /** Reserves an address that is already in use, such as that of a previous agent's pod. */
  hold(address: string): void {
    this.#taken.add(address);
  }

  release(address: string): void {
    this.#taken.delete(address);
  }

  /** Returns the address's zero-based offset in the range, or undefined if it is outside the range. */
  indexOf(address: string): number | undefined {
    const ip = parseIp(address);
    return ip && containsIp(this.range, ip) ? Number(ip.value - this.range.base) : undefined;
  }
}
