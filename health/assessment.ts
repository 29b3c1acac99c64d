/** The three questions about the health of anything, and the one verdict that follows from their answers. Pure. */

/** Whether it does its work. `off` means that it is not meant to: it has finished, or was stopped or scaled to zero. */
export type Serving = 'all' | 'some' | 'none' | 'off' | 'unknown';

/** Whether its current version is in place. `held` waits for something other than time, such as a user or a node. */
export type Rollout = 'done' | 'progressing' | 'held' | 'failed' | 'unknown';

/** How current the facts are. An answer that would rest on stale or missing facts is `unknown`. */
export type Evidence = 'current' | 'stale' | 'missing';

export interface Assessment<Reason extends string = string> {
  readonly serving: Serving;
  readonly rollout: Rollout;
  readonly evidence: Evidence;
  /** The main cause of the answers, in PascalCase. Readers choose their words by it. */
  readonly reason: Reason;
  /** What the object's controller or node says about the cause. It may contain users' text. */
  readonly message?: string | undefined;
  /** When the cause began, in RFC 3339, if the object records that. */
  readonly since?: string | undefined;
  /** Set in a combination, whose verdict is that of this part. */
  readonly worstPart?: Assessment | undefined;
}

/** Worst first. */
export const VERDICTS = ['failing', 'unknown', 'degraded', 'held', 'progressing', 'healthy', 'off'] as const;
export type Verdict = (typeof VERDICTS)[number];

/** The reasons for which it is normal that not everything serves yet. */
const EXPECTED_SHORTFALLS: readonly string[] = ['Starting', 'Terminating'];
const EXPECTED_PARTIAL_SHORTFALLS: readonly string[] = [...EXPECTED_SHORTFALLS, 'Updating', 'OldPodsRemain'];

export function verdictOf({ serving, rollout, reason, worstPart }: Assessment): Verdict {
  if (worstPart) return verdictOf(worstPart);
  if (rollout === 'failed') return 'failing';
  if (serving === 'none' && !EXPECTED_SHORTFALLS.includes(reason)) return 'failing';
  if (serving === 'unknown' || rollout === 'unknown') return 'unknown';
  if (serving === 'some' && !EXPECTED_PARTIAL_SHORTFALLS.includes(reason)) return 'degraded';
  if (rollout === 'held' || rollout === 'progressing') return rollout;
  return serving === 'off' ? 'off' : 'healthy';
}

export const isHealthy = (assessment: Assessment): boolean => verdictOf(assessment) === 'healthy';

/** The assessment of something about which nothing current is known. */
export function unknownBecause<Reason extends string>(
  evidence: Exclude<Evidence, 'current'>,
  reason: Reason,
): Assessment<Reason> {
  return { serving: 'unknown', rollout: 'unknown', evidence, reason };
}
