/**
 * The addresses and TCP ports that `externalIPs` must not capture. A node that lost the control plane in this way would
 * never learn of the Service's deletion. Each known port is reserved on each known address, and none is forgotten while
 * its server is down.
 */
import { type Frontend, portText } from '../../../networking/services/frontends.js';
import { ownerOnEveryNode } from '../../../networking/services/reserved-ports.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { ipText, parseIp } from '../../../schemas/go/ip-address.js';
import type { EndpointSliceItem } from '../../../schemas/messages/service-feeds.js';

const RESOLVE_INTERVAL_MS = 60_000;
/** All Services wait for the result. A later one applies with the next update. */
const RESOLVE_WAIT_MS = 2_000;

export class ControlPlanePorts {
  readonly #addresses = new Set<string>();
  readonly #ports = new Set<number>();
  readonly #names = new Set<string>();
  #resolvedMs = Number.NEGATIVE_INFINITY;
  #knownCount = 0;

  constructor(
    private readonly clock: Clock,
    servers: readonly { readonly host: string; readonly port: number }[] = [],
    private readonly resolve?: (name: string) => Promise<readonly string[]>,
  ) {
    for (const { host, port } of servers) {
      this.#addHost(host);
      this.#ports.add(port);
    }
  }

  isCapturedBy({ kind, protocol, address, port }: Frontend): boolean {
    if (kind !== 'externalIP') return false;
    // The address may be another node's, whose tunnel or kubelet port this node uses.
    if (ownerOnEveryNode(portText({ port, protocol }))) return true;
    return protocol === 'TCP' && this.#ports.has(port) && this.#addresses.has(address);
  }

  /** Adds the endpoints of the `kubernetes` Service, and resolves names. Returns whether more is reserved now. */
  async refresh(apiSlices: readonly EndpointSliceItem[]): Promise<boolean> {
    for (const { ends, ports } of apiSlices) {
      for (const address of ends.flatMap(({ addresses }) => addresses)) this.#addHost(address);
      for (const { port } of ports) if (port) this.#ports.add(port);
    }
    if (this.#names.size > 0 && this.clock.monotonic() - this.#resolvedMs >= RESOLVE_INTERVAL_MS) {
      this.#resolvedMs = this.clock.monotonic();
      const lookups = Array.from(this.#names, async (name) => {
        for (const address of (await this.resolve?.(name)) ?? []) this.#addHost(address);
      });
      await Promise.race([Promise.allSettled(lookups), sleep(this.clock, RESOLVE_WAIT_MS)]);
    }
    const before = this.#knownCount;
    this.#knownCount = this.#addresses.size + this.#ports.size;
    return this.#knownCount > before;
  }

  #addHost(host: string): void {
    const ip = parseIp(host);
    if (ip) this.#addresses.add(ipText(ip));
    else this.#names.add(host);
  }
}
