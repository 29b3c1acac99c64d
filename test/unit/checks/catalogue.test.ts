import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { findTests, quickTests } from '../../../tools/test-runner/test-suites.js';
import { CHECKS } from '../../checks/runner/catalogue.js';
import { CHECKS_PAGE, RESULTS_PAGE, renderChecksPage, renderResultsPage } from '../../checks/runner/checks-page.js';
import { coveredPaths, coversAny, planRun, type Request } from '../../checks/runner/plan.js';
import { readPublishedResults } from '../../checks/runner/results.js';
import { root } from '../../harness/source-rules.js';

const named = (name: string) => CHECKS.find((check) => check.name === name)!;
const plan = (name: string, request: Partial<Request> = {}) => planRun(named(name), { args: [], env: {}, ...request });

test('each check has its own name, and its program and the paths that it covers exist', (t) => {
  t.is(new Set(CHECKS.map(({ name }) => name)).size, CHECKS.length);
  const missing = CHECKS.flatMap((check) =>
    [check.run[0], ...coveredPaths(check)].flatMap((file) =>
      existsSync(path.join(root, file)) ? [] : `${check.name}: ${file}`,
    ),
  );
  t.deepEqual(missing, []);
});

test('the main program of every test directory belongs to a check', (t) => {
  const others = globSync('test/checks/*/{,*/}main.ts', { cwd: root }).filter(
    (file) => !CHECKS.some(({ run }) => run[0] === file),
  );
  t.deepEqual(others, ['test/checks/runner/main.ts']);
});

test('npm test and the integration check together run every test file once', (t) => {
  const files = readdirSync(path.join(root, 'test'), { recursive: true, encoding: 'utf8' });
  const all = files.filter((file) => file.endsWith('.test.ts')).map((file) => `test/${file}`);
  t.deepEqual([...quickTests(), ...plan('integration').command.slice(1)].sort(), all.sort());
});

test('a test can be named by its source, its compiled file, its directory or a pattern', (t) => {
  const file = 'test/integration/fields/fields.test.ts';
  for (const name of [
    file,
    path.join(root, file),
    'build/test/integration/fields/fields.test.js',
    './test/integration/fields/',
    'test/integration/fiel*',
  ])
    t.deepEqual(findTests(name), [file]);
  t.throws(() => findTests('test/integration/field'), { message: 'there is no test in test/integration/field' });
});

test("the manual's tables of checks and results are current", (t) => {
  t.is(readFileSync(CHECKS_PAGE, 'utf8'), renderChecksPage(), 'run npm run docs:checks');
  t.is(readFileSync(RESULTS_PAGE, 'utf8'), renderResultsPage(readPublishedResults()), 'run npm run docs:checks');
});

test('a change selects the checks that cover it or that it belongs to', (t) => {
  const selected = (file: string) => CHECKS.filter((check) => coversAny(check, [file])).map(({ name }) => name);
  t.true(selected('fleet/failover/new.ts').includes('store'));
  t.false(selected('fleet/failover-notes.ts').includes('store'));
  t.deepEqual(selected('test/checks/network/cni/chained.ts'), ['integration', 'cni']);
});

test("the user's arguments and variables override a form's, and such a run does not count as that form", (t) => {
  t.like(plan('crash'), { form: 'full', env: { TROUPE_CRASH_PODS: '200' } });
  t.like(plan('crash', { short: true }), { form: 'short', env: { TROUPE_CRASH_PODS: '8' } });
  const env = { TROUPE_CRASH_PODS: '1', KUBECONFIG: 'production' };
  t.like(plan('crash', { env }), { form: 'custom', env: { ...env, KUBECONFIG: '/dev/null' } });
  const { form, command } = plan('chaos', { args: ['kill-host'] });
  t.deepEqual([form, ...command], ['custom', 'build/test/checks/faults/chaos/main.js', 'by-chance', 'kill-host']);
  t.like(plan('addons'), { input: 'build/addon-charts' });
  t.like(plan('addons', { args: ['charts'] }), { input: undefined });
});

test("an empty variable does not replace a check's own value", (t) => {
  t.like(plan('edge', { env: { TROUPE_EDGE_SECONDS: '' } }), { form: 'full', env: { TROUPE_EDGE_SECONDS: '600' } });
});
