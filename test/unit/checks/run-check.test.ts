import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import type { Plan } from '../../checks/runner/plan.js';
import {
  exitCodeOf,
  fileOf,
  isReusable,
  type Result,
  readLocalResults,
  readPublishedResults,
  saveResult,
  selectPublished,
} from '../../checks/runner/results.js';
import { type RunOptions, runCheck } from '../../checks/runner/run-check.js';
import { changedFiles, readTreeState } from '../../checks/runner/working-tree.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { skipIf } from '../../harness/skip-if.js';
import { root } from '../../harness/source-rules.js';

const tree = { commit: 'abc' };
const forever = 'setInterval(() => {}, 1000);';

function temporaryDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-checks-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return directory;
}

const planOf = (script: string): Plan => ({
  name: 'a',
  form: 'full',
  command: ['-e', script],
  env: {},
  minutes: 1,
  deadlineMinutes: 10,
});

/** Runs a script as a check, and interrupts it if it prints `ready`. */
async function run(t: ExecutionContext, script: string, changes: Partial<Plan> = {}, graceMs = deadlineFor(30_000)) {
  const directory = temporaryDirectory(t);
  const plan: Plan = { ...planOf(script), ...changes };
  const interruption = new AbortController();
  const onOutput = (_: string, bytes: Buffer) => {
    if (bytes.includes('ready')) interruption.abort();
  };
  const result = await runCheck(plan, {
    directory,
    readTree: () => tree,
    signal: interruption.signal,
    graceMs,
    onOutput,
  });
  t.deepEqual(readLocalResults(directory), [result]);
  const codes = [exitCodeOf([result], false), exitCodeOf([result], true)];
  return { ...result, codes, readLog: () => readFileSync(fileOf(directory, plan, 'log'), 'utf8') };
}

test('a check passes or fails by its exit code, and only a pass on the same source is kept on resuming', async (t) => {
  const passed = await run(t, 'console.log(1)');
  const failed = await run(t, 'process.exit(3)');
  t.like(passed, { outcome: 'passed', commit: 'abc', codes: [0, 0] });
  t.like(failed, { outcome: 'failed', reasons: ['exited with 3'], codes: [1, 1] });
  t.true(isReusable(passed, tree));
  t.false(isReusable(failed, tree));
  t.false(isReusable(passed, { commit: 'def' }));
  t.false(isReusable(passed, { ...tree, dirty: '1' }));
});

test('a skipped part makes a check incomplete, with the reason', async (t) => {
  const script = `import('./build/test/checks/runner/parts.js').then((parts) => parts.reportSkip('a (b)', 'no Go (1.26)'))`;
  t.like(await run(t, script), { outcome: 'incomplete', reasons: ['1 skipped (no Go (1.26))'], codes: [2, 0] });
});

test('a test that the real ava skips makes a check incomplete', async (t) => {
  const command = ['node_modules/ava/entrypoints/cli.js', 'build/test/checks/applications/addons/addons.test.js'];
  const { outcome, reasons } = await run(t, '', { command, env: { PATH: process.env['PATH'], FORCE_COLOR: '1' } });
  t.is(outcome, 'incomplete');
  t.regex(reasons.join(), /^\d+ skipped \(npm run check -- addons runs it\)$/);
});

test('a check with an unmet need does not start', async (t) => {
  const result = await run(t, '', { input: 'build/absent' });
  t.like(result, { outcome: 'not run', reasons: ['lacks the directory build/absent'], codes: [2, 2] });
  t.throws(result.readLog, { code: 'ENOENT' });
});

test('a check that exceeds its deadline fails, even if it then exits with 0', async (t) => {
  const result = await run(t, `${forever} process.on('SIGINT', () => process.exit(0))`, { deadlineMinutes: 0.02 });
  t.like(result, { outcome: 'failed', reasons: ['exceeded its deadline of 0.02 min'] });
});

