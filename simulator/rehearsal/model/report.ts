/** The result of a rehearsal, which `-o json` prints. */
import type { Question, Untried, Warning } from './cluster-copy.js';
import type { NamedDoubt } from './doubts.js';

/** From worst to best. */
export const EFFECTS = ['deleted', 'staysDown', 'down', 'stuck', 'degraded', 'blocks', 'unknown', 'recovers'] as const;
export type Effect = (typeof EFFECTS)[number];
export type Verdict = 'safe' | 'harm' | 'unknown';

/** What a step does to one workload, or to a Service whose workloads stay up. */
export interface Outcome {
  /** `namespace/kind/name`. */
  readonly workload: string;
  readonly effect: Effect;
  readonly blocksDrain: boolean;
  /** The numbers of pods that serve. */
  readonly ready: { readonly before: number; readonly lowest: number; readonly after: number; readonly wanted: number };
  /** Only if it is down because it has fewer ready pods than this PodDisruptionBudget needs. */
  readonly budget?: { readonly name: string; readonly needed: number } | undefined;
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
  /** The fix as a strategic merge patch, if it changes the manifest. It has been rehearsed. */
  readonly patch?: object;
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
  /** The names for `--accept` of all doubts in the report, and the doubts that it has accepted. */
  readonly namedDoubts: readonly NamedDoubt[];
  /** The workloads and Services whose passing outage `--allow-downtime` has kept out of the verdict. */
  readonly allowedOutages: readonly string[];
  /** With `--strict`, these rule out the verdict `safe` too. */
  readonly untried: readonly Untried[];
  readonly warnings: readonly Warning[];
  readonly notSimulated: readonly string[];
}

export const isOutage = ({ effect }: Outcome): boolean => effect === 'down' || effect === 'staysDown';
export const verdictOfEffect = (effect: Effect): Verdict =>
  effect === 'recovers' ? 'safe' : effect === 'unknown' ? 'unknown' : 'harm';
export const worstFirst = (a: Outcome, b: Outcome): number =>
  EFFECTS.indexOf(a.effect) - EFFECTS.indexOf(b.effect) || a.ready.after - b.ready.after;
