/** Erases deleted volumes when they expire or the disk is short, and records an Event for each that goes early. */
import type { DeletedClaim } from '../../schemas/messages/deleted-volumes.js';
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';

/** It costs a request for each namespace that has unclaimed volumes here. */
const RECONCILE_INTERVAL_MS = 300_000;

/** Its methods never reject. */
export class TrashCleaner {
  #isSweeping = false;
  #reconcileAtMs = 0;

  constructor(private readonly agent: HousekeepingContext) {}

  async sweep(): Promise<void> {
    if (this.#isSweeping) return;
    this.#isSweeping = true;
    if (this.agent.clock.monotonic() >= this.#reconcileAtMs) {
      this.#reconcileAtMs = this.agent.clock.monotonic() + RECONCILE_INTERVAL_MS;
      await this.agent.reconcileUnclaimed?.()?.catch(this.#warn);
    }
    await this.agent.trash
      ?.openIfUsed()
      .then((trash) => trash?.sweep(this.#report))
      .catch(this.#warn);
    this.#isSweeping = false;
  }

  async reclaim(isShort: () => Promise<boolean>): Promise<void> {
    await this.agent.trash
      ?.openIfUsed()
      .then((trash) => trash?.reclaim(isShort, this.#report))
      .catch(this.#warn);
  }

  readonly #report = ({ namespace, claim, volume }: DeletedClaim, reason: string): void =>
    this.agent.event(
      'Warning',
      'DeletedVolumeErased',
      `Erased deleted volume ${volume} of claim ${namespace}/${claim}: ${reason}`,
    );

  readonly #warn = (error: Error): void =>
    this.agent.logger.warn({ error: error.message }, 'failed to erase deleted volumes');
}
