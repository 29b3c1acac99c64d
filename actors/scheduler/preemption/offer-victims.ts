/**
 * Computes a bidder's preemption offers: the cheapest nodes for a number of equivalent pods if pods of lower priority
 * were evicted. Each offer assumes that the previous ones are accepted. The ledger is restored before returning.
 */
import type { CallForVictims, PodRequest, VictimOffer, VictimsBid } from '../../../schemas/messages/auction.js';
import type { NodeUse, FilterFailure } from '../filters/filter-failure.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { CompiledProfile } from '../profiles/compiled-profile.js';
import type { LocalRules } from '../topology/local-rules.js';
import { domainsOf } from '../topology/topology-rules.js';
import { barredNodeFilter } from '../volumes/barred-nodes.js';
import type { BudgetAllowance } from './budgets.js';
import { type VictimChoice, chooseVictims, type Occupant, type VictimSet, type DryRun } from './choose-victims.js';
import { type PreemptorSelectors, TopologyDryRun } from './topology-dry-run.js';
import { comparePrices, priceOf } from './price.js';

export const NOT_HELPFUL = 'Preemption is not helpful for scheduling';
export const NO_VICTIMS = 'No preemption victims found for incoming pod';

/** The part of a ledger node that the search uses. */
export interface DryRunNode {
  readonly facts: NodeFacts;
  readonly use: NodeUse & { change(request: PodRequest, sign: 1 | -1): void };
}

export interface VictimQuery extends Pick<CallForVictims, 'request' | 'priority' | 'count' | 'rules'> {
  readonly profile: Pick<CompiledProfile, 'checkEligibility' | 'checkCapacity'>;
  /** Present if topology rules apply: the rules, and the pods that they select. */
  readonly topology?: { readonly rules: LocalRules; readonly selectors: PreemptorSelectors } | undefined;
}

interface Candidate {
  readonly node: DryRunNode;
  readonly victimSet: VictimSet;
  readonly offer: VictimOffer;
}

class NodeDryRun implements DryRun {
  readonly #topology: TopologyDryRun | undefined;

  constructor(
    private readonly node: DryRunNode,
    private readonly query: VictimQuery,
  ) {
    const { topology } = query;
    if (!topology) return;
    this.#topology = new TopologyDryRun(
      topology.rules,
      topology.selectors,
      domainsOf(topology.rules, node.facts.labels),
    );
  }

  remove(occupant: Occupant): void {
    this.node.use.change(occupant.request, -1);
    this.#topology?.change(occupant, 1);
  }

  add(occupant: Occupant): void {
    this.node.use.change(occupant.request, 1);
    this.#topology?.change(occupant, -1);
  }

  checkFit(): FilterFailure | undefined {
    const { facts, use } = this.node;
    return this.query.profile.checkCapacity(facts, use, this.query.request) ?? this.#topology?.checkFit();
  }
}

export class VictimSearch {
  readonly #outcomes: Record<string, number> = {};
  readonly #checkBarred: ReturnType<typeof barredNodeFilter>;
  #nodes = 0;
  /** UIDs of the victims of earlier offers in this call. */
  readonly #chosenVictims = new Set<string>();

  constructor(
    private readonly query: VictimQuery,
    private readonly occupantsOf: (node: string) => Iterable<Occupant>,
    private readonly budgets: BudgetAllowance,
  ) {
    this.#checkBarred = barredNodeFilter(query.rules?.barred);
  }

  run(nodes: Iterable<DryRunNode>): Extract<VictimsBid, { kind: 'victims' }> {
    const candidates: Candidate[] = [];
    for (const node of nodes) {
      this.#nodes++;
      const candidate = this.#candidate(node);
      if (candidate) candidates.push(candidate);
    }
    candidates.sort(byPrice);
    const offers: VictimOffer[] = [];
    const undo: (() => void)[] = [];
    while (offers.length < this.query.count && candidates.length > 0) {
      const best = candidates.shift()!;
      offers.push(best.offer);
      undo.push(this.#applyOffer(best));
      const next = this.#candidate(best.node);
      if (next) insert(candidates, next);
    }
    for (const step of undo) step();
    return { kind: 'victims', offers, nodes: this.#nodes, outcomes: this.#outcomes };
  }

  #candidate(node: DryRunNode): Candidate | undefined {
    const choice = this.#choose(node);
    if (choice.kind !== 'victims') {
      const reasons =
        choice.kind === 'none' ? [NO_VICTIMS] : choice.failure.unresolvable ? [NOT_HELPFUL] : choice.failure.reasons;
      for (const reason of reasons) this.#outcomes[reason] = (this.#outcomes[reason] ?? 0) + 1;
      return undefined;
    }
    const { victimSet } = choice;
    const victims = victimSet.victims.map(({ key, uid, priority }) => ({ key, uid, priority }));
    return { node, victimSet, offer: { node: node.facts.name, price: priceOf(victimSet), victims } };
  }

  #choose(node: DryRunNode): VictimChoice {
    const { request, priority, profile } = this.query;
    const dryRun = new NodeDryRun(node, this.query);
    const failure =
      profile.checkEligibility(node.facts, request) ??
      this.#checkBarred(node.facts.name) ??
      unresolvableOnly(dryRun.checkFit());
    if (failure) return { kind: 'unfit', failure };
    return chooseVictims(this.#remaining(node), priority, dryRun, (pods) => this.budgets.violating(pods));
  }

  *#remaining({ facts }: DryRunNode): IterableIterator<Occupant> {
    for (const occupant of this.occupantsOf(facts.name)) if (!this.#chosenVictims.has(occupant.uid)) yield occupant;
  }

  /** Applies an offer as if it were accepted. Returns a function that restores the ledger. */
  #applyOffer({ node, victimSet }: Candidate): () => void {
    const { request, topology } = this.query;
    for (const victim of victimSet.victims) {
      node.use.change(victim.request, -1);
      this.#chosenVictims.add(victim.uid);
    }
    node.use.change(request, 1);
    this.budgets.spend(victimSet.victims);
    topology?.rules.add(domainsOf(topology.rules, node.facts.labels));
    return () => {
      node.use.change(request, -1);
      for (const victim of victimSet.victims) node.use.change(victim.request, 1);
    };
  }
}

const unresolvableOnly = (failure: FilterFailure | undefined): FilterFailure | undefined =>
  failure?.unresolvable ? failure : undefined;

const byPrice = (a: Candidate, b: Candidate): number => comparePrices(a.offer.price, b.offer.price);

/** Inserts after candidates of equal price, so that offers rotate among nodes. */
function insert(candidates: Candidate[], candidate: Candidate): void {
  let [low, high] = [0, candidates.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (byPrice(candidates[middle]!, candidate) <= 0) low = middle + 1;
    else high = middle;
  }
  candidates.splice(low, 0, candidate);
}
