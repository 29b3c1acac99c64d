/** Runs a scenario with one fault, and compares the end of each step with that of the runs without faults. */
import type { StoryLine } from '../../../simulator/extension/findings/story.js';
import type { Case } from '../cases.js';
import type { Baseline } from '../judge/baseline.js';
import type { Difference } from '../judge/differences.js';
import { isBelow } from '../judge/object-fields.js';
import { type OperatorFinding, plainFinding } from '../judge/operator-finding.js';
import { Fault } from './inject-fault.js';
import { StepJudge } from './step-judge.js';
import { StepError, Trial, type TrialSettings } from './trial.js';

export interface CaseRun {
  readonly hasStruck: boolean;
  /** With the step at whose end it was found. */
  readonly finding: (OperatorFinding & { readonly step: number }) | undefined;
  /** What went wrong before the fault, or an object that the operator has created in excess or not at all. */
  readonly remark?: string | undefined;
  readonly story: readonly StoryLine[];
}

export function runCase(settings: TrialSettings, baseline: Baseline, planned: Case): Promise<CaseRun> {
  return Trial.run(settings, async (trial) => {
    const [fault, judge, story] = [
      new Fault(trial, planned, baseline.names),
      new StepJudge(trial, baseline),
      trial.story.lines,
    ];
    let spared: string | undefined;
    for (let step = 0; step < settings.scenario.steps.length; step++) {
      const isFaulted = step === planned.step;
      if (isFaulted) step = await fault.beginStep();
      if (isFaulted && step > planned.step) judge.missedStep = planned.step;
      const refusal = isFaulted ? undefined : await beginStep(trial, step);
      const finding = refusal ?? (await judge.settle(step, isFaulted));
      fault.endStep();
      spared ??= judge.sparedObject && `it does not create ${judge.sparedObject}, which the missed step brings`;
      if (finding && fault.hasStruck) return { hasStruck: true, finding: { ...finding, step }, story };
      if (finding) return { hasStruck: false, finding: undefined, remark: learnFrom(finding, baseline), story };
      if (isFaulted && !fault.hasStruck) break;
    }
    const remark = fault.hasStruck ? (spared ?? baseline.findExtraCreation(trial.recorder.writes)) : undefined;
    return { hasStruck: fault.hasStruck, finding: undefined, remark, story };
  });
}

/** Returns what also a run without a fault comes to if it is left alone after the step, such as the work of a timer. */
export function findDrift(settings: TrialSettings, baseline: Baseline, last: number): Promise<readonly Difference[]> {
  return Trial.run(settings, async (trial) => {
    const judge = new StepJudge(trial, baseline);
    for (let step = 0; step < last; step++) {
      await trial.beginStep(step);
      await judge.settle(step, false);
    }
    await trial.beginStep(last);
    return judge.linger(last);
  });
}

async function beginStep(trial: Trial, step: number): Promise<OperatorFinding | undefined> {
  try {
    await trial.beginStep(step);
    return undefined;
  } catch (error) {
    if (!(error instanceof StepError)) throw error;
    return plainFinding('failed-check', `step ${step}`, `The scenario's ${error.message}`);
  }
}

/** What differs before the fault varies by itself. But one run must not hide a spec or a whole object from all others. */
function learnFrom({ message, differences }: OperatorFinding, { masks }: Baseline): string {
  if (differences.every(({ path }) => isBelow(path, '.status') || isBelow(path, '.metadata')))
    for (const { object, path } of differences) masks.addPart(object, path);
  return `before the fault, ${message.split('\n')[0]}`;
}
