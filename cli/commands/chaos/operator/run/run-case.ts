/** Runs a scenario with one fault, and compares the end of each step with that of the runs without faults. */
import type { StoryLine } from '../../../../../simulator/extension/findings/story.js';
import type { Case } from '../cases.js';
import type { Baseline } from '../judge/baseline.js';
import { type Difference, findDifferences } from '../judge/differences.js';
import { isBelow } from '../judge/object-fields.js';
import { findingOf, type OperatorFinding, type OperatorFindingType } from '../judge/operator-finding.js';
import { Fault } from './inject-fault.js';
import { findFailedCheck, isBusy, quietMsOf } from './step-conditions.js';
import { StepError, Trial, type TrialSettings } from './trial.js';

/** How long the expected objects must stay as they are in a step without a fault: usually, and while a pod starts. */
const QUIET_MS = { usual: 500, busy: 3_000 };
/** Also an operator that keeps changing objects has to finish some time. */
const RECOVERIES_MAX = 3;
const EXITS_MAX = 3;
/** More writes than this, in multiples of those without a fault, are a loop if they go on. */
const ENDLESS = { factor: 10, extra: 50, gapMs: 2_000 };

export interface CaseRun {
  readonly hasStruck: boolean;
  /** With the step at whose end it was found. */
  readonly finding: (OperatorFinding & { readonly step: number }) | undefined;
  /** What went wrong before the fault. */
  readonly obstacle?: string;
  readonly story: readonly StoryLine[];
}

export function runCase(settings: TrialSettings, baseline: Baseline, planned: Case): Promise<CaseRun> {
  return Trial.run(settings, (trial) => new CaseRunner(trial, baseline, planned).run());
}

/** Returns what a correct run also comes to if it is left alone after the step, such as the work of a timer. */
export function findDrift(settings: TrialSettings, baseline: Baseline, step: number): Promise<readonly Difference[]> {
  const never = { id: '', step: -1, fault: 'lag', type: '' } as const;
  return Trial.run(settings, (trial) => new CaseRunner(trial, baseline, never).findDrift(step));
}

const plainFinding = (type: OperatorFindingType, subject: string, message: string): OperatorFinding => ({
  type,
  subject,
  message,
  differences: [],
});

class CaseRunner {
  readonly #fault: Fault;

  constructor(
    private readonly trial: Trial,
    private readonly baseline: Baseline,
    private readonly planned: Case,
  ) {
    this.#fault = new Fault(trial, planned, baseline.names);
  }

