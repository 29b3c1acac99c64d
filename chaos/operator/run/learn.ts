/** Runs a scenario without faults. */
import { durationText } from '../../../server/process/durations.js';
import type { LearnedStep, LearningRun } from '../judge/baseline.js';
import { CONNECT_MS_MAX, findFailedCheck, findUndeleted, isBusy, quietMsOf } from './step-conditions.js';
import { Trial, type TrialSettings } from './trial.js';

/** Besides the scenario's `quiet`. */
const STEP_MS_MAX = 120_000;
/** A pod may never become ready, and an operator may never report a generation that it refuses. */
const BUSY_QUIET_MS = 15_000;
/** Most operators write nothing when they start. */
const START_QUIET_MS = 1_000;
/** A write within this time after a change is a reaction to it. */
const REACTION_MS = 500;

/** Throws an Error that ends in the operator's last log lines if it does not complete the scenario. */
export function learn(settings: TrialSettings): Promise<LearningRun> {
  return Trial.run(settings, async (trial) => {
    const steps: LearnedStep[] = [];
    for (const index of settings.scenario.steps.keys()) steps.push(await learnStep(trial, index));
    const { writes, refusals } = trial.recorder;
    if (writes.length === 0)
      throw failure(
        trial,
        'the operator has written nothing. Check that it watches the namespace and kind of the steps',
      );
    return { steps, writes, refusals: [...refusals], story: trial.story.lines, panic: trial.operator.recoveredPanic };
  });
}

function failure({ operator }: Trial, cause: string, log = operator.lastLines): Error {
  return new Error(log ? `${cause}. Its last lines:\n${log}` : cause);
}

async function learnStep(trial: Trial, index: number): Promise<LearnedStep> {
  const { mirror, proxy, settings } = trial;
  const [watchedTypes, step] = [new Set<string>(), settings.scenario.steps[index]!];
  proxy.watches.onChange = (type) => watchedTypes.add(type);
  const hasCreated = await trial.beginStep(index);
  const beganMs = trial.disturbedMs;
  let [changedMs, silenceMs] = [beganMs, 0];
  for (;;) {
    await trial.wait();
    requireRunning(trial, index);
    silenceMs = Math.max(silenceMs, mirror.changedMs - changedMs);
    changedMs = Math.max(changedMs, mirror.changedMs);
    const obstacle = findActivity(trial, index) ?? findUndeleted(trial) ?? (await findFailedCheck(trial, step));
    if (!obstacle) {
      const idle = idleSince(trial, changedMs + REACTION_MS);
      return { objects: mirror.objects, durationMs: changedMs - beganMs, silenceMs, hasCreated, watchedTypes, idle };
    }
    const limitMs = STEP_MS_MAX + settings.scenario.quietMs;
    if (trial.runningMsSince(beganMs) > limitMs)
      throw failure(
        trial,
        `without any fault, step ${index} (${step.title}) has not ended after ${durationText(limitMs)}: ${obstacle}`,
      );
  }
}

function idleSince(trial: Trial, startMs: number): LearnedStep['idle'] {
  const writes = trial.recorder.writes.filter(({ atMs, changesOnlyTimes }) => changesOnlyTimes && atMs > startMs);
  return { durationMs: trial.runningMsSince(startMs), writes };
}

function requireRunning(trial: Trial, index: number): void {
  const [exit] = trial.exits;
  if (exit) throw failure(trial, `without any fault, the operator ${exit.text} in step ${index}`, exit.log);
  if (!trial.hasOperatorConnected && trial.runningMsSince(trial.disturbedMs) > CONNECT_MS_MAX)
    throw failure(trial, 'the operator has not connected within a minute. It must use the file that KUBECONFIG names');
}

function findActivity(trial: Trial, index: number): string | undefined {
  const { writes } = trial.recorder;
  const { quietMs } = trial.settings.scenario;
  const usualMs = index === 0 && writes.length === 0 ? START_QUIET_MS : quietMs;
  if (quietMsOf(trial) > Math.max(usualMs, isBusy(trial) ? BUSY_QUIET_MS : 0)) return undefined;
  return `objects keep changing${writes.length > 0 ? `, and the operator last ${writes.at(-1)!.text}` : ''}`;
}
