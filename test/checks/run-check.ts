/** Runs one check, and saves its log and its result. */
import { appendFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../server/process/progress.js';
import { providePrograms } from '../../tools/test-runner/test-programs.js';
import { root } from '../harness/source-rules.js';
import { findLacking } from './needs.js';
import { parseSkip } from './parts.js';
import type { Plan } from './plan.js';
import { fileOf, type Result, saveResult } from './results.js';
import { type ProcessOptions, runProcess } from './run-process.js';
import type { TreeState } from './working-tree.js';

export interface RunOptions extends Omit<ProcessOptions, 'env' | 'onLine'> {
  readonly directory: string;
  readonly tree: TreeState;
}

export async function findUnmetNeeds({ needs, input }: Plan): Promise<string[]> {
  const lacksInput = input !== undefined && !existsSync(path.join(root, input));
  return [...(await findLacking(needs)), ...(lacksInput ? [`the directory ${input}`] : [])];
}

export async function runCheck(plan: Plan, options: RunOptions): Promise<Result> {
  const { directory, tree } = options;
  mkdirSync(directory, { recursive: true });
  rmSync(fileOf(directory, plan, 'json'), { force: true }); // An earlier pass must not outlive a run that is killed.
  const started = new Date();
  const verdict = await judge(plan, options);
  const seconds = Math.round((Date.now() - started.getTime()) / 1_000);
  const result = { name: plan.name, form: plan.form, ...verdict, ...tree, startedAt: started.toISOString(), seconds };
  saveResult(directory, result);
  return result;
}

async function judge(plan: Plan, options: RunOptions): Promise<Pick<Result, 'outcome' | 'reasons'>> {
  const lacking = await findUnmetNeeds(plan);
  if (lacking.length > 0) return { outcome: 'not run', reasons: [`lacks ${lacking.join(', ')}`] };
  const { missing, binaries, environment } = await providePrograms(plan.programs ?? [], new Progress());
  if (missing.length > 0) return { outcome: 'not run', reasons: missing };
  const directories = binaries.flatMap((binary) => (path.isAbsolute(binary) ? path.dirname(binary) : []));
  const env = { ...plan.env, ...environment, PATH: [plan.env['PATH'], ...directories].join(path.delimiter) };
  const log = fileOf(options.directory, plan, 'log');
  writeFileSync(log, '');
  const deadline = AbortSignal.timeout(Math.ceil(plan.deadlineMinutes * 60_000));
  const skips = new Map<string, number>();
  const failure = await runProcess(plan.command, {
    env,
    signal: AbortSignal.any([options.signal, deadline]),
    graceMs: options.graceMs,
    onOutput(stream, bytes) {
      appendFileSync(log, bytes);
      options.onOutput(stream, bytes);
    },
    onLine(line) {
      const reason = parseSkip(line);
      if (reason !== undefined) skips.set(reason, (skips.get(reason) ?? 0) + 1);
    },
  });
  if (options.signal.aborted) return { outcome: 'not run', reasons: ['interrupted'] };
  if (deadline.aborted) return { outcome: 'failed', reasons: [`exceeded its deadline of ${plan.deadlineMinutes} min`] };
  if (failure) return { outcome: 'failed', reasons: [failure] };
  const reasons = [...skips].map(([reason, count]) => `${count} skipped (${reason})`);
  return { outcome: reasons.length > 0 ? 'incomplete' : 'passed', reasons };
}
