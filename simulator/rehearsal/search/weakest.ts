/** Finds the smallest failure that takes each workload down, and rehearses the fixes. */
import type { Gaps } from '../gaps/gaps.js';
import { countServing, findBudgets } from '../model/budgets.js';
import type { Search } from '../model/cluster-copy.js';
import { type Doubt, type Doubts, doubt } from '../model/doubts.js';
import { isOutage, type Outcome, type Scenario, type Weakness } from '../model/report.js';
import { countWanted, isPerNode, type Workload } from '../model/workloads.js';
import { doubtOfDrift, OTHER_VICTIMS, type Runner } from '../runner.js';
import { advise, type Proposal } from './advice.js';
import { type Searched, selectFailures } from './failures.js';
import { rehearseFixes } from './rehearse-fixes.js';

const PRIORITY_MIN = -(2 ** 31);

const priorityOf = ({ pods }: Workload): number =>
  Math.max(PRIORITY_MIN, ...[...pods.values()].map(({ spec }) => spec.priority ?? 0));
const hasPodBelow = ({ pods }: Workload, priority: number): boolean =>
  [...pods.values()].some(({ spec }) => (spec.priority ?? 0) < priority);

export interface SearchResult {
  readonly title: string;
  readonly weaknesses: readonly Weakness[];
  readonly scenarios: readonly Scenario[];
  readonly notSimulated: readonly string[];
}

type Outage = Outcome & { readonly title: string };

export class WeakestSearch {
  readonly #searched: Searched;

  /** Throws if there is nothing to search. */
  constructor(
    private readonly search: Search,
    private readonly runner: Runner,
    private readonly gaps: Gaps,
    private readonly doubts: Doubts,
  ) {
    const [state, { namespace }] = [runner.scopes.whole.initial, search];
    // Jobs are left out, because they are meant to end.
    const workloads = [...state.workloads.all.values()].filter(
      (it) => it.kind !== 'Job' && countWanted(it, state) > 0 && (!namespace || it.id.startsWith(`${namespace}/`)),
    );
    if (workloads.length === 0) throw new Error(`${namespace || 'the cluster'} has no workload that runs pods`);
    this.#searched = { state, workloads: new Set(workloads), budgets: findBudgets(state) };
  }

  async run(onProgress: (text: string) => void): Promise<SearchResult> {
    const { search, runner } = this;
    const { failures, omitted } = selectFailures(this.#searched, search, runner.scopes);
    const ids = new Set([...this.#searched.workloads].map(({ id }) => id));
    onProgress('Simulating the cluster as it is');
    await runner.control(runner.scopes.whole);
    const scenarios: Scenario[] = [];
    for (const { step, moved } of failures) {
      onProgress(`Simulating ${scenarios.length + 1} of ${failures.length}: ${step.title}`);
      const { scenario } = await runner.rehearse(step, runner.scopes.of(step, moved));
      scenarios.push({ ...scenario, outcomes: scenario.outcomes.filter(({ workload }) => ids.has(workload)) });
    }
    const outages = firstOutages(scenarios);
    const found = this.#judge(outages);
    const fixes = await this.#findFixes(found, outages, onProgress);
    return {
      title: `Losing ${search.failures === 1 ? 'one node' : 'up to two nodes'} or one of several zones`,
      weaknesses: found.map((it) => ({ ...it, ...fixes.get(it.workload) })),
      scenarios,
      notSimulated: omitted > 0 ? [`${omitted} failures that take no workload down, but may leave one short`] : [],
    };
  }

  #judge(outages: ReadonlyMap<string, Outage>): Weakness[] {
    const { state, workloads, budgets } = this.#searched;
    // A run may not replace the pods of these, so it cannot show whom they would preempt.
    const [rival] = [...state.workloads.all.values()]
      .filter((it) => !isPerNode(it) && this.gaps.findBlindSpots(it, state).length > 0)
      .sort((a, b) => priorityOf(b) - priorityOf(a));
    return [...workloads].map((workload): Weakness => {
      const doubts = this.doubts.raise(this.#findDoubtsOfSurvival(workload, rival));
      const [base, outage] = [{ workload: workload.id, doubts }, outages.get(workload.id)];
      const isShort = workload.serving.size < countWanted(workload, state);
      const isBreached = isShort && budgets.get(workload.id)?.some((it) => countServing(it) < it.needed);
      if (workload.serving.size === 0 || isBreached)
        return { ...base, result: doubts.length > 0 ? 'unknown' : 'alreadyDown' };
      if (outage) return { ...base, doubts: outage.doubts, result: 'down', failure: outage.title };
      return { ...base, result: doubts.length > 0 ? 'unknown' : 'survives' };
    });
  }

  /** A workload survives with the pods that it has, so no doubt about new pods applies. */
  #findDoubtsOfSurvival(workload: Workload, rival: Workload | undefined): Doubt[] {
    if (this.runner.isUnstable(workload.id)) return [doubtOfDrift(workload.id)];
    const doubts: Doubt[] = [];
    if (rival && rival !== workload && hasPodBelow(workload, priorityOf(rival)))
      doubts.push(doubt('preemption', '', `${rival.id} is not simulated, and may preempt it`));
    if (hasPodBelow(workload, this.runner.preemptorPriority)) doubts.push(OTHER_VICTIMS);
    return doubts;
  }

  async #findFixes(
    found: readonly Weakness[],
    outages: ReadonlyMap<string, Outage>,
    onProgress: (text: string) => void,
  ): Promise<Map<string, Partial<Weakness>>> {
    const { state, budgets } = this.#searched;
    const fixes = new Map<string, Partial<Weakness>>();
    const proposals = new Map<string, Proposal>();
    for (const { workload: id } of found.filter(({ result }) => result === 'down')) {
      const weak = { workload: state.workloads.all.get(id)!, outage: outages.get(id)!, budgets: budgets.get(id) ?? [] };
      const advice = advise(state, this.search, weak);
      if (typeof advice === 'string') fixes.set(id, { fix: advice });
      else proposals.set(id, advice);
    }
    if (proposals.size === 0) return fixes;
    onProgress('Rehearsing the fixes');
    return new Map([...fixes, ...(await rehearseFixes(proposals, this.search, this.runner))]);
  }
}

/** By workload. */
function firstOutages(scenarios: readonly Scenario[]): Map<string, Outage> {
  const all = scenarios.flatMap(({ title, outcomes }) => outcomes.filter(isOutage).map((it) => ({ ...it, title })));
  return new Map(all.reverse().map((it) => [it.workload, it]));
}
