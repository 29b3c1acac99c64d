/**
 * Ports that Services want at the machine's own addresses, beside those where its programs listen. A program keeps its port: a Service that takes 22 must not lock out whoever
 * runs the machine.
 */
import type { EndpointSliceItem, ServiceItem } from '../../../schemas/messages/service-feeds.js';
import { portText } from '../../../networking/services/frontends.js';

export interface MachinePortsParts {
  readonly addresses: readonly string[];
  /** Where programs listen, such as `80/TCP`. */
  listening(): Promise<ReadonlySet<string>>;
  /** Told of ports that Services can't have here, each time when these are others. */
  onTaken(ports: readonly string[]): void;
}

const NONE: ReadonlySet<string> = new Set();

export class MachinePorts {
  /** Service → its ports that programs have. */
  readonly #takenOf = new Map<string, readonly string[]>();
  #listening = NONE;
  #told = '';

  constructor(private readonly parts: MachinePortsParts) {}

  get listening(): ReadonlySet<string> {
    return this.#listening;
  }

  /** Before the rules of these Services are made. Answers those that now have ports of the machine again, or have them no more. */
  async look(): Promise<readonly string[]> {
    if (this.#takenOf.size === 0) return [];
    const before = this.#listening;
    this.#listening = await this.parts.listening();
    const isSame = before.size === this.#listening.size && [...before].every((port) => this.#listening.has(port));
    return isSame ? [] : [...this.#takenOf.keys()];
  }

  /** Its ends are asked too, since a pod of the machine's network may itself be who listens. */
  note(key: string, service: ServiceItem | undefined, slices: readonly EndpointSliceItem[]): void {
    if (!service || !this.#isHere(service)) {
      this.#takenOf.delete(key);
      return;
    }
    const taken = service.ports.filter((port) => this.#listening.has(portText(port)));
    const isOwn = ({ name, protocol, port }: ServiceItem['ports'][number]) =>
      slices.some(
        ({ ports, ends }) =>
          ports.some((one) => one.name === name && one.protocol === protocol && one.port === port) &&
          ends.some(({ addresses }) => this.parts.addresses.includes(addresses[0] ?? '')),
      );
    this.#takenOf.set(key, taken.filter((port) => !isOwn(port)).map(portText));
  }

  tell(): void {
    const taken = [...new Set([...this.#takenOf.values()].flat())].sort();
    if (taken.join() === this.#told) return;
    this.#told = taken.join();
    this.parts.onTaken(taken);
  }

  /** A load balancer may get the address once its ports are free here. */
  #isHere({ type, externalIPs = [] }: ServiceItem): boolean {
    return type === 'LoadBalancer' || externalIPs.some((address) => this.parts.addresses.includes(address));
  }
}
