/**
 * Runs a bidder's searches for preemption victims, using views of bound pods, disruption budgets and namespace labels.
 */
import type { CallForVictims, VictimsBid } from '../../../schemas/messages/auction.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { PodDisruptionBudget } from '../../../schemas/meta/object.js';
import type { View, Views } from '../../../runtime/views/view.js';
import { type BoundPod, boundPodsView, namespaceLabelsView } from '../facts/scheduling-views.js';
import type { CompiledProfile } from '../profiles/compiled-profile.js';
import { localRules } from '../topology/local-rules.js';
import { BudgetAllowance, budgetsView } from './budgets.js';
import type { Occupant } from './choose-victims.js';
import { PreemptorSelectors } from './topology-dry-run.js';
import { type DryRunNode, VictimSearch } from './offer-victims.js';

export class VictimSearches {
  private constructor(
    private readonly pods: View<BoundPod>,
    private readonly budgets: View<PodDisruptionBudget>,
    private readonly namespaces: View<Labels>,
  ) {}

  static async open(views: Views): Promise<VictimSearches> {
    const [pods, budgets, namespaces] = await Promise.all([
      views.of(boundPodsView),
      views.of(budgetsView),
      views.of(namespaceLabelsView),
    ]);
    return new VictimSearches(pods, budgets, namespaces);
  }

  /** Computes preemption offers for `nodes`. Has no side effects. */
  search(call: CallForVictims, profile: CompiledProfile, nodes: Iterable<DryRunNode>): VictimsBid {
    const { request, identity, rules, leaving = [] } = call;
    const labelsOf = (namespace: string) => this.namespaces.get(namespace);
    const topology = rules && {
      rules: localRules(rules),
      selectors: new PreemptorSelectors(request, identity, labelsOf),
    };
    const allowance = new BudgetAllowance(this.budgets);
    for (const { key } of leaving) {
      const pod = this.pods.get(key);
      if (pod && !pod.isTerminating) allowance.spend([pod]);
    }
    const gone = new Set(leaving.map(({ uid }) => uid));
    const search = new VictimSearch({ ...call, profile, topology }, (node) => this.#occupants(node, gone), allowance);
    return search.run(nodes);
  }

  *#occupants(node: string, gone: ReadonlySet<string>): IterableIterator<Occupant> {
    for (const pod of this.pods.by('node', node)) yield gone.has(pod.uid) ? { ...pod, isTerminating: true } : pod;
  }
}
