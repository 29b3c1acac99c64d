/** Runs one check, and saves its log and its result. */
import { appendFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type DirectoryLock, lockDirectory } from '../../../runtime/snapshots/directory-lock.js';
import { Progress } from '../../../server/process/progress.js';
import { providePrograms } from '../../../tools/test-runner/test-programs.js';
import { provideRestic } from '../../harness/programs/backup-programs.js';
import { root } from '../../harness/source-rules.js';
import { findLacking } from './needs.js';
import { parseSkip } from './parts.js';
import type { Plan } from './plan.js';
import { fileOf, type Result, saveResult } from './results.js';
import { type ProcessOptions, runProcess } from './run-process.js';
import type { TreeState } from './working-tree.js';

export interface RunOptions extends Omit<ProcessOptions, 'env' | 'onLine'> {
  readonly directory: string;
  /** Called after the check. */
  readonly readTree: () => TreeState;
}

type Verdict = Pick<Result, 'outcome' | 'reasons'>;

/** The test runner's last line, if ava exits with 0 without a test. */
const NO_TESTS = '0 passed, 0 failed, 0 skipped';

export async function findUnmetNeeds({ needs, input }: Plan): Promise<string[]> {
  const lacksInput = input !== undefined && !existsSync(path.join(root, input));
  return [...(await findLacking(needs)), ...(lacksInput ? [`the directory ${input}`] : [])];
}

/** While another process runs the same check, returns `not run` and leaves that run's log and result alone. */
export async function runCheck(plan: Plan, options: RunOptions): Promise<Result> {
  const { directory, readTree } = options;
  const started = new Date();
  const resultOf = (verdict: Verdict): Result => ({
    name: plan.name,
    form: plan.form,
    ...verdict,
    ...readTree(),
    startedAt: started.toISOString(),
    seconds: Math.round((Date.now() - started.getTime()) / 1_000),
  });
  const lock = await tryLock(path.join(directory, 'locks', plan.name));
  if (!lock) return resultOf({ outcome: 'not run', reasons: ['another process is running it'] });
  try {
    rmSync(fileOf(directory, plan, 'json'), { force: true }); // An earlier pass must not outlive a run that is killed.
    const result = resultOf(await judge(plan, options));
    saveResult(directory, result);
    return result;
  } finally {
    lock.release();
  }
}

async function tryLock(directory: string): Promise<DirectoryLock | undefined> {
  mkdirSync(directory, { recursive: true });
  return lockDirectory(directory).catch((error: Error) => {
    if (error.message.startsWith(`${directory} is in use`)) return undefined;
    throw error;
  });
}

async function judge(plan: Plan, options: RunOptions): Promise<Verdict> {
  const lacking = await findUnmetNeeds(plan);
  if (lacking.length > 0) return { outcome: 'not run', reasons: [`lacks ${lacking.join(', ')}`] };
  const { programs = [] } = plan;
  const others = programs.filter((name) => name !== 'restic');
  const { missing, binaries, environment } = await providePrograms(others, new Progress());
  if (missing.length > 0) return { outcome: 'not run', reasons: missing };
  // Only the harness can build Go programs.
  if (programs.includes('restic')) binaries.unshift(await provideRestic());
  const directories = binaries.flatMap((binary) => (path.isAbsolute(binary) ? path.dirname(binary) : []));
  const env = { ...plan.env, ...environment, PATH: [plan.env['PATH'], ...directories].join(path.delimiter) };
  const log = fileOf(options.directory, plan, 'log');
  writeFileSync(log, '');
  const deadline = AbortSignal.timeout(Math.ceil(plan.deadlineMinutes * 60_000));
  const skips = new Map<string, number>();
  const seen = { hasOutput: false, hasEmptyRun: false };
  const failure = await runProcess(plan.command, {
    env,
    signal: AbortSignal.any([options.signal, deadline]),
    graceMs: options.graceMs,
    onOutput(stream, bytes) {
      appendFileSync(log, bytes);
      options.onOutput(stream, bytes);
    },
    onLine(line) {
      seen.hasOutput = true;
      seen.hasEmptyRun ||= line === NO_TESTS;
      const reason = parseSkip(line);
      if (reason !== undefined) skips.set(reason, (skips.get(reason) ?? 0) + 1);
    },
  });
  if (options.signal.aborted) return { outcome: 'not run', reasons: ['interrupted'] };
  if (deadline.aborted) return { outcome: 'failed', reasons: [`exceeded its deadline of ${plan.deadlineMinutes} min`] };
  if (failure) return { outcome: 'failed', reasons: [failure] };
  if (plan.isHelp) return { outcome: 'not run', reasons: ['--help was given'] };
  if (!seen.hasOutput) return { outcome: 'not run', reasons: ['exited without any output'] };
  if (seen.hasEmptyRun) return { outcome: 'not run', reasons: ['ran no test'] };
  const reasons = [...skips].map(([reason, count]) => `${count} skipped (${reason})`);
  return { outcome: reasons.length > 0 ? 'incomplete' : 'passed', reasons };
}
