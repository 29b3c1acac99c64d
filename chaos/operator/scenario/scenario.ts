/** What a user does to an operator's cluster. */
import type { ApiObject } from '../../../client/session.js';
import type { SteadyStateCheck } from '../../steady-state/parse-checks.js';

/** The first step of each scenario starts the operator. */
export type Action =
  | { readonly kind: 'start' }
  | { readonly kind: 'apply'; readonly objects: readonly ApiObject[] }
  | { readonly kind: 'delete'; readonly targets: readonly Target[] };

export interface Target {
  /** As kubectl accepts it. */
  readonly type: string;
  readonly name: string;
  readonly namespace: string | undefined;
}

export interface Step {
  /** Such as `apply small.yaml`. */
  readonly title: string;
  readonly action: Action;
  readonly until: readonly SteadyStateCheck[];
  /** A line for the shell. */
  readonly check?: string | undefined;
}

export interface IgnoreRule {
  readonly kind: string;
  readonly name: string | undefined;
  /** Empty for the whole object. */
  readonly path: string;
}

export interface Scenario {
  /** Where checks run. */
  readonly directory: string;
  readonly setup: readonly ApiObject[];
  readonly env: Readonly<Record<string, string>>;
  readonly steps: readonly Step[];
  readonly ignore: readonly IgnoreRule[];
  /** Without a fault, a step has ended once nothing has changed for this long. */
  readonly quietMs: number;
  /** How long the operator may take to repair the effect of a fault. */
  readonly recoveryMs: number;
}

export const DEFAULT_TIMES = { quietMs: 5_000, recoveryMs: 30_000 };
export const START: Step = { title: 'start the operator', action: { kind: 'start' }, until: [] };
