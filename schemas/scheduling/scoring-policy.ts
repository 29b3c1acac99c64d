/** The ScoringPolicy type: a table of points that bidders add to the scores of nodes. */
import type { LabelSelector } from '../meta/label-selector.js';
import type { KubeObject } from '../meta/object.js';

export const SCORING_POLICY_TYPE = 'scoringpolicies.scheduling.troupe.dev';

export const scoringLimits = {
  /** The scale of the scheduler's own plugins. */
  pointsMax: 100,
  /** The default plugins' weights add up to 15, so one policy can decide a placement but not drown all others. */
  weightMax: 10,
  /** Keeps a table with long node names below the size limit of an object. */
  nodesMax: 5_000,
  /** A table whose publisher is gone stops counting within a day. */
  validForSecondsMax: 86_400,
  /** Each pod is matched against every policy in effect. The oldest unexpired policies are in effect. */
  policiesMax: 32,
} as const;

export interface ScoringPolicySpec {
  /** Selects pods of all namespaces by their labels. Defaults to all pods. */
  readonly podSelector?: LabelSelector;
  /** An integer from 1 to `weightMax`. Defaults to 1. */
  readonly weight?: number;
  /** How long the table counts after each change of `status.renewTime`, measured by the scheduler's own clock. */
  readonly validForSeconds: number;
}

/** A publisher that may write only the status cannot raise its weight, select more pods or outlive its lifetime. */
export interface ScoringPolicyStatus {
  /** Integer points from 0 to `pointsMax` by node name. Other nodes have 0. */
  readonly nodes?: Readonly<Record<string, number>>;
  /** An RFC 3339 time. Set it to the current time in every write. */
  readonly renewTime: string;
}

export type ScoringPolicy = KubeObject & { readonly spec: ScoringPolicySpec; readonly status?: ScoringPolicyStatus };
