/** Tracks the addresses of pods whose interfaces a CNI plug-in makes. They need not be in the node's pod CIDR. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { NetworkNamespace, PodInterfaces } from '../../containers/pod-interfaces.js';
import { acceptedIn, NewClients } from '../new-clients.js';

export class ExternalLinks implements PodInterfaces {
  /** Sandbox → its addresses. */
  readonly #held = new Map<string, readonly string[]>();
  readonly #clients = new Map<string, NewClients>();
  readonly #adoption = Promise.withResolvers<void>();
  #isAdopted = false;
  /** The last call of `apply`. Undefined after a failure. */
  #applied: Promise<void> | undefined;

  /** `apply` puts the addresses into the node's rules. Calls may overlap, and must take effect in order. */
  constructor(
    private readonly apply: (addresses: ReadonlySet<string>) => Promise<void>,
    private readonly clock: Clock,
  ) {}

  /** Resolves once the pods of the previous agent are known. Rules that were loaded earlier would cut them off. */
  get adopted(): Promise<void> {
    return this.#adoption.promise;
  }

  get addresses(): ReadonlySet<string> {
    return new Set([...this.#held.values()].flat());
  }

  get podCount(): number {
    return this.#held.size;
  }

  guard(sandbox: string, addresses: readonly string[]): void {
    if (this.#held.get(sandbox)?.join() === addresses.join()) return;
    this.#held.set(sandbox, addresses);
    void this.#update();
  }

  release(sandbox: string): void {
    const [address] = this.#held.get(sandbox) ?? [];
    if (!this.#held.delete(sandbox)) return;
    this.#clients.delete(address!);
    void this.#update();
  }

  markAdopted(): void {
    this.#isAdopted = true;
    if (this.#held.size > 0) void this.#update();
    this.#adoption.resolve();
  }

  /** A container's first connection to a Service would be refused until the rules know its address. */
  waitForPolicies(): Promise<void> {
    return this.#applied ?? this.#update();
  }

  watchClients(namespace: NetworkNamespace, address: string): void {
    if (!this.#clients.has(address)) this.#clients.set(address, new NewClients(acceptedIn(namespace), this.clock));
  }

  hasNewClients(address: string): boolean {
    return this.#clients.get(address)?.areArriving() ?? false;
  }

  #update(): Promise<void> {
    if (!this.#isAdopted) return Promise.resolve();
    const applied = (this.#applied = this.apply(this.addresses));
    applied.catch(() => {
      if (this.#applied === applied) this.#applied = undefined;
    });
    return applied;
  }

  // The plug-in assigns the addresses and connects the pods.
  allocate(): undefined {}
  releaseAddress(): void {}
  hold(): void {}
  async join(): Promise<void> {}
  async rejoin(): Promise<void> {}
}
