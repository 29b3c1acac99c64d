/** Learns a scenario, and runs its cases side by side. */
import { Progress } from '../../server/process/progress.js';
import { CaseDecider, type CaseResult } from './case-decider.js';
import { type Case, listCases } from './cases.js';
import { Baseline } from './judge/baseline.js';
import { describeWrites, judgeFaultlessRuns, requireReady, WITHOUT_FAULT } from './judge/faultless-runs.js';
import { learn } from './run/learn.js';
import type { TrialSettings } from './run/trial.js';

/** Two runs can agree by chance. */
const LEARNING_RUNS = 3;

export interface SweepSettings extends TrialSettings {
  readonly jobs: number;
  readonly budgetMs: number | undefined;
  /** Empty for all. */
  readonly caseIds: readonly string[];
}

export interface Sweep {
  readonly baseline: Baseline;
  readonly results: readonly CaseResult[];
}

/** After a failure, it starts no more, and waits for those that run, so that they are cleaned up. */
async function mapAtOnce<T, R>(items: readonly T[], jobs: number, work: (item: T) => Promise<R>): Promise<R[]> {
  const [results, queue] = [[] as R[], items.entries()];
  let failure: Error | undefined;
  const take = async (): Promise<void> => {
    for (const [i, item] of queue) if (!failure) results[i] = await work(item);
  };
  await Promise.all(Array.from({ length: jobs }, () => take().catch((error: Error) => (failure ??= error))));
  if (failure) throw failure;
  return results;
}

/** Throws if the operator does not complete the scenario without faults. An interrupted case is `not run`. */
export async function sweep(settings: SweepSettings): Promise<Sweep> {
  const { scenario, jobs, budgetMs = Number.POSITIVE_INFINITY, signal } = settings;
  const [progress, endMs] = [new Progress(), performance.now() + budgetMs];
  const learnAll = () => mapAtOnce(Array.from({ length: LEARNING_RUNS }), jobs, () => learn(settings));
  const baseline = new Baseline(
    await progress.step(`Learning from ${LEARNING_RUNS} runs without faults`, learnAll),
    scenario,
  );
  for (const line of [...describeWrites(baseline, scenario), ...listWarnings(baseline)]) progress.print(line);
  requireReady(baseline, scenario);
  const cases = selectCases(listCases(baseline, scenario), settings.caseIds);
  const decider = new CaseDecider(settings, baseline);
  let done = 0;
  const results = await mapAtOnce(cases, jobs, async (planned): Promise<CaseResult> => {
    const notRun = { id: planned.id, result: 'not run', story: [] } as const;
    if (signal.aborted || performance.now() > endMs) return notRun;
    const result = await decider
      .decide(planned)
      .catch(
        ({ message }: Error): CaseResult =>
          signal.aborted ? notRun : { ...notRun, result: 'aborted', cause: message },
      );
    progress.print(`[${++done}/${cases.length}] ${planned.id}: ${result.result}`);
    return settings.caseIds.length > 0 || result.result === 'failed' ? result : { ...result, story: [] };
  });
  return { baseline, results: [...selectFaultless(baseline, settings.caseIds), ...results] };
}

/** Its pass counts only if it was asked for, because it says nothing about faults. */
function selectFaultless(baseline: Baseline, ids: readonly string[]): CaseResult[] {
  const judged = judgeFaultlessRuns(baseline);
  const isWanted = ids.length > 0 ? ids.includes(WITHOUT_FAULT) : judged.result !== 'passed';
  return isWanted ? [judged] : [];
}

function listWarnings(baseline: Baseline): string[] {
  const refusals = new Set(baseline.runs.flatMap((run) => run.refusals));
  const panics = baseline.runs.flatMap(({ panic }) => panic ?? []).slice(0, 1);
  return [
    ...[...refusals].map((text) => `without any fault, the API server refuses a write: ${text}`),
    ...panics.map((line) => `without any fault, the operator panics and recovers, so that is no finding: ${line}`),
    ...baseline.findUnusedRules().map((i) => `ignore[${i}] matches nothing.`),
  ].map((text) => `Warning: ${text}`);
}

function selectCases(all: readonly Case[], ids: readonly string[]): readonly Case[] {
  const unknown = ids.find((id) => id !== WITHOUT_FAULT && !all.some((it) => it.id === id));
  if (unknown !== undefined)
    throw new Error(
      `the runs without faults have no case ${unknown}. They have:\n${all.map(({ id }) => id).join('\n')}`,
    );
  return ids.length === 0 ? all : all.filter(({ id }) => ids.includes(id));
}
