/** Which addresses of a machine's range have pods. One that is free again is the last to be given out, since others may still know it. */
import { containsIp, type IpRange, ipText, parseIp, sizeOf } from '../../schemas/go/ip-address.js';

/** The network's own, and the machine's. */
const FIRST = 2n;

export class PodAddresses {
  readonly #taken = new Set<string>();
  #next = FIRST;

  constructor(readonly range: IpRange) {}

  /** Undefined where none is left. */
  take(): string | undefined {
    const count = sizeOf(this.range) - 1n; // Some programs take the last for everybody's.
    for (let tries = FIRST; tries < count; tries++) {
      const address = ipText({ family: this.range.family, value: this.range.base + this.#next });
      this.#next = this.#next + 1n < count ? this.#next + 1n : FIRST;
      if (this.#taken.has(address)) continue;
      this.#taken.add(address);
      return address;
    }
    return undefined;
  }

  /** A pod of an earlier agent has it. */
  hold(address: string): void {
    this.#taken.add(address);
  }

  release(address: string): void {
    this.#taken.delete(address);
  }

  /** From 0; undefined for one that is of another range. */
  indexOf(address: string): number | undefined {
    const ip = parseIp(address);
    return ip && containsIp(this.range, ip) ? Number(ip.value - this.range.base) : undefined;
  }
}
