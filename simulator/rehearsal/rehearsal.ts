/** Answers a question about a copy: a control run first, then each step with three seeds. */
import { Gaps } from './gaps.js';
import { judgeRun } from './judge-run.js';
import type { ClusterCopy, Question, Search, Step } from './model/cluster-copy.js';
import { ClusterState } from './model/cluster-state.js';
import { EFFECTS, type Outcome, type Report, type Scenario, type Verdict, verdictOfEffect } from './model/report.js';
import { isPerNode, type Workload } from './model/workloads.js';
import { performStep } from './run/perform-step.js';
import { Run } from './run/run.js';
import { encodeCopy } from './run/encode-copy.js';
import { findWeakness, firstOutages, searchedWorkloads, selectFailures } from './weakest.js';
import { trafficSecondsOf } from './run/neighbors.js';

const UNSTABLE = 'it changes in the copy even without the step';
const DISAGREEMENT = 'the seeds disagree, and this is the worst result';
const OTHER_VICTIMS = 'the scheduler may preempt different pods than in the simulation';
const PRIORITY_MIN = -(2 ** 31);

const priorityOf = ({ pods }: Workload): number =>
  Math.max(PRIORITY_MIN, ...[...pods.values()].map(({ spec }) => spec.priority ?? 0));
const hasPodBelow = ({ pods }: Workload, priority: number): boolean =>
  [...pods.values()].some(({ spec }) => (spec.priority ?? 0) < priority);
const worstFirst = (a: Outcome, b: Outcome): number =>
  EFFECTS.indexOf(a.effect) - EFFECTS.indexOf(b.effect) || a.ready.after - b.ready.after;

export class Rehearsal {
  readonly #initial: ClusterState;
  readonly #fill: ReturnType<typeof encodeCopy>;
  readonly #gaps: Gaps;
  readonly #seeds: readonly number[];
  /** Those of all runs, including the control run. */
  readonly #runDoubts = new Set<string>();
  /** Any pod of lower priority is at risk: seeds do not vary the victims, and another victim can preempt in turn. */
  #preemptorPriority = PRIORITY_MIN;
  #unstable = new Map<string, Outcome>();

  constructor(
    copy: ClusterCopy,
    private readonly question: Question,
    seed: number,
    private readonly onProgress: (text: string) => void,
  ) {
    this.#initial = new ClusterState(copy);
    this.#fill = encodeCopy(copy);
    this.#gaps = new Gaps(this.#initial, question);
    this.#seeds = [seed, seed + 1, seed + 2];
  }