test('an interruption reaches the children of a check, and its clean-up runs', async (t) => {
  const child = `${forever} process.on('SIGINT', () => process.exit(console.log('child'))); console.log('ready')`;
  const start = `require('child_process').spawn(process.execPath, ['-e', "${child}"], { stdio: 'inherit' })`;
  const result = await run(t, `process.on('exit', () => console.log('parent')); ${start}`);
  t.like(result, { outcome: 'not run', reasons: ['interrupted'] });
  t.deepEqual(result.readLog().trim().split('\n').sort(), ['child', 'parent', 'ready']);
});

test('a check that ignores the interruption is killed', async (t) => {
  const { readLog } = await run(t, `console.log(process.pid + ' ready'); for (;;);`, {}, 10);
  t.throws(() => process.kill(Number.parseInt(readLog()), 0), { code: 'ESRCH' });
});

test('a check that exits with 0 having run nothing has not passed', async (t) => {
  const notRun = (reason: string) => ({ outcome: 'not run', reasons: [reason], codes: [2, 2] });
  t.like(await run(t, 'new Promise(() => {}).then(console.log)'), notRun('exited without any output'));
  t.like(await run(t, `console.log('0 passed, 0 failed, 0 skipped')`), notRun('ran no test'));
  t.like(await run(t, `console.log('Usage')`, { isHelp: true }), notRun('--help was given'));
});

test('a second run of a check does not start, and leaves the files of the first alone', async (t) => {
  const directory = temporaryDirectory(t);
  const interruption = new AbortController();
  const started = Promise.withResolvers<void>();
  const { signal } = interruption;
  const options: RunOptions = {
    directory,
    readTree: () => tree,
    signal,
    graceMs: deadlineFor(),
    onOutput: () => started.resolve(),
  };
  const first = runCheck(planOf(`console.log('first'); ${forever}`), options);
  await started.promise;
  const second = planOf(`console.log('second')`);
  t.like(await runCheck(second, options), { outcome: 'not run', reasons: ['another process is running it'] });
  t.deepEqual(readLocalResults(directory), []);
  t.is(readFileSync(fileOf(directory, second, 'log'), 'utf8'), 'first\n');
  t.is((await runCheck({ ...second, name: 'b' }, options)).outcome, 'passed');
  interruption.abort();
  await first;
  t.is((await runCheck(second, { ...options, signal: new AbortController().signal })).outcome, 'passed');
});

test('a check cleans up if its runner is killed, and can then run again', async (t) => {
  const directory = temporaryDirectory(t);
  const cleaned = path.join(directory, 'cleaned');
  const check = `process.on('exit', () => require('fs').writeFileSync(${JSON.stringify(cleaned)}, ''));
    console.log('ready'); setTimeout(() => process.abort(), ${2 * deadlineFor()});`;
  const script = `const { runCheck } = await import('./build/test/checks/runner/run-check.js');
    const options = { ...${JSON.stringify({ directory, graceMs: deadlineFor() })}, signal: new AbortController().signal };
    await runCheck(${JSON.stringify(planOf(check))}, { ...options, onOutput: console.log });`;
  const runner = spawn(process.execPath, ['--input-type=module', '-e', script], { cwd: root });
  await once(runner.stdout, 'data');
  runner.kill('SIGKILL');
  await once(runner, 'exit');
  await waitFor(() => existsSync(cleaned));
  t.deepEqual(readLocalResults(directory), []);
  const { signal } = new AbortController();
  const options: RunOptions = { directory, readTree: () => tree, signal, graceMs: deadlineFor(), onOutput: () => {} };
  t.is((await runCheck(planOf('console.log(1)'), options)).outcome, 'passed');
});

