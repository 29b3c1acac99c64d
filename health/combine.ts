/** Combines the assessments of the parts of a stack, a release, or a workload in several members or sites. Pure. */
import {
  type Assessment,
  type Evidence,
  type Rollout,
  type Serving,
  unknownBecause,
  VERDICTS,
  verdictOf,
} from './assessment.js';

const SERVING_WORST_FIRST: readonly Serving[] = ['none', 'unknown', 'some', 'all', 'off'];
const ROLLOUT_WORST_FIRST: readonly Rollout[] = ['failed', 'unknown', 'held', 'progressing', 'done'];
const EVIDENCE_WORST_FIRST: readonly Evidence[] = ['missing', 'stale', 'current'];

/** The reasons of a part that is off although it has work to do. A finished Job, for example, has none. */
const STOPPED_REASONS: readonly string[] = ['Stopped', 'ScaledDown'];

const worstOf = <Answer>(worstFirst: readonly Answer[], answers: readonly Answer[]): Answer =>
  worstFirst.find((answer) => answers.includes(answer))!;

const rankOf = (assessment: Assessment): number => VERDICTS.indexOf(verdictOf(assessment));

export const isStoppedPart = ({ serving, reason }: Assessment): boolean =>
  serving === 'off' && STOPPED_REASONS.includes(reason);

/**
 * The worst answer to each question wins, and the worst part gives the reason. Without parts, the result is unknown.
 * Healthy parts beside a stopped one have the reason `PartlyStopped`.
 */
export function combine(parts: readonly Assessment[]): Assessment {
  const [worst] = parts.toSorted((a, b) => rankOf(a) - rankOf(b));
  if (!worst) return unknownBecause('missing', 'NoParts');
  const stopped = parts.find(isStoppedPart);
  if (stopped && verdictOf(worst) === 'off') return stopped;
  const isPartlyStopped = stopped !== undefined && verdictOf(worst) === 'healthy';
  return {
    worstPart: worst,
    message: worst.message,
    since: worst.since,
    serving: worstOf(
      SERVING_WORST_FIRST,
      parts.map(({ serving }) => serving),
    ),
    rollout: worstOf(
      ROLLOUT_WORST_FIRST,
      parts.map(({ rollout }) => rollout),
    ),
    evidence: worstOf(
      EVIDENCE_WORST_FIRST,
      parts.map(({ evidence }) => evidence),
    ),
    reason: isPartlyStopped ? 'PartlyStopped' : worst.reason,
  };
}
