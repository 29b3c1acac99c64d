/** A target's recent proposals and rescales. The history is held in memory and lost on restart. Pure. */

/** The longest stabilization window or policy period that an autoscaler may specify. */
const RETENTION_MS = 3_600_000;

interface Proposed {
  readonly replicas: number;
  /** When it was last proposed. */
  readonly atMs: number;
}

interface Change {
  readonly atMs: number;
  /** Negative for a scale-down. Undefined for a rescale by a previous process, whose size is unknown. */
  readonly replicas: number | undefined;
}

export interface ScalingHistory {
  readonly proposals: readonly Proposed[];
  readonly changes: readonly Change[];
}

/**
 * Seeds the history with the current size as a proposal, so that a restart can delay a scale-down but never hasten it.
 * `lastScaleMs` comes from the status.
 */
export function initialHistory(replicas: number, lastScaleMs: number | undefined, nowMs: number): ScalingHistory {
  const changes = lastScaleMs === undefined ? [] : [{ atMs: lastScaleMs, replicas: undefined }];
  return { proposals: [{ replicas, atMs: nowMs }], changes };
}

export function withProposal({ proposals, changes }: ScalingHistory, replicas: number, atMs: number): ScalingHistory {
  const last = proposals.at(-1);
  const others = last?.replicas === replicas ? proposals.slice(0, -1) : proposals;
  return {
    changes,
    proposals: [...others.filter((proposal) => atMs - proposal.atMs <= RETENTION_MS), { replicas, atMs }],
  };
}

export function withChange({ proposals, changes }: ScalingHistory, replicas: number, atMs: number): ScalingHistory {
  return {
    proposals,
    changes: [...changes.filter((change) => atMs - change.atMs <= RETENTION_MS), { replicas, atMs }],
  };
}

/** Returns the proposals made in the last `seconds`. */
export function proposedWithin({ proposals }: ScalingHistory, seconds: number, nowMs: number): number[] {
  return proposals.filter(({ atMs }) => atMs > nowMs - seconds * 1000).map(({ replicas }) => replicas);
}

/** Returns the net replica change in the last `seconds`, or undefined if it is unknown. */
export function grownWithin({ changes }: ScalingHistory, seconds: number, nowMs: number): number | undefined {
  let grown = 0;
  for (const { atMs, replicas } of changes) {
    if (atMs <= nowMs - seconds * 1000) continue;
    if (replicas === undefined) return undefined;
    grown += replicas;
  }
  return grown;
}