test('a damaged local result counts as none, and damaged published results are refused', (t) => {
  const directory = temporaryDirectory(t);
  const good: Result = { name: 'a', form: 'full', outcome: 'passed', reasons: [], startedAt: '1', seconds: 1 };
  saveResult(directory, good);
  const damaged = ['', '{"name":', 'null', '{"name":"3","form":"full","outcome":"passed"}', JSON.stringify(good)];
  for (const [index, text] of damaged.entries()) {
    const file = path.join(directory, `${index}.full.json`);
    writeFileSync(file, text);
    t.throws(() => readPublishedResults(file), { message: /\.full\.json is not a list of results/ });
  }
  const warnings: string[] = [];
  t.deepEqual(
    readLocalResults(directory, (line) => warnings.push(line)),
    [good],
  );
  t.is(warnings.length, damaged.length);
});

test('the manual gets the latest real result of a declared form', (t) => {
  const passed: Result = {
    name: 'a',
    form: 'full',
    outcome: 'passed',
    reasons: [],
    startedAt: '1',
    seconds: 1,
    ...tree,
  };
  const failed: Result = { ...passed, outcome: 'failed', startedAt: '2' };
  const later = { ...passed, startedAt: '3' };
  t.deepEqual(selectPublished([passed, failed, { ...later, outcome: 'not run' }, { ...later, form: 'custom' }]), [
    failed,
  ]);
});

skipIf(onPath('git') ? undefined : 'needs Git')('moved, edited and untracked files count as changes', (t) => {
  const cwd = temporaryDirectory(t);
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@localhost', ...args], { cwd, stdio: 'pipe' });
  git('init');
  writeFileSync(path.join(cwd, 'old'), 'text');
  git('add', '.');
  git('commit', '--no-gpg-sign', '-m', 'Add');
  git('mv', 'old', 'moved');
  git('commit', '--no-gpg-sign', '-m', 'Move');
  t.deepEqual(Object.keys(readTreeState(cwd)), ['commit']);
  writeFileSync(path.join(cwd, 'new'), 'one');
  const { dirty } = readTreeState(cwd);
  writeFileSync(path.join(cwd, 'new'), 'two');
  t.not(readTreeState(cwd).dirty, dirty);
  t.deepEqual(changedFiles(cwd, 'HEAD~'), ['moved', 'old', 'new']);
  t.throws(() => changedFiles(cwd, 'absent'), { message: /cannot compare with "absent"/ });
});

test('.ci/run adds the counts of both parts, and fails if either fails or reports nothing', (t) => {
  const directory = temporaryDirectory(t);
  cpSync(path.join(root, '.ci'), path.join(directory, '.ci'), { recursive: true });
  const bin = path.join(directory, 'bin');
  mkdirSync(bin);
  const npm = 'case "$*" in test*) eval "$QUICK";; *"--allow-skips integration") eval "$SLOW";; esac';
  for (const [name, script] of Object.entries({ npm, node: '', oxlint: '', biome: '' }))
    writeFileSync(path.join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  let lines: string[] = [];
  const runCi = (QUICK: string, SLOW: string) => {
    const env = { PATH: `${bin}:${process.env['PATH']}`, QUICK, SLOW };
    const { status, stdout } = spawnSync('bash', ['.ci/run'], { cwd: directory, env, encoding: 'utf8' });
    lines = stdout.trim().split('\n');
    return [status, lines.at(-1)];
  };
  const good = 'echo 5 passed, 0 failed, 1 skipped';
  t.deepEqual(runCi(good, good), [0, '10 passed, 0 failed, 2 skipped']);
  t.deepEqual(runCi('echo 1 passed, 2 failed, 0 skipped; exit 1', good), [1, '6 passed, 2 failed, 1 skipped']);
  t.deepEqual(runCi(good, `${good}; exit 1`), [1, '10 passed, 1 failed, 2 skipped']);
  t.deepEqual(runCi(good, ''), [1, '5 passed, 1 failed, 1 skipped']);
  runCi('printf "  ✘ [fail]: a test\\n  ─\\nits cause\\n"; exit 1', good);
  const afterBothParts = lines.slice(lines.indexOf('5 passed, 0 failed, 1 skipped'));
  t.true(afterBothParts.includes('  ✘ [fail]: a test') && afterBothParts.includes('its cause'));
});
