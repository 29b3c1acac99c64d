/**
 * Evaluates topology rules for one node while pods are temporarily removed from it. Evicting a pod can resolve an
 * anti-affinity or spread conflict.
 */
import type { PodIdentity, PodRequest } from '../../../schemas/messages/auction.js';
import { compileSelector } from '../../../schemas/meta/label-selector.js';
import type { FilterFailure } from '../filters/filter-failure.js';
import {
  type DomainCounts,
  type Domains,
  type TopologyRules,
  type Skew,
  checkTopology,
} from '../topology/topology-rules.js';
import { jointPredicate, type NamespaceLabels, podPredicate, type PodPredicate } from '../topology/pod-matcher.js';
import type { Occupant } from './choose-victims.js';

/** Predicates for the pods that the preemptor's required rules select, in the same order as the rules. */
export class PreemptorSelectors {
  readonly affinity: PodPredicate;
  readonly antiAffinity: readonly PodPredicate[];
  readonly spread: readonly PodPredicate[];
  readonly #conflicts = new WeakMap<PodRequest, ReadonlyMap<string, number>>();

  constructor(
    { podAffinity, podAntiAffinity, spread = [] }: PodRequest,
    private readonly identity: PodIdentity,
    private readonly labelsOf: NamespaceLabels,
  ) {
    this.affinity = jointPredicate(podAffinity?.required ?? [], labelsOf);
    this.antiAffinity = (podAntiAffinity?.required ?? []).map((term) => podPredicate(term, labelsOf));
    this.spread = spread
      .filter(({ isHard }) => isHard)
      .map(({ labelSelector }) => {
        const isSelected = compileSelector(labelSelector);
        return ({ namespace, labels }) => namespace === identity.namespace && isSelected(labels);
      });
  }

  /** Topology key → number of the given pod's required anti-affinity terms that match the preemptor. */
  conflicts(request: PodRequest): ReadonlyMap<string, number> {
    let conflicts = this.#conflicts.get(request);
    if (!conflicts) {
      const counts = new Map<string, number>();
      for (const term of request.podAntiAffinity?.required ?? []) {
        if (!podPredicate(term, this.labelsOf)(this.identity)) continue;
        counts.set(term.topologyKey, (counts.get(term.topologyKey) ?? 0) + 1);
      }
      this.#conflicts.set(request, (conflicts = counts));
    }
    return conflicts;
  }
}

/** The counts of a rule without the pods that the dry run has removed. */
class ReducedCount implements DomainCounts {
  removed = 0;

  constructor(
    readonly key: number,
    private readonly counts: readonly DomainCounts[],
  ) {}

  /** The pod count minus the removed pods. Valid only for the domain of the node under test. */
  of(domain: string): number {
    let total = -this.removed;
    for (const count of this.counts) total += count.of(domain);
    return total;
  }
}

class ReducedSkew extends ReducedCount implements Skew {
  constructor(
    private readonly skew: Skew,
    private readonly domains: Domains,
  ) {
    super(skew.key, [skew]);
  }

  get maxSkew(): number {
    return this.skew.maxSkew;
  }

  get self(): 0 | 1 {
    return this.skew.self;
  }

  min(): number {
    const domain = this.domains[this.key];
    return domain === undefined ? this.skew.min() : Math.min(this.skew.min(), this.of(domain));
  }
}

interface ReducedRules extends Omit<TopologyRules, 'spread' | 'affinity' | 'antiAffinity' | 'existing'> {
  readonly spread: readonly ReducedSkew[];
  readonly affinity: readonly ReducedCount[];
  readonly antiAffinity: readonly ReducedCount[];
  readonly existing: readonly ReducedCount[];
}

/** `domains` are those of the node under test. */
export class TopologyDryRun {
  readonly #rules: ReducedRules;

  constructor(
    rules: TopologyRules,
    private readonly selectors: PreemptorSelectors,
    private readonly domains: Domains,
  ) {
    const reduced = (count: DomainCounts) => new ReducedCount(count.key, [count]);
    this.#rules = {
      ...rules,
      isFirst: () => rules.isFirst(),
      spread: rules.spread.map((skew) => new ReducedSkew(skew, domains)),
      affinity: rules.affinity.map(reduced),
      antiAffinity: rules.antiAffinity.map(reduced),
      // These rules cannot be traced back to a pod's terms, so they are summed per topology key.
      existing: [...Map.groupBy(rules.existing, ({ key }) => key)].map(
        ([key, counts]) => new ReducedCount(key, counts),
      ),
    };
  }

  /** `by` is 1 to remove the pod and -1 to add it back. */
  change({ identity, request, isTerminating }: Occupant, by: 1 | -1): void {
    const { affinity, antiAffinity, existing, spread, keys } = this.#rules;
    if (affinity.length > 0 && this.selectors.affinity(identity)) for (const rule of affinity) rule.removed += by;
    for (const [i, rule] of antiAffinity.entries()) if (this.selectors.antiAffinity[i]?.(identity)) rule.removed += by;
    if (!isTerminating) {
      for (const [i, rule] of spread.entries()) if (this.selectors.spread[i]?.(identity)) rule.removed += by;
    }
    if (existing.length === 0 || !request.podAntiAffinity) return;
    const conflicts = this.selectors.conflicts(request);
    for (const rule of existing) rule.removed += by * (conflicts.get(keys[rule.key]!) ?? 0);
  }

  checkFit(): FilterFailure | undefined {
    return checkTopology(this.#rules, this.domains);
  }
}
