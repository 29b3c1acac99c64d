/** What a case of the `platforms` check is. Each file in cases/ exports one as `platform`. */
import type { Progress } from '../../../server/process/progress.js';

export interface Platform {
  /** One line for the closing table. */
  readonly summary: string;
  /** Rejects if the case fails or cannot run. */
  run(context: PlatformContext): Promise<void>;
}

export interface PlatformContext {
  /** Prefixes its lines with the case's name. */
  readonly progress: Progress;
  /** Registers a clean-up. They run in reverse order, however the case ends. */
  teardown(undo: () => unknown): void;
  /** Adds a fact to the closing table, such as the version of a program. */
  note(fact: string): void;
}
