/**
 * The address of a real node. A single node follows the machine's address while it runs. In a larger cluster, tunnels and
 * neighbors are bound to the address too, so the agent must start again.
 */
import type { DataPathCondition } from '../../networking/services/data-path.js';
import type { Timer } from '../../runtime/process/clock.js';
import { furtherOwnAddress, machineAddress, machineAddress6 } from '../process/machine-address.js';
import type { MachineDependencies } from './machine.js';
import { watchAddress } from './watch-address.js';

const LOOPBACK = '127.0.0.1';
/** A fleet's supervisor restarts the agent sooner. */
const RESTART_AFTER_MS = 30_000;

type Dependencies = Pick<
  MachineDependencies,
  'clock' | 'logger' | 'progress' | 'isMultiNode' | 'services6' | 'onAddressChange'
>;

/** Returns the addresses on which Services are exposed. */
export const servedAddresses = (hasIpv6: boolean, externalAddress: string | undefined): string[] =>
  [machineAddress(), hasIpv6 ? machineAddress6() : undefined, furtherOwnAddress(externalAddress)].filter(
    (address) => address !== undefined,
  );

export class NodeAddress {
  /** The InternalIP. */
  current: string = machineAddress() ?? LOOPBACK;
  /** Set while the machine has another address, which the node cannot follow. */
  problem: DataPathCondition | undefined;
  readonly #listeners: (() => Promise<void> | void)[] = [];
  #watch: Timer | undefined;

  constructor(private readonly deps: Dependencies) {}

  /** Listeners apply a new `current`, in the order of these calls. */
  onMove(listener: () => Promise<void> | void): void {
    if (!this.deps.isMultiNode) this.#listeners.push(listener);
  }

  /** `report` sends the node's status. */
  watch(report: () => void): void {
    const { clock, logger, isMultiNode } = this.deps;
    const onChange = () =>
      (isMultiNode ? this.#requestRestart() : this.#move())
        .catch(({ message }: Error) => logger.warn({ error: message }, "failed to follow the machine's address"))
        .then(report);
    this.#watch = watchAddress(clock, () => this.#read(), isMultiNode ? RESTART_AFTER_MS : 0, onChange);
  }

  stop(): void {
    this.#watch?.cancel();
  }

  /** A node of a larger cluster that has no address waits for the return of its own. */
  #read(): string {
    if (this.deps.isMultiNode) return machineAddress() ?? this.current;
    return `${machineAddress()} ${this.deps.services6 && machineAddress6()}`;
  }

  async #move(): Promise<void> {
    const address = machineAddress() ?? LOOPBACK;
    if (address !== this.current) this.deps.progress.print(`The node's IP address is now ${address}.`);
    this.current = address;
    for (const listener of this.#listeners) await listener();
    await this.deps.onAddressChange?.();
  }

  async #requestRestart(): Promise<void> {
    const address = this.#read();
    this.problem = undefined;
    if (address === this.current) return;
    const cause = `the machine's IP address has changed from ${this.current} to ${address}`;
    this.problem = { status: 'False', reason: 'AddressChanged', message: `${cause}. Fix: restart Troupe there` };
    this.deps.progress.print(`The node agent must restart, because ${cause}.`);
    await this.deps.onAddressChange?.();
  }
}
