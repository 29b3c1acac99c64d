/**
 * Implements `npm test`: provides the programs that tests need and a Docker Engine, runs ava on the compiled tests, and
 * prints the counts. Without a path it runs the quick tests; `npm test -- test` runs all. Flags go to ava.
 */
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { dockerHostOf } from '../../node-agent/containers/docker-address.js';
import { Progress } from '../../server/process/progress.js';
import { countsOf } from './test-counts.js';
import { testEngine } from './test-engine.js';
import { fetchGoModules } from './test-go-modules.js';
import { compiledPathOf, groupTests } from './test-groups.js';
import { installForTests } from './test-installations.js';
import { ALL_PROGRAMS, providePrograms, QUICK_PROGRAMS } from './test-programs.js';
import { TestProgress } from './test-progress.js';
import { withTools } from './test-servers.js';
import { findTests, isQuickTest, QUICK_TESTS } from './test-suites.js';

const buildDirectory = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..', '..');
const root = path.resolve(buildDirectory, '..');
const isCi = Boolean(process.env['CI']);
/** Enough for the lines of all passed tests, which are counted if one test fails. 1,300 lines take 170 kB. */
const reportTailMax = 8 * 1_024 * 1_024;
const progressEveryMs = 15_000;

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`troupe: ${(error as Error).message}\n`);
  process.exitCode = 1;
}

async function main(args: readonly string[]): Promise<number> {
  const named = args.filter((arg) => !arg.startsWith('-'));
  const flags = args.filter((arg) => arg.startsWith('-'));
  const unnamed = process.env['TROUPE_TEST_LONG'] ? ['test'] : QUICK_TESTS;
  const files = [...new Set((named.length > 0 ? named : unnamed).flatMap(findTests))];
  const progress = new Progress();
  // Downloads come first, because the tests' network namespace has no internet access.
  const isQuick = files.every(isQuickTest);
  if (!isQuick) await fetchGoModules(root, progress);
  const programs = await providePrograms(isQuick ? QUICK_PROGRAMS : ALL_PROGRAMS, progress);
  const installations = await installForTests(files, root, progress);
  const installed = programs.binaries.filter((binary) => !binary.startsWith(buildDirectory));
  const visible = process.env['TROUPE_TEST_ANY_PROGRAM'] ? undefined : installed.flatMap(withTools);
  const { engine, entering, stop } = await testEngine(buildDirectory, progress, visible);
  try {
    const missing = [...(engine.kind === 'absent' ? [engine.reason] : []), ...programs.missing];
    for (const reason of missing) progress.print(`Some tests are skipped: ${reason}.`);
    if (isCi && missing.length > 0) return 1;
    const dockerHost = engine.kind === 'answers' ? { DOCKER_HOST: dockerHostOf(engine.docker) } : {};
    // Commands such as `troupe chaos run` default to $KUBECONFIG, and must not reach the developer's own cluster.
    const { KUBECONFIG: _, ...inherited } = process.env;
    const bundle = { TROUPE_TEST_PROGRAM: path.join(buildDirectory, 'bundle', 'main.js') };
    const env = { ...inherited, ...bundle, ...programs.environment, ...installations, ...dockerHost };
    const isBrief = args.length === 0 && isQuick && !isCi;
    const compiled = args.length === 0 && isQuick ? groupTests(files, root) : files.map(compiledPathOf);
    const { code, report } = await runAva(
      { entering, flags, compiled, fileCount: files.length, env, isBrief },
      progress,
    );
    if (isBrief) progress.print('The slower integration and browser tests run with: npm run check -- integration');
    const { passed, failed, skipped } = countsOf(report);
    process.stdout.write(`${passed} passed, ${failed} failed, ${skipped} skipped\n`);
    return code;
  } finally {
    await stop();
  }
}

interface AvaRun {
  /** A command prefix. */
  readonly entering: readonly string[];
  readonly flags: readonly string[];
  readonly compiled: readonly string[];
  readonly fileCount: number;
  readonly env: NodeJS.ProcessEnv;
  /** Omits passed tests, whose thousands of lines would hide the progress, skips and failures. */
  readonly isBrief: boolean;
}

/** A termination signal is forwarded to ava, so that the tests' processes exit before their engine does. */
function runAva(
  { entering, flags, compiled, fileCount, env, isBrief }: AvaRun,
  progress: Progress,
): Promise<{ code: number; report: string }> {
  const ava = path.join(root, 'node_modules', 'ava', 'entrypoints', 'cli.js');
  const color = process.stdout.isTTY ? { FORCE_COLOR: '1' } : {};
  // More files than processors, because tests of whole clusters spend half of their time waiting.
  const args = ['--concurrency', String(2 + availableParallelism()), ...flags, ...compiled];
  const [executable, ...line] = [...entering, process.execPath, ava, ...args];
  const child = spawn(executable!, line, {
    cwd: root,
    stdio: ['inherit', 'pipe', 'inherit'],
    env: { ...env, ...color },
  });
  process.on('SIGINT', () => {}); // The terminal also sends it to ava.
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  let report = '';
  const tests = new TestProgress(fileCount);
  const timer = setInterval(() => progress.print(tests.describe(performance.now())), progressEveryMs).unref();
  child.on('close', () => clearInterval(timer));
  createInterface(child.stdout).on('line', (text) => {
    const hasPassed = tests.add(text);
    if (!(isBrief && hasPassed)) process.stdout.write(`${text}\n`);
    report += `${text}\n`;
    if (report.length > 2 * reportTailMax) report = report.slice(-reportTailMax);
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code: code ?? 1, report }));
  });
}
