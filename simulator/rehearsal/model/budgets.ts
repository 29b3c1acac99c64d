/** What workloads need according to their PodDisruptionBudgets. Without one, a workload needs one ready pod. */
import { expectationOf } from '../../../actors/controllers/disruption/budget-status.js';
import { compileSelector } from '../../../schemas/meta/label-selector.js';
import { keyOfObject, type PodDisruptionBudget } from '../../../schemas/meta/object.js';
import type { ClusterState } from './cluster-state.js';
import { countWanted, isPerNode, namespaceOf, type Workload } from './workloads.js';

export const BUDGETS = 'poddisruptionbudgets.policy';

export interface Budget {
  readonly object: PodDisruptionBudget;
  /** The workloads whose pods it counts together. */
  readonly members: readonly Workload[];
  readonly needed: number;
}

/** A budget that asks for more pods than there should be needs all of them. */
export const countNeeded = (budget: PodDisruptionBudget, wanted: number): number =>
  Math.min(wanted, expectationOf(budget, wanted, wanted).desired);

export const countServing = ({ members }: Budget): number => members.reduce((sum, it) => sum + it.serving.size, 0);

/** The pods of a Job are meant to end, and those of a DaemonSet go with their nodes. */
const canHaveBudget = (workload: Workload): boolean =>
  workload.kind !== 'Job' && !isPerNode(workload) && workload.pods.size > 0;

/**
 * Returns the budgets by workload. One that selects only some pods of a workload, such as its leader, does not count,
 * because the application moves such a label.
 */
export function findBudgets(state: ClusterState): Map<string, Budget[]> {
  const candidates = Map.groupBy([...state.workloads.all.values()].filter(canHaveBudget), namespaceOf);
  const byWorkload = new Map<string, Budget[]>();
  for (const object of state.of<PodDisruptionBudget>(BUDGETS).values()) {
    const selects = compileSelector(object.spec?.selector);
    const members = (candidates.get(object.metadata.namespace!) ?? []).filter(({ pods }) =>
      [...pods.values()].every(({ metadata }) => selects(metadata.labels)),
    );
    const wanted = members.reduce((sum, member) => sum + countWanted(member, state), 0);
    const budget = { object, members, needed: countNeeded(object, wanted) };
    for (const { id } of members) byWorkload.set(id, [...(byWorkload.get(id) ?? []), budget]);
  }
  return byWorkload;
}

/** A step that scales the workloads down, or relaxes the budget, lowers the need as far as the budget allows. */
export function countNeededDuring({ object, members, needed }: Budget, after: ClusterState): number {
  const current = after.of<PodDisruptionBudget>(BUDGETS).get(keyOfObject(object));
  const wanted = members.reduce((sum, old) => sum + countWanted(after.workloads.all.get(old.id)!, after, old), 0);
  return current ? Math.min(needed, expectationOf(current, wanted, wanted).desired) : 0;
}
