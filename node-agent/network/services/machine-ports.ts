/**
 * Resolves port conflicts between Services and local processes on the machine's own addresses. The process wins: a
 * Service on port 22 must not lock out the administrator.
 */
import type { EndpointSliceItem, ServiceItem } from '../../../schemas/messages/service-feeds.js';
import { portText } from '../../../networking/services/frontends.js';
import type { ReservedPorts } from '../../../networking/services/reserved-ports.js';

export interface MachinePortsDependencies {
  readonly addresses: readonly string[];
  /**
   * These count as listening at all times: a server may be restarting or not needed yet, and the store's leased port has
   * no socket.
   */
  readonly reserved?: ReservedPorts | undefined;
  /** Returns the ports on which local processes listen, such as `80/TCP`. */
  listening(): Promise<ReadonlySet<string>>;
  /** Called whenever the list of conflicting ports changes. */
  onConflictsChanged(ports: readonly string[]): void;
}

const NONE: ReadonlySet<string> = new Set();

export class MachinePorts {
  /** Service → those of its ports that local processes use. */
  readonly #conflictsByService = new Map<string, readonly string[]>();
  #listening = NONE;
  #lastReported = '';

  constructor(private readonly deps: MachinePortsDependencies) {}

  get listening(): ReadonlySet<string> {
    return this.#listening;
  }

  /**
   * Refreshes the listening ports; call before computing rules. If they changed, returns the Services whose rules must
   * be recomputed.
   */
  async refresh(): Promise<readonly string[]> {
    if (this.#conflictsByService.size === 0) return [];
    const before = this.#listening;
    const reserved = this.deps.addresses.flatMap((address) => [...(this.deps.reserved?.at(address).keys() ?? [])]);
    this.#listening = new Set([...(await this.deps.listening()), ...reserved]);
    const isSame = before.size === this.#listening.size && [...before].every((port) => this.#listening.has(port));
    return isSame ? [] : [...this.#conflictsByService.keys()];
  }

  /**
   * Records a Service's port conflicts. A port does not conflict if the listener is the Service's own host-network
   * endpoint.
   */
  record(key: string, service: ServiceItem | undefined, slices: readonly EndpointSliceItem[]): void {
    if (!service || !this.#isLocal(service)) {
      this.#conflictsByService.delete(key);
      return;
    }
    const taken = service.ports.filter((port) => this.#listening.has(portText(port)));
    const isOwn = ({ name, protocol, port }: ServiceItem['ports'][number]) =>
      slices.some(
        ({ ports, ends }) =>
          ports.some((item) => item.name === name && item.protocol === protocol && item.port === port) &&
          ends.some(({ addresses }) => this.deps.addresses.includes(addresses[0] ?? '')),
      );
    this.#conflictsByService.set(key, taken.filter((port) => !isOwn(port)).map(portText));
  }

  /** `refused` are reported along with the conflicts. */
  report(refused: readonly string[] = []): void {
    const taken = [...new Set([...this.#conflictsByService.values(), refused].flat())].sort();
    if (taken.join() === this.#lastReported) return;
    this.#lastReported = taken.join();
    this.deps.onConflictsChanged(taken);
  }

  /** Every LoadBalancer Service counts, because it may be given this machine's address once its ports are free. */
  #isLocal({ type, externalIPs = [] }: ServiceItem): boolean {
    return type === 'LoadBalancer' || externalIPs.some((address) => this.deps.addresses.includes(address));
  }
}
