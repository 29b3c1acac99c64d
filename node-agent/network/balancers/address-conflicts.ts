/** Finds the load balancer addresses for which another device on the local network answers too. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';

/** Longer than the previous holder or a standby keeps an address, so neither answers two probes in a row. */
const CONFIRM_MS = 60_000;
/** A device may be switched on later. Each probe starts a process. */
const REPROBE_MS = 600_000;

export interface AddressConflictsDependencies {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly logger: Pick<Logger, 'warn'>;
  /** Resolves with the hardware address of another device that has the address. */
  readonly probe: (device: string, address: string) => Promise<string | undefined>;
  /** Receives the hardware address for each contested address. */
  readonly onChange: (conflicts: ReadonlyMap<string, string>) => void;
}

export class AddressConflicts {
  readonly #probes = new Map<string, { readonly dueMs: number; readonly holder: string | undefined }>();
  readonly #conflicts = new Map<string, string>();
  #isProbing = false;

  constructor(private readonly deps: AddressConflictsDependencies) {}

  /** Call regularly with the held addresses and their interfaces. Probes one at a time, and never rejects. */
  async update(held: ReadonlyMap<string, string>): Promise<void> {
    if (this.#isProbing) return;
    this.#isProbing = true;
    for (const [address, device] of held)
      if ((this.#probes.get(address)?.dueMs ?? 0) <= this.deps.clock.monotonic()) await this.#probe(device, address);
    for (const address of this.#probes.keys())
      if (!held.has(address) && this.#probes.delete(address)) this.#report(address, undefined);
    this.#isProbing = false;
  }

  /** After a failure, the last result stays. */
  async #probe(device: string, address: string): Promise<void> {
    const earlier = this.#probes.get(address)?.holder;
    let holder = earlier;
    try {
      holder = await this.deps.probe(device, address);
      if (holder === undefined || holder === earlier) this.#report(address, holder);
    } catch (error) {
      this.deps.logger.warn({ address, error: (error as Error).message }, 'failed to probe a load balancer address');
    }
    this.#probes.set(address, { holder, dueMs: this.deps.clock.monotonic() + (holder ? CONFIRM_MS : REPROBE_MS) });
  }

  #report(address: string, holder: string | undefined): void {
    if (this.#conflicts.get(address) === holder) return;
    if (holder) this.#conflicts.set(address, holder);
    else this.#conflicts.delete(address);
    this.deps.onChange(new Map(this.#conflicts));
  }
}
