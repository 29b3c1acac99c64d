/**
 * The faults that a simulation can inject into a memory store. The implementation decides from its own seed, and is
 * consulted once per batch before the batch has any effect.
 */
import type { StoreType } from './snapshot-store.js';

/**
 * What happens to a batch:
 * - `flushed`: the normal case. It is durable and answered after `afterMs` (0 means at the end of the turn), and after
 *   all earlier batches.
 * - `unknown`: the caller gets UnknownOutcomeError after `answerAfterMs`. The batch takes effect `now`, never (`none`)
 *   or `late`. A late batch is checked only after `effectAfterMs`, so only a new claim fences it off.
 * - `full`: every put is rejected; deletes, markers and checks succeed.
 */
export type BatchOutcome =
  | { readonly kind: 'flushed'; readonly afterMs: number }
  | {
      readonly kind: 'unknown';
      readonly effect: 'none' | 'now' | 'late';
      readonly effectAfterMs: number;
      readonly answerAfterMs: number;
    }
  | { readonly kind: 'full' };

export type StoreOperation = 'claim' | 'release' | 'setGuards' | 'putRecord' | 'raise' | 'read';

export interface StoreFaults {
  outcomeOf(types: readonly StoreType[]): BatchOutcome;
  /** Returns the latency of an operation other than a commit. 0 means the end of the turn, or no delay for reads. */
  delayMs(operation: StoreOperation): number;
}

export const NO_FAULTS: StoreFaults = {
  outcomeOf: () => ({ kind: 'flushed', afterMs: 0 }),
  delayMs: () => 0,
};
