/** Runs ava, and passes on its report. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { TestProgress } from './test-progress.js';

/** Enough for the lines of all passed tests, which are counted if one test fails. 1,300 lines take 170 kB. */
const reportTailMax = 8 * 1_024 * 1_024;
/** More files than processors, because tests of whole clusters spend half of their time waiting. */
const defaultConcurrency = 2 + availableParallelism();

export interface AvaSetting {
  readonly root: string;
  /** A command prefix, which must exec the command. */
  readonly entering: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly tests: TestProgress;
  /** Ends the run early. */
  readonly signal?: AbortSignal;
}

export interface AvaRun extends AvaSetting {
  /** Flags and compiled files. */
  readonly args: readonly string[];
  /** How many files run at once. */
  readonly concurrency?: number;
  /** Omits passed tests, whose thousands of lines would hide the progress, skips and failures. */
  readonly hidesPassed?: boolean;
  /** Receives what the tests themselves print, instead of the standard error stream. */
  readonly outputFile?: string;
}

export interface AvaResult {
  readonly code: number;
  readonly report: string;
}

/** A termination signal is forwarded to ava, so that the tests' processes exit before their engine does. */
export function runAva(run: AvaRun): Promise<AvaResult> {
  const { root, entering, env, tests, hidesPassed, outputFile, concurrency = defaultConcurrency } = run;
  const ava = path.join(root, 'node_modules', 'ava', 'entrypoints', 'cli.js');
  const color = process.stdout.isTTY ? { FORCE_COLOR: '1' } : {};
  const args = ['--concurrency', String(concurrency), ...run.args];
  const [executable, ...line] = [...entering, process.execPath, ava, ...args];
  const output = outputFile === undefined ? 'inherit' : openSync(outputFile, 'w');
  const child = spawn(executable!, line, { cwd: root, stdio: ['inherit', 'pipe', output], env: { ...env, ...color } });
  if (output !== 'inherit') closeSync(output);
  process.on('SIGINT', () => {}); // The terminal also sends it to ava.
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  run.signal?.addEventListener('abort', () => child.kill());
  let report = '';
  createInterface(child.stdout!).on('line', (text) => {
    const hasPassed = tests.add(text);
    if (!(hidesPassed && hasPassed)) process.stdout.write(`${text}\n`);
    report += `${text}\n`;
    if (report.length > 2 * reportTailMax) report = report.slice(-reportTailMax);
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code: code ?? 1, report }));
  });
}
