/** Bounds the work of one load. Aliases, variables, port ranges, `extends` and `include` all multiply their input. */
import { ComposeError, type Position } from '../../project.js';

/** Forty times a very large Compose file. Also the limit for one interpolated value. */
export const FILE_BYTES_MAX = 4 * 1024 * 1024;
/** Enough for thousands of services, and reached within seconds. */
const VALUES_MAX = 1_000_000;
/** Text counts as one value for every so many characters. */
const CHARACTERS_PER_VALUE = 64;

/** What it costs to copy one entry of a map without its value. */
export const ENTRY_CHARACTERS = 8;

export class Budget {
  #values = 0;

  /** Counts one value and its text. Throws ComposeError once the project is too large. */
  spend(at: Partial<Position>, characters = 0): void {
    this.#values += 1 + characters / CHARACTERS_PER_VALUE;
    if (this.#values > VALUES_MAX)
      throw new ComposeError(`the project expands to more than ${VALUES_MAX} values: split it into several stacks`, at);
  }
}
