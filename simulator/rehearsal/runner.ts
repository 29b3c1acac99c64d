/** Runs a step with three seeds, and compares the results with a control run that has no step. */
import type { Gaps } from './gaps/gaps.js';
import { judgeRun } from './judge/judge-run.js';
import { findLatentFailures } from './judge/latent-failures.js';
import type { Step } from './model/cluster-copy.js';
import type { ClusterState } from './model/cluster-state.js';
import { type Doubt, type Doubts, doubt } from './model/doubts.js';
import { type Outcome, type Scenario, worstFirst } from './model/report.js';
import { encodeCopy } from './run/encode-copy.js';
import { performStep } from './run/perform-step.js';
import { Run } from './run/run.js';
import { BALLAST_NAMESPACE } from './scope/ballast.js';
import type { Scope, Scopes } from './scope/scopes.js';

const DISAGREEMENT = 'the seeds disagree, and this is the worst result';

export const OTHER_VICTIMS = doubt('preemption', '', 'the scheduler may preempt different pods than in the simulation');
export const doubtOfDrift = (workload: string): Doubt =>
  doubt('unstable', workload, 'it changes in the copy even without the step');

export interface Rehearsed {
  readonly scenario: Scenario;
  /** How each seed left the part of the cluster that was simulated. */
  readonly states: readonly ClusterState[];
}

interface Result {
  readonly run: Run;
  readonly outcomes: readonly Outcome[];
}

export class Runner {
  /** Those of all runs, including the control run. */
  readonly runDoubts: Doubt[] = [];
  /** Any pod of lower priority is at risk: seeds do not vary the victims, and another victim can preempt in turn. */
  preemptorPriority = Number.NEGATIVE_INFINITY;
  #unstable = new Map<string, Outcome>();
  readonly #fills = new WeakMap<Scope, ReturnType<typeof encodeCopy>>();

  constructor(
    readonly scopes: Scopes,
    private readonly seeds: readonly number[],
    private readonly gaps: Gaps,
    private readonly doubts: Doubts,
  ) {}

  /** Call it first. Throws if the simulation fails. */
  async control(scope: Scope): Promise<void> {
    const { outcomes } = await this.#run(scope, this.seeds[0]!);
    this.#unstable = new Map(outcomes.map((it) => [it.workload, it]));
  }

  isUnstable(workload: string): boolean {
    return this.#unstable.has(workload);
  }

  async rehearse(step: Step, scope: Scope): Promise<Rehearsed> {
    const results: Result[] = [];
    for (const seed of this.seeds) results.push(await this.#run(scope, seed, step));
    const touched = this.scopes.touchedBy(step)?.map(({ id }) => id);
    const all = results.flatMap(({ outcomes }) => outcomes).sort(worstFirst);
    const byWorkload = Map.groupBy([...all, ...this.#unstable.values()], ({ workload }) => workload);
    const outcomes = [...byWorkload].flatMap(([id, found]) =>
      this.#unstable.has(id) ? this.#judgeUnstable(found, touched?.includes(id) ?? true) : this.#combine(found),
    );
    const problems = results.flatMap(({ run }) => [
      ...run.problems,
      ...('objects' in step ? findLatentFailures(run, step) : []),
    ]);
    const nodes = 'nodes' in step ? step.nodes : [];
    const scenario = {
      title: step.title,
      nodes,
      problems: [...new Set(problems)],
      outcomes: outcomes.sort(worstFirst),
    };
    return { scenario, states: results.map(({ run }) => run.state) };
  }

  async #run(scope: Scope, seed: number, step?: Step): Promise<Result> {
    const run = new Run(scope.initial, seed, step);
    if (!this.#fills.has(scope)) this.#fills.set(scope, encodeCopy(scope.initial.copy));
    await run.execute(this.#fills.get(scope)!, () => (step ? performStep(run, step) : run.settle()));
    const mayPreemptFrozen = run.preempted.size > 0 || run.unschedulablePriority > scope.frozenPriority;
    if (scope !== this.scopes.whole && mayPreemptFrozen) return this.#run(this.scopes.whole, seed, step);
    this.runDoubts.push(...run.doubts);
    if (run.preempted.size > 0) {
      this.runDoubts.push(OTHER_VICTIMS);
      this.preemptorPriority = Math.max(this.preemptorPriority, run.pendingPriority);
    }
    const outcomes = judgeRun(run, this.gaps, this.doubts);
    return { run, outcomes: outcomes.filter(({ workload }) => !workload.startsWith(`${BALLAST_NAMESPACE}/`)) };
  }

  /** `results` are those of one workload, worst first. A seed that did not affect it has none. */
  #combine(results: readonly Outcome[]): Outcome {
    const worst = results[0]!;
    const agree = this.seeds.every((_, i) => (results[i]?.effect ?? 'recovers') === worst.effect);
    const blocksDrain = results.some((result) => result.blocksDrain);
    return { ...worst, blocksDrain, doubts: agree ? worst.doubts : [...worst.doubts, DISAGREEMENT] };
  }

  /** A workload that is changing anyway is left out if the step neither touches it nor makes it fare worse. */
  #judgeUnstable(results: readonly Outcome[], isTouched: boolean): Outcome[] {
    const worst = results[0]!;
    const control = this.#unstable.get(worst.workload)!.ready;
    const faresWorse = results.some(({ ready }) => ready.lowest < control.lowest || ready.after < control.after);
    if (!isTouched && !faresWorse) return [];
    const doubts = this.doubts.raise([doubtOfDrift(worst.workload)]);
    // With that doubt accepted, the run's result counts.
    if (doubts.length === 0) return [worst];
    return [{ ...worst, effect: 'unknown', blocksDrain: false, downSeconds: undefined, doubts }];
  }
}
