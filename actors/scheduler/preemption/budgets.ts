/** Accounts for PodDisruptionBudgets during a search for preemption victims. */
import { BUDGETS, covers, statusOf } from '../../../schemas/kinds/policy/disruptions.js';
import { type ObjectKey, type PodDisruptionBudget, splitKey } from '../../../schemas/meta/object.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { Occupant } from './choose-victims.js';

/** Indexed by `namespace`. */
export const budgetsView: ViewSpec<PodDisruptionBudget> = {
  type: BUDGETS,
  project: (object) => object as PodDisruptionBudget,
  // Covers its whole namespace, and allows no disruption.
  fallback: ({ namespace, name, uid }) =>
    ({ metadata: { namespace, name, uid }, spec: { selector: {} } }) as PodDisruptionBudget,
  indexes: { namespace: ({ metadata }) => [metadata.namespace ?? ''] },
};

/**
 * Tracks the disruptions that budgets allow during one call. Victims chosen for one pod reduce what the next may use.
 */
export class BudgetAllowance {
  readonly #spent = new Map<string, number>();

  constructor(private readonly budgets: View<PodDisruptionBudget>) {}

  /**
   * Returns the candidates whose eviction would violate a budget if all earlier candidates were evicted too.
   * `candidates` must be sorted by descending importance.
   */
  violating(candidates: readonly Occupant[]): ReadonlySet<Occupant> {
    const violating = new Set<Occupant>();
    if (this.budgets.size === 0) return violating;
    const taken = new Map<string, number>();
    for (const candidate of candidates) {
      for (const budget of this.#budgetsOf(candidate)) {
        const { uid } = budget.metadata;
        const used = (taken.get(uid) ?? 0) + 1;
        taken.set(uid, used);
        if (used > this.#remaining(budget)) violating.add(candidate);
      }
    }
    return violating;
  }

  spend(victims: readonly Occupant[]): void {
    if (this.budgets.size === 0) return;
    for (const victim of victims) {
      for (const { metadata } of this.#budgetsOf(victim)) {
        this.#spent.set(metadata.uid, (this.#spent.get(metadata.uid) ?? 0) + 1);
      }
    }
  }

  #remaining(budget: PodDisruptionBudget): number {
    return statusOf(budget).disruptionsAllowed - (this.#spent.get(budget.metadata.uid) ?? 0);
  }

  /** Yields the budgets that cover the pod and do not already list it as disrupted. */
  *#budgetsOf({ key, identity }: Occupant): IterableIterator<PodDisruptionBudget> {
    const name = nameOf(key);
    for (const budget of this.budgets.by('namespace', identity.namespace)) {
      if (!covers(budget, identity.namespace, identity.labels)) continue;
      if (statusOf(budget).disruptedPods?.[name] === undefined) yield budget;
    }
  }
}

const nameOf = (key: ObjectKey): string => splitKey(key).name;
