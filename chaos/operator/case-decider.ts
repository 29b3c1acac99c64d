/** Runs a case as often as its result needs. A finding must recur, and must not also appear without the fault. */
import type { StoryLine } from '../../simulator/extension/findings/story.js';
import type { Case } from './cases.js';
import type { Baseline } from './judge/baseline.js';
import { recurs } from './judge/operator-finding.js';
import { type CaseRun, findDrift, runCase } from './run/run-case.js';
import type { TrialSettings } from './run/trial.js';

export const RESULTS = ['passed', 'failed', 'not confirmed', 'not reached', 'aborted', 'not run'] as const;

/** A race in a library can crash an operator in any run, and one run without the fault would rarely show it. */
const CRASH_REPEATS = 3;

export interface CaseResult {
  readonly id: string;
  readonly result: (typeof RESULTS)[number];
  /** Also if it was not confirmed. */
  readonly finding?: CaseRun['finding'];
  /** Why it was aborted or not reached, if that is known. If it has passed, an excess or absent object. */
  readonly cause?: string | undefined;
  readonly story: readonly StoryLine[];
}

export class CaseDecider {
  /** By step: the run without a fault that the first difference after it has started. */
  readonly #controls = new Map<number, Promise<void>>();

  constructor(
    private readonly settings: TrialSettings,
    private readonly baseline: Baseline,
  ) {}

  async decide(planned: Case): Promise<CaseResult> {
    const { id } = planned;
    let run = await this.#runUntilStruck(planned);
    if (run.finding && (await this.#comesByItself(run.finding))) run = await this.#runUntilStruck(planned);
    const { hasStruck, finding, remark: cause, story } = run;
    if (!finding) return { id, result: hasStruck ? 'passed' : 'not reached', cause, story };
    return { id, result: (await this.#recurs(planned, finding)) ? 'failed' : 'not confirmed', finding, story };
  }

  async #recurs(planned: Case, finding: NonNullable<CaseRun['finding']>): Promise<boolean> {
    for (let left = finding.type === 'crash' ? CRASH_REPEATS : 1; left > 0; left--) {
      const again = (await this.#runUntilStruck(planned)).finding;
      if (!again || !recurs(finding, again)) return false;
    }
    return true;
  }

  /** The number of an operator's writes varies. */
  async #runUntilStruck(planned: Case): Promise<CaseRun> {
    const first = await runCase(this.settings, this.baseline, planned);
    return first.hasStruck ? first : runCase(this.settings, this.baseline, planned);
  }

  /** Whether some of the differences are masked by now. */
  async #comesByItself({ step, differences }: NonNullable<CaseRun['finding']>): Promise<boolean> {
    if (differences.length === 0) return false;
    if (!this.#controls.has(step)) this.#controls.set(step, this.#maskDrift(step));
    await this.#controls.get(step);
    return differences.some(({ object, path }) => this.baseline.masks.hidesPart(object, path));
  }

  async #maskDrift(step: number): Promise<void> {
    for (const { object, path } of await findDrift(this.settings, this.baseline, step))
      this.baseline.masks.addPart(object, path);
  }
}
