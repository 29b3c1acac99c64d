/** Answers a question about a copy, and decides the verdict. */
import { findOptionalHooks, findRemarks } from './gaps/change-gaps.js';
import { Gaps } from './gaps/gaps.js';
import type { Remarks, Search, Step, Untried } from './model/cluster-copy.js';
import { ClusterState } from './model/cluster-state.js';
import { Doubts, type NamedDoubt, present } from './model/doubts.js';
import { type Outcome, type Report, type Verdict, verdictOfEffect } from './model/report.js';
import type { RehearsalRequest } from './rehearsal-thread.js';
import { trafficSecondsOf } from './run/neighbors.js';
import { Runner } from './runner.js';
import { Scopes } from './scope/scopes.js';
import { WeakestSearch } from './search/weakest.js';

interface Findings extends Pick<Report, 'title' | 'scenarios' | 'weaknesses' | 'doubts' | 'notSimulated'> {
  readonly verdicts: readonly Verdict[];
}

export class Rehearsal {
  readonly #initial: ClusterState;
  readonly #gaps: Gaps;
  readonly #doubts: Doubts;
  readonly #seeds: readonly number[];
  readonly #runner: Runner;
  readonly #remarks: Remarks;

  constructor(
    private readonly request: RehearsalRequest,
    private readonly onProgress: (text: string) => void,
  ) {
    const { copy, question, seed, accepted = [] } = request;
    this.#initial = new ClusterState(copy);
    this.#gaps = new Gaps(this.#initial, question);
    this.#doubts = new Doubts(accepted);
    this.#seeds = [seed, seed + 1, seed + 2];
    this.#runner = new Runner(new Scopes(this.#initial), this.#seeds, this.#gaps, this.#doubts);
    this.#remarks = findRemarks(question, this.#initial, this.#gaps.hooks);
  }

  /** The same request gives the same report. Throws if the simulation fails. */
  async answer(): Promise<Report> {
    const { copy, question, isStrict } = this.request;
    const [untried, { warnings }] = [this.#listUntried(), this.#remarks];
    const { verdicts, ...findings } = await (question.action === 'weakest'
      ? this.#search(question)
      : this.#try(question));
    const isUnknown = findings.doubts.length > 0 || verdicts.includes('unknown') || (!!isStrict && untried.length > 0);
    const traffic = ['lose', 'weakest'].includes(question.action) && { trafficSeconds: trafficSecondsOf(copy) };
    return {
      action: question.action,
      verdict: verdicts.includes('harm') ? 'harm' : isUnknown ? 'unknown' : 'safe',
      takenAt: copy.takenAt,
      seeds: this.#seeds,
      ...findings,
      ...traffic,
      namedDoubts: this.#nameDoubts(findings),
      allowedOutages: findings.scenarios
        .flatMap(({ outcomes }) => outcomes.filter((it) => this.#isAllowed(it)))
        .map(({ workload }) => workload),
      untried,
      warnings,
      notSimulated: [...this.#listAssumptions(), ...findings.notSimulated],
    };
  }

  async #try(step: Step): Promise<Findings> {
    const runner = this.#runner;
    const scope = runner.scopes.of(step);
    this.onProgress('Simulating the cluster as it is');
    await runner.control(scope);
    this.onProgress(`Simulating: ${step.title}`);
    const { scenario } = await runner.rehearse(step, scope);
    const problems = [...scenario.problems, ...this.#remarks.problems];
    return {
      title: step.title,
      scenarios: [{ ...scenario, problems }],
      doubts: this.#doubts.raise([...this.#remarks.doubts, ...runner.runDoubts]),
      verdicts: problems.length > 0 ? ['harm'] : scenario.outcomes.map((it) => this.#verdictOf(it)),
      notSimulated: [],
    };
  }

  #verdictOf(outcome: Outcome): Verdict {
    if (!this.#isAllowed(outcome)) return verdictOfEffect(outcome.effect);
    return outcome.doubts.length > 0 ? 'unknown' : 'safe';
  }

  #isAllowed({ workload, effect, downSeconds, ready }: Outcome): boolean {
    const returnsWhole = effect === 'down' && downSeconds !== undefined && ready.after >= ready.wanted;
    return returnsWhole && !!this.request.mayRestart?.includes(workload);
  }

  /** A search counts only outages, which do not depend on the control plane. It covers preemption itself. */
  async #search(search: Search): Promise<Findings> {
    const found = await new WeakestSearch(search, this.#runner, this.#gaps, this.#doubts).run(this.onProgress);
    const verdicts = found.weaknesses.map(
      ({ result }): Verdict => (result === 'survives' ? 'safe' : result === 'unknown' ? result : 'harm'),
    );
    return { ...found, verdicts, doubts: this.#doubts.raise(this.#remarks.doubts) };
  }

  #listUntried(): Untried[] {
    const hooks = findOptionalHooks(this.request.question, this.#initial, this.#gaps.hooks);
    const open = new Set(hooks.filter((it) => this.#doubts.raise([it]).length > 0).map(({ name }) => name));
    const ofHooks = [...open].map((object) => ({ object, fields: ['what this optional webhook does to the changes'] }));
    return [...this.#remarks.untried, ...ofHooks];
  }

  /** Leaves out the doubts that only the control run or the rehearsal of a fix has raised. */
  #nameDoubts({ doubts, scenarios, weaknesses = [] }: Omit<Findings, 'verdicts'>): NamedDoubt[] {
    const results = [...weaknesses, ...scenarios.flatMap(({ outcomes }) => outcomes)];
    const shown = new Set([...doubts, ...results.flatMap((result) => result.doubts)]);
    return this.#doubts.raised.filter(({ text, isAccepted }) => isAccepted || shown.has(text));
  }

  #listAssumptions(): string[] {
    const { hooks } = this.#gaps;
    const operators = new Set(present([...this.#initial.workloads.all.values()].map(({ operator }) => operator)));
    return present([
      'applications, probes, traffic and image pulls (new pods are assumed to start)',
      'pod and node autoscalers, CronJobs, and custom settings of the scheduler and controllers',
      'the deletion of Secrets, and labels that applications set',
      hooks.length > 0 && `admission webhooks and policies (${hooks.length})`,
      operators.size > 0 && `the operators of ${[...operators].join(', ')}`,
    ]);
  }
}
