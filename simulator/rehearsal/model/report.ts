/** The result of a rehearsal, which `-o json` prints. */
import type { Question } from './cluster-copy.js';

/** From worst to best. */
export const EFFECTS = ['deleted', 'staysDown', 'down', 'stuck', 'degraded', 'blocks', 'unknown', 'recovers'] as const;
export type Effect = (typeof EFFECTS)[number];
export type Verdict = 'safe' | 'harm' | 'unknown';

/** What a step does to one workload. */
export interface Outcome {
  /** `namespace/kind/name`. */
  readonly workload: string;
  readonly effect: Effect;
  readonly blocksDrain: boolean;
  /** The numbers of pods that serve. */
  readonly ready: { readonly before: number; readonly lowest: number; readonly after: number; readonly wanted: number };
  /** Absent if the workload does not go down, or is not known to return. */
  readonly downSeconds?: number | undefined;
  readonly causes: readonly string[];
  /** Why the real outcome may differ. */
  readonly doubts: readonly string[];
  readonly timeline: readonly (readonly [seconds: number, ready: number])[];
  /** The names of the ready pods on the step's nodes. */
  readonly lostPods: readonly string[];
  readonly selector: string;
}

export interface Scenario {
  readonly title: string;
  readonly nodes: readonly string[];
  /** Harm that belongs to no workload: a refused request, an unfinished deletion or a lost quorum. */
  readonly problems: readonly string[];
  /** Only the workloads that are affected or unknown, worst first. */
  readonly outcomes: readonly Outcome[];
}

export interface Weakness {
  readonly workload: string;
  readonly result: 'down' | 'alreadyDown' | 'unknown' | 'survives';
  /** The title of the smallest scenario that takes it down. */
  readonly failure?: string;
  readonly fix?: string;
  readonly doubts: readonly string[];
}

export interface Report {
  readonly action: Question['action'];
  readonly title: string;
  readonly verdict: Verdict;
  readonly takenAt: string;
  readonly seeds: readonly number[];
  readonly scenarios: readonly Scenario[];
  /** Only for `weakest`. */
  readonly weaknesses?: readonly Weakness[];
  /** Only for `lose` and `weakest`: for how long Services still send requests to the pods of a lost node. */
  readonly trafficSeconds?: number;
  /** Gaps that rule out the verdict `safe`. */
  readonly doubts: readonly string[];
  readonly notSimulated: readonly string[];
}

export const isOutage = ({ effect }: Outcome): boolean => effect === 'down' || effect === 'staysDown';
export const verdictOfEffect = (effect: Effect): Verdict =>
  effect === 'recovers' ? 'safe' : effect === 'unknown' ? 'unknown' : 'harm';