  /** The same copy, question and seed give the same report. Throws if the simulation fails. */
  async answer(): Promise<Report> {
    const [{ question }, { notSimulated }] = [this, this.#gaps];
    const steps = question.action === 'weakest' ? selectFailures(this.#initial, question) : [question];
    this.onProgress('Simulating the cluster as it is');
    this.#unstable = new Map((await this.#run(this.#seeds[0]!)).outcomes.map((it) => [it.workload, it]));
    const scenarios: Scenario[] = [];
    for (const step of steps) {
      this.onProgress(`Simulating ${scenarios.length + 1} of ${steps.length}: ${step.title}`);
      scenarios.push(await this.#rehearse(step));
    }
    const { verdicts, ...findings } =
      question.action === 'weakest' ? this.#judgeSearch(question, scenarios) : judgeStep(scenarios[0]!);
    // A search counts only outages, which do not depend on the control plane. #judgeSearch covers preemption.
    const doubts = [...this.#gaps.doubts, ...(question.action === 'weakest' ? [] : this.#runDoubts)];
    const isUnknown = doubts.length > 0 || verdicts.includes('unknown');
    const verdict = verdicts.includes('harm') ? 'harm' : isUnknown ? 'unknown' : 'safe';
    const { copy } = this.#initial;
    const traffic = ['lose', 'weakest'].includes(question.action) && { trafficSeconds: trafficSecondsOf(copy) };
    return {
      action: question.action,
      verdict,
      takenAt: copy.takenAt,
      seeds: this.#seeds,
      ...findings,
      ...traffic,
      doubts,
      notSimulated,
    };
  }

  async #run(seed: number, step?: Step): Promise<Omit<Scenario, 'title'>> {
    const [run, nodes] = [new Run(this.#initial, seed), step && 'nodes' in step ? step.nodes : []];
    await run.execute(this.#fill, () => (step ? performStep(run, step) : run.settle()));
    for (const doubt of run.doubts) this.#runDoubts.add(doubt);
    if (run.preempted.size > 0) {
      this.#runDoubts.add(OTHER_VICTIMS);
      this.#preemptorPriority = Math.max(this.#preemptorPriority, run.pendingPriority);
    }
    return { nodes, problems: run.problems, outcomes: judgeRun(run, nodes, this.#gaps) };
  }

  async #rehearse(step: Step): Promise<Scenario> {
    const runs = [];
    for (const seed of this.#seeds) runs.push(await this.#run(seed, step));
    const all = runs.flatMap((run) => run.outcomes).sort(worstFirst);
    const byWorkload = Map.groupBy([...all, ...this.#unstable.values()], ({ workload }) => workload);
    const outcomes = [...byWorkload.values()].map((results) => this.#combine(results)).sort(worstFirst);
    const problems = [...new Set(runs.flatMap((run) => run.problems))];
    return { title: step.title, nodes: runs[0]!.nodes, problems, outcomes };
  }

  /** `results` are those of one workload, worst first. A seed that did not affect it has none. */
  #combine(results: readonly Outcome[]): Outcome {
    const worst = results[0]!;
    if (this.#unstable.has(worst.workload))
      return { ...worst, effect: 'unknown', blocksDrain: false, downSeconds: undefined, doubts: [UNSTABLE] };
    const agree = this.#seeds.every((_, i) => (results[i]?.effect ?? 'recovers') === worst.effect);
    const blocksDrain = results.some((result) => result.blocksDrain);
    return { ...worst, blocksDrain, doubts: agree ? worst.doubts : [...worst.doubts, DISAGREEMENT] };
  }

  #judgeSearch(search: Search, all: readonly Scenario[]) {
    const [state, gaps] = [this.#initial, this.#gaps];
    const outages = firstOutages(all);
    // A run may not replace the pods of these, so it cannot show whom they would preempt.
    const [rival] = [...state.workloads.all.values()]
      .filter((it) => !isPerNode(it) && gaps.findBlindSpots(it, state).length > 0)
      .sort((a, b) => priorityOf(b) - priorityOf(a));
    const rivalPriority = rival ? priorityOf(rival) : PRIORITY_MIN;
    const weaknesses = searchedWorkloads(state, search).map((workload) => {
      const doubts = new Set([...gaps.findBlindSpots(workload, state), ...gaps.findDoubts(workload, state)]);
      if (rival !== workload && hasPodBelow(workload, rivalPriority))
        doubts.add(`${rival!.id} is not simulated, and may preempt it`);
      if (hasPodBelow(workload, this.#preemptorPriority)) doubts.add(OTHER_VICTIMS);
      return findWeakness(
        state,
        workload,
        outages.get(workload.id),
        this.#unstable.has(workload.id) ? [UNSTABLE] : [...doubts],
      );
    });
    const ids = new Set(weaknesses.map(({ workload }) => workload));
    const scenarios = all.map((it) => ({ ...it, outcomes: it.outcomes.filter(({ workload }) => ids.has(workload)) }));
    const verdicts = weaknesses.map(
      ({ result }): Verdict => (result === 'survives' ? 'safe' : result === 'unknown' ? result : 'harm'),
    );
    const title = `Losing ${search.failures === 1 ? 'one node' : 'up to two nodes'} or one of several zones`;
    return { title, weaknesses, scenarios, verdicts };
  }
}

function judgeStep(scenario: Scenario) {
  const { title, problems, outcomes } = scenario;
  const verdicts: Verdict[] = problems.length > 0 ? ['harm'] : outcomes.map(({ effect }) => verdictOfEffect(effect));
  return { title, scenarios: [scenario], verdicts };
}
