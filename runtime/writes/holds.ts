/** The holds of one attempt at a write. They are taken in order, and settled when the write's outcome is known. */
import { StatusError } from '../../schemas/errors.js';
import type { Allocation, WriteResult, Written } from '../../schemas/messages/resource.js';
import type { Hold } from './admission-plugin.js';

const UNWRITTEN: readonly WriteResult[] = ['dry-run', 'unsettled'];

/**
 * After a timeout the write may have committed or may still commit, so its holds are left for controllers to settle.
 */
const isKnown = (error: unknown): boolean => error instanceof StatusError && error.code !== 504;

export class Holds {
  readonly #taken: Hold[] = [];
  #isSent = false;

  async acquire(hold: Hold): Promise<Allocation | undefined> {
    this.#taken.push(hold); // Registered first, so that a partly taken hold is released after a failure.
    return hold.acquire();
  }

  async send(write: () => Promise<Written>): Promise<Written> {
    this.#isSent = true;
    return write();
  }

  async written(written: Written): Promise<void> {
    await this.#settle(UNWRITTEN.includes(written.result) ? undefined : written);
  }

  async failed(error: unknown): Promise<void> {
    if (!this.#isSent || isKnown(error)) await this.#settle(undefined);
  }

  async #settle(written: Written | undefined): Promise<void> {
    for (const hold of this.#taken.splice(0).toReversed()) await hold.settle(written);
  }
}

/** Runs `work` and settles its holds. Rejects if `work` rejects. */
export async function withHolds(work: (holds: Holds) => Promise<Written>): Promise<Written> {
  const holds = new Holds();
  try {
    const written = await work(holds);
    await holds.written(written);
    return written;
  } catch (error) {
    await holds.failed(error);
    throw error;
  }
}