  async run(): Promise<CaseRun> {
    const { trial, planned } = this;
    const story = trial.story.lines;
    for (let step = 0; step < trial.settings.scenario.steps.length; step++) {
      const isFaulted = step === planned.step;
      let finding: OperatorFinding | undefined;
      if (isFaulted) step = await this.#fault.beginStep();
      else finding = await this.#beginStep(step);
      finding ??= await this.#settle(step, isFaulted);
      this.#fault.endStep();
      if (finding && this.#fault.hasStruck) return { hasStruck: true, finding: { ...finding, step }, story };
      if (finding) return { hasStruck: false, finding: undefined, obstacle: this.#learnFrom(finding), story };
      if (isFaulted && !this.#fault.hasStruck) break;
    }
    return { hasStruck: this.#fault.hasStruck, finding: undefined, story };
  }

  /** Runs up to the end of a step without any fault, and waits as long as a case with a finding does. */
  async findDrift(last: number): Promise<readonly Difference[]> {
    const { trial } = this;
    for (let step = 0; step <= last; step++) {
      await trial.beginStep(step);
      if (step < last) await this.#settle(step, false);
    }
    do await trial.wait();
    while (!this.#isOverdue(last));
    return this.#findDifferentObjects(last)?.differences ?? [];
  }

  async #beginStep(step: number): Promise<OperatorFinding | undefined> {
    try {
      await this.trial.beginStep(step);
      return undefined;
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      return plainFinding('failed-check', `step ${step}`, `The scenario's ${error.message}`);
    }
  }

  /** What differs before the fault varies by itself. But one run must not hide a spec or a whole object from all others. */
  #learnFrom({ message, differences }: OperatorFinding): string {
    if (differences.every(({ path }) => isBelow(path, '.status') || isBelow(path, '.metadata')))
      for (const { object, path } of differences) this.baseline.masks.addPart(object, path);
    return `before the fault, ${message.split('\n')[0]}`;
  }

  async #settle(step: number, isFaulted: boolean): Promise<OperatorFinding | undefined> {
    const { trial } = this;
    for (;;) {
      await trial.wait();
      const crash = this.#findCrash();
      if (crash) return crash;
      const isOverdue = this.#isOverdue(step);
      if (!isOverdue && quietMsOf(trial) < this.#quietMsNeeded(step, isFaulted)) continue;
      if (isOverdue && trial.operatorReadyMs === undefined)
        return plainFinding(
          'crash',
          '',
          `The operator does not connect again. Its last lines:\n${trial.operator.lastLines}`,
        );
      const finding = this.#findDifferentObjects(step) ?? this.#findLoop(step) ?? (await this.#findFailedCheck(step));
      if (!finding || isOverdue) return finding;
    }
  }

  /** A write that comes after a pause may be the one to strike, or the one that does harm. */
  #quietMsNeeded(step: number, isFaulted: boolean): number {
    const usualMs = isBusy(this.trial) ? QUIET_MS.busy : QUIET_MS.usual;
    const afterFaultMs = Math.max(
      this.trial.settings.scenario.quietMs,
      usualMs + this.baseline.longest(step, 'silenceMs'),
    );
    return isFaulted ? afterFaultMs : usualMs;
  }

  /** The operator has had the step's usual time and the recovery time, and the latter also since it last did something. */
  #isOverdue(step: number): boolean {
    const { disturbedMs, operatorReadyMs = 0, proxy, settings } = this.trial;
    const { recoveryMs } = settings.scenario;
    const waitedMs = performance.now() - Math.max(disturbedMs, operatorReadyMs, proxy.watches.dueMs);
    const extraMs = waitedMs - this.baseline.longest(step, 'durationMs');
    return extraMs > recoveryMs * RECOVERIES_MAX || (extraMs > recoveryMs && quietMsOf(this.trial) > recoveryMs / 2);
  }

  /** To exit after an error and be restarted is a way to retry. */
  #findCrash(): OperatorFinding | undefined {
    const { exits } = this.trial;
    const last = exits.at(-1);
    if (!last || (!last.isPanic && exits.length < EXITS_MAX)) return undefined;
    const what = last.isPanic ? 'panics' : `${last.text}, ${exits.length} times`;
    return plainFinding('crash', '', `The operator ${what}. Its last lines:\n${last.log}`);
  }

  #findDifferentObjects(step: number): OperatorFinding | undefined {
    const [{ baseline }, { mirror, recorder, settings }] = [this, this.trial];
    const actual = baseline.stateOf(mirror.objects, recorder.writes);
    const all = findDifferences(baseline.expectedAfter(step, recorder.writes), actual, baseline.masks);
    const differences = all.filter((difference) => !this.#stemsFromMissedStep(difference));
    const isAfterDeletion = settings.scenario.steps[step]!.action.kind === 'delete';
    return differences.length > 0 ? findingOf(differences, actual, isAfterDeletion) : undefined;
  }

  /** An operator need not create what only the missed state asks for, such as the claim of a further replica. */
  #stemsFromMissedStep({ object, path, expected, actual }: Difference): boolean {
    const { fault, step } = this.planned;
    if (fault !== 'miss' || !this.#fault.hasStruck || path !== '' || Number(actual) > Number(expected)) return false;
    const countAfter = (index: number): number => this.baseline.expectedAfter(index).get(object)?.length ?? 0;
    return countAfter(step) - countAfter(step - 1) >= Number(expected) - Number(actual);
  }

  #findLoop(step: number): OperatorFinding | undefined {
    const writes = this.trial.recorder.writes.filter((write) => write.step === step);
    const [last, usual] = [writes.at(-1), this.baseline.mostWrites(step)];
    if (!last || performance.now() - last.atMs > ENDLESS.gapMs) return undefined;
    // A time has a resolution of one second, so such a loop changes its object only that often.
    const rewritesTime = last.changesOnlyTimes && !this.baseline.hasHeartbeat;
    if (!rewritesTime && writes.length <= ENDLESS.factor * usual + ENDLESS.extra) return undefined;
    const message = `The operator has written ${writes.length} times instead of ${usual}, and still ${last.text}`;
    return plainFinding('endless-writes', this.baseline.names.idOf(last.object), message);
  }

  async #findFailedCheck(step: number): Promise<OperatorFinding | undefined> {
    const failure = await findFailedCheck(this.trial, this.trial.settings.scenario.steps[step]!);
    return failure === undefined ? undefined : plainFinding('failed-check', `step ${step}`, `The scenario ${failure}`);
  }
}
