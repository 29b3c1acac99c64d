/** `troupe chaos operator` with a small operator, real clusters and the real proxy. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import type { OperatorReport } from '../../../chaos/operator/report.js';
import { program } from '../../harness/cluster/run-rehearse.js';
import { aDefinition, isRunning, TestClusterRun } from '../../harness/cluster/test-cluster-run.js';
import { removeTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';
import { waitFor } from '../../harness/deadlines.js';

const OPERATOR = [
  process.execPath,
  fileURLToPath(new URL('../../harness/fixtures/small-operator.js', import.meta.url)),
];
const STEPS = `steps:
  - apply: widget.json
    until: { condition: widget/a, type: Ready }
    check: test -s "$KUBECONFIG"
`;
const REPORTED = 'kill:1:update:widgets/default/a:1';

function start(t: ExecutionContext, scenario: string, args: readonly string[]) {
  const directory = TestClusterRun.newDirectory(t);
  const file = (name: string) => path.join(directory, name);
  const open = '"type":"object","x-kubernetes-preserve-unknown-fields":true';
  writeFileSync(file('crd.json'), JSON.stringify(aDefinition('Widget')).replace('"type":"object"', open));
  writeFileSync(
    file('widget.json'),
    '{ "apiVersion": "example.test/v1", "kind": "Widget", "metadata": { "name": "a" } }',
  );
  writeFileSync(file('scenario.yaml'), `setup: [crd.json]\nquiet: 2s\n${scenario}`);
  mkdirSync(file('tmp'));
  const env = { ...process.env, INIT_CWD: directory, TMPDIR: file('tmp'), PIDS: file('pids') };
  const child = spawn(
    process.execPath,
    [...program, 'chaos', 'operator', '--scenario', 'scenario.yaml', '--jobs', '3', ...args],
    { env },
  );
  const ended = Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
  t.teardown(() => void child.kill('SIGKILL'));
  const pids = () =>
    existsSync(file('pids')) ? readFileSync(file('pids'), 'utf8').trim().split('\n').map(Number) : [];
  return {
    child,
    pids,
    isClean: () => !pids().some(isRunning) && readdirSync(file('tmp')).length === 0,
    result: ended.then(([[code], stdout, stderr]) => ({ code: code as number, stdout, stderr })),
  };
}

test.serial('a crash after a write shows a bug, with its story and an ID that repeats it', async (t) => {
  const run = start(t, `recovery: 3s\n${STEPS}`, ['--case', REPORTED, '--', ...OPERATOR, 'status-first']);
  const { code, stdout, stderr } = await run.result;
  t.is(code, 1, stderr);
  t.regex(stdout, /FAILED after step 1: different-result\s+ConfigMap default.a is missing/);
  t.regex(stdout, /updates Widget default.a: status.conditions.*FAULT +the operator is killed.*starts again/s);
  t.true(stdout.includes(`--case ${REPORTED}`));
  t.true(run.isClean());
});

test.serial('a correct operator passes every kind of fault, and its random value is masked', async (t) => {
  const ids = [
    REPORTED,
    'timeout:1:create:configmaps/default/a:1',
    'fail:1:create:configmaps/default/a:1',
    'lag:1:widgets.example.test',
  ];
  const scenario = `recovery: 5m\nignore: [{ kind: Widget, path: .spec.size }]\n${STEPS}`;
  const { code, stdout, stderr } = await start(t, scenario, [
    ...ids.map((id) => `--case=${id}`),
    '-ojson',
    '--',
    ...OPERATOR,
  ]).result;
  t.is(code, 0, stdout + stderr);
  const { cases, masks } = JSON.parse(stdout) as OperatorReport;
  t.deepEqual(cases.map(({ id, result }) => `${id} ${result}`).sort(), ids.map((id) => `${id} passed`).sort());
  t.deepEqual(masks['ConfigMap default/a'], ['.data.token']);
  t.regex(stderr, /ignore\[0\] matches nothing/);
});

test.serial("an operator's slow start does not use up its recovery time", async (t) => {
  const run = start(t, `recovery: 3s\n${STEPS}`, ['--case', 'down:1', '--', ...OPERATOR, 'slow-restart']);
  const { code, stdout, stderr } = await run.result;
  t.is(code, 0, stdout + stderr);
});

test.serial('cases that the budget leaves out do not pass', async (t) => {
  const { code, stdout } = await start(t, STEPS, ['--budget', '1ms', '--', ...OPERATOR]).result;
  t.is(code, 2);
  t.regex(stdout, /Not run:.*0 findings. Cases: \d+ not run\./s);
});

test.serial('a scenario or an operator that cannot be tested exits with 2 and the cause', async (t) => {
  const cases: [string, string[], RegExp][] = [
    [`${STEPS}    untill: {}\n`, OPERATOR, /scenario.yaml:7: steps\[0\] has an unknown field untill/],
    ['steps:\n  - apply: missing.yaml\n', OPERATOR, /scenario.yaml:4: steps\[0\].apply: .*does not exist/],
    ['', OPERATOR, /steps must have 1 to 50 steps/],
    [
      STEPS,
      ['sh', '-c', 'echo no flag; exit 3'],
      /the operator exits with code 3 in step 0. Its last lines:\s+no flag/,
    ],
    [STEPS, ['./missing'], /failed to run .\/missing: command not found/],
  ];
  for (const [scenario, command, expected] of cases) {
    const run = start(t, scenario, ['--', ...command]);
    const { code, stderr } = await run.result;
    t.regex(stderr, expected);
    t.deepEqual([code, run.isClean()], [2, true]);
  }
});

test.serial('a cluster that is in use is refused before the setup', async (t) => {
  const troupe = await startTroupe(undefined);
  t.teardown(() => removeTroupe(troupe));
  await troupe.kubectl.ok('create namespace shop');
  const script = path.join(TestClusterRun.newDirectory(t), 'cluster.sh');
  writeFileSync(script, `#!/bin/sh\necho '${troupe.kubeconfig}'\nexec cat\n`, { mode: 0o755 });
  const { code, stderr } = await start(t, STEPS, ['--cluster-program', script, '--', ...OPERATOR]).result;
  t.is(code, 2);
  t.regex(stderr, /the cluster is not empty: it has Namespace shop/);
  t.notRegex(await troupe.kubectl.ok('get crd -o name'), /widgets/);
});

for (const signal of ['SIGINT', 'SIGKILL'] as const)
  test.serial(`${signal} leaves no process and no directory`, async (t) => {
    const run = start(t, STEPS, ['--', 'sh', '-c', '"$@"; exit', 'sh', ...OPERATOR]);
    await waitFor(() => run.pids().length > 0);
    t.false(run.isClean());
    run.child.kill(signal);
    await waitFor(run.isClean);
    t.is((await run.result).code, signal === 'SIGINT' ? 130 : null!);
  });
