/** Scoring policies, which publish points for each node. Troupe's scheduler adds them to its own scores. */
import type { Node } from './built-in-kinds.js';
import type { Awaitable, Context, Definition, Duration, Selector } from './context.js';
import type { ScoringTest } from './extension-tests.js';
import type { ObjectOf } from './kind.js';

/** The argument of `scoring`. */
export interface ScoringDefinition<External, Fake> extends Definition<External> {
  /** Multiplies the points: an integer from 1 to 10. The default is 1. */
  readonly weight?: number;
  /** The pods that the policy applies to. The default is all pods. */
  readonly pods?: Selector;
  /** How long published points count if the extension stops. From 15 seconds to a day; the default is 15 minutes. */
  readonly validFor?: Duration;
  /**
   * Returns a node's points, from 0 to 100. It runs for all nodes when a node or something that it read has changed,
   * and three times within `validFor`. If it throws or returns anything else, the node gets no points.
   */
  score(node: ObjectOf<typeof Node>, context: Context<External>): Awaitable<number>;
  /** Settings for `troupe extension test`. */
  readonly test?: ScoringTest<Fake>;
}

/** What `scoring` returns, which must be the file's default export. */
export interface Scoring extends ScoringDefinition<unknown, unknown> {
  /** @internal */
  readonly type: 'scoring';
}

/** Defines a scoring policy. It works only on Troupe. */
export function scoring<External = undefined, Fake extends External = External>(
  definition: ScoringDefinition<External, Fake>,
): Scoring {
  return { ...definition, type: 'scoring' } as unknown as Scoring;
}
