/** Erases deleted volumes when they expire or the disk is short, and records an Event for each that goes early. */
import type { DeletedClaim } from '../../schemas/messages/deleted-volumes.js';
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';

/** Its methods never reject. */
export class TrashCleaner {
  #isSweeping = false;

  constructor(private readonly agent: HousekeepingContext) {}

  async sweep(): Promise<void> {
    if (this.#isSweeping) return;
    this.#isSweeping = true;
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
