/** Registers the addresses of all simulated pods in one process, so that probes find them from any node. */
export interface SimulatedListener {
  /** Whether the pod with this address responds. */
  healthy(): boolean;
}

const FIRST = 0x0a_40_00_01; // 10.64.0.1
const COUNT = 0x3f_ff_fe; // to 10.127.255.254

export class SimulatedNetwork {
  readonly #listeners = new Map<string, SimulatedListener>();
  #next = 0;

  /** Allocates a free address. Throws RangeError once all four million are taken. */
  allocate(listener: SimulatedListener): string {
    for (let tries = 0; tries <= COUNT; tries++) {
      const n = FIRST + (this.#next++ % COUNT);
      const ip = `${n >>> 24}.${(n >>> 16) & 255}.${(n >>> 8) & 255}.${n & 255}`;
      if (this.#listeners.has(ip)) continue;
      this.#listeners.set(ip, listener);
      return ip;
    }
    throw new RangeError('no simulated pod IP address is available');
  }

  /** Reclaims a known address after the process has restarted. Returns false if another pod has it by now. */
  claim(ip: string, listener: SimulatedListener): boolean {
    if (this.#listeners.has(ip)) return false;
    this.#listeners.set(ip, listener);
    return true;
  }

  release(ip: string): void {
    this.#listeners.delete(ip);
  }

  at(ip: string): SimulatedListener | undefined {
    return this.#listeners.get(ip);
  }
}
