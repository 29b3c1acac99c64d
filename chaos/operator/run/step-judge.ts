/** Waits for a step to end as it does without faults, and says what is wrong if it does not. */
import type { Baseline } from '../judge/baseline.js';
import { type Difference, findDifferences, type State } from '../judge/differences.js';
import { isSparedCondition, isSparedObject } from '../judge/missed-step.js';
import { findingOf, type OperatorFinding, plainFinding } from '../judge/operator-finding.js';
import { findBreaches } from '../judge/relations.js';
import { CONNECT_MS_MAX, findFailedCheck, isBusy, quietMsOf } from './step-conditions.js';
import type { Trial } from './trial.js';

/** How long the expected objects must stay as they are in a step without a fault: usually, and while a pod starts. */
const QUIET_MS = { usual: 500, busy: 3_000 };
const NEXT_SECOND_MS = 1_100;
/** Also an operator that keeps changing objects has to finish some time. */
const RECOVERIES_MAX = 3;
const EXITS_MAX = 3;
/** More writes than this, in multiples of those without a fault, are a loop if they go on. */
const ENDLESS = { factor: 10, extra: 50, gapMs: 2_000 };

export class StepJudge {
  /** The step that the operator has not seen, if any. */
  missedStep: number | undefined;
  /** An object that the missed step brings, and whose absence has been excused. */
  sparedObject: string | undefined;
  /** The objects after each step that has ended as expected. */
  readonly #states = new Map<number, State>();

  constructor(
    private readonly trial: Trial,
    private readonly baseline: Baseline,
  ) {}

  /** Resolves with undefined as soon as the step has ended as expected. */
  async settle(step: number, isFaulted: boolean): Promise<OperatorFinding | undefined> {
    const { trial } = this;
    for (;;) {
      await trial.wait();
      const crash = this.#findCrash();
      if (crash) return crash;
      const isOverdue = this.#isOverdue(step);
      if (!isOverdue && quietMsOf(trial) < this.#quietMsNeeded(step, isFaulted)) continue;
      if (!isOverdue && this.#isTooSoonForChange(step)) continue;
      if (isOverdue && trial.operatorReadyMs === undefined)
        return plainFinding(
          'crash',
          '',
          `The operator does not connect again. Its last lines:\n${trial.operator.lastLines}`,
        );
      const finding = await this.#findProblem(step);
      if (!finding) this.#states.set(step, this.#state);
      if (!finding || isOverdue) return finding;
    }
  }

  /** Waits as long as `settle` does for a finding, and returns what differs then. */
  async linger(step: number): Promise<readonly Difference[]> {
    do await this.trial.wait();
    while (!this.#isOverdue(step));
    return this.#findDifferentObjects(step)?.differences ?? [];
  }

  /** A flood explains other differences. A rewritten time does not, and may be a slow heartbeat. */
  async #findProblem(step: number): Promise<OperatorFinding | undefined> {
    return (
      this.#findLoop(step, false) ??
      this.#findDifferentObjects(step) ??
      this.#findLoop(step, true) ??
      (await this.#findFailedCheck(step))
    );
  }

  /** Times have a resolution of a second, so the next step could otherwise write the same one. */
  #isTooSoonForChange(step: number): boolean {
    if (!this.baseline.relations[step + 1]?.some(({ kind }) => kind === 'changes')) return false;
    const last = this.trial.recorder.writes.findLast(({ subresource }) => subresource !== 'status');
    return !!last && performance.now() - last.atMs < NEXT_SECOND_MS;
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

  /** The operator has had the step's usual time and the recovery time, and has done nothing for half of the latter. */
  #isOverdue(step: number): boolean {
    const { disturbedMs, operatorReadyMs, proxy, settings } = this.trial;
    const recoveryMs = Math.max(settings.scenario.recoveryMs, settings.scenario.quietMs);
    const waitedMs = this.trial.runningMsSince(Math.max(disturbedMs, operatorReadyMs ?? 0, proxy.watches.dueMs));
    if (operatorReadyMs === undefined) return waitedMs > CONNECT_MS_MAX + recoveryMs;
    const extraMs = waitedMs - this.baseline.longest(step, 'durationMs');
    return extraMs > recoveryMs * RECOVERIES_MAX || (extraMs > recoveryMs && quietMsOf(this.trial) > recoveryMs / 2);
  }

  /** To exit after an error and be restarted is a way to retry. */
  #findCrash(): OperatorFinding | undefined {
    const { exits, operator } = this.trial;
    if (operator.recoveredPanic && !this.baseline.runs.some(({ panic }) => panic))
      return plainFinding('crash', '', `The operator logs a panic:\n${operator.recoveredPanic}`);
    const last = exits.at(-1);
    if (!last || (!last.isPanic && exits.length < EXITS_MAX)) return undefined;
    const what = last.isPanic ? 'panics' : `${last.text}, ${exits.length} times`;
    return plainFinding('crash', '', `The operator ${what}. Its last lines:\n${last.log}`);
  }

  get #state(): State {
    return this.baseline.stateOf(this.trial.mirror.objects, this.trial.recorder.writes);
  }

  #findDifferentObjects(step: number): OperatorFinding | undefined {
    const [{ baseline }, { recorder, settings }, actual] = [this, this.trial, this.#state];
    const expected = baseline.expectedAfter(step, recorder.writes);
    const differences = [
      ...this.#findUnexplained(expected, actual),
      ...findBreaches(baseline.relations[step]!, this.#states.get(step - 1), actual, baseline.masks),
    ];
    const isAfterDeletion = settings.scenario.steps[step]!.action.kind === 'delete';
    return differences.length > 0 ? findingOf(differences, actual, isAfterDeletion) : undefined;
  }

  #findUnexplained(expected: State, actual: State): Difference[] {
    const { baseline, missedStep } = this;
    const all = findDifferences(expected, actual, baseline.masks);
    if (missedStep === undefined) return all;
    const [before, after, next] = [-1, 0, 1].map((offset) => baseline.expectedAfter(missedStep + offset));
    const missed = { before: before!, after: after!, next: next! };
    this.sparedObject = all.find((difference) => isSparedObject(difference, missed))?.object;
    return all.filter((it) => !isSparedObject(it, missed) && !isSparedCondition(it, missed, expected, actual));
  }

  #findLoop(step: number, countsTimes: boolean): OperatorFinding | undefined {
    const writes = this.trial.recorder.writes.filter((write) => write.step === step);
    const [last, usual] = [writes.at(-1), this.baseline.mostWrites(step)];
    if (!last || this.trial.runningMsSince(last.atMs) > ENDLESS.gapMs) return undefined;
    // A time has a resolution of one second, so such a loop changes its object only that often.
    const rewritesTime = countsTimes && last.changesOnlyTimes && !this.baseline.hasHeartbeat;
    if (!rewritesTime && writes.length <= ENDLESS.factor * usual + ENDLESS.extra) return undefined;
    const message = `The operator has written ${writes.length} times instead of ${usual}, and still ${last.text}`;
    return plainFinding('endless-writes', this.baseline.names.idOf(last.object), message);
  }

  async #findFailedCheck(step: number): Promise<OperatorFinding | undefined> {
    const failure = await findFailedCheck(this.trial, this.trial.settings.scenario.steps[step]!);
    return failure === undefined ? undefined : plainFinding('failed-check', `step ${step}`, `The scenario ${failure}`);
  }
}
