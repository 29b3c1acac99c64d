import { globSync, readdirSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { importsOf, root, type SourceFile, sourceFiles } from '../harness/source-rules.js';

const DIRECTORIES = [
  'checks',
  'contract',
  'harness',
  'integration',
  'reference',
  'released',
  'simulation',
  'sweeps',
  'unit',
];
const LOOSE_FILES_MAX = 50;

/** The suite that a file may import although the rule forbids it. At most five. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  // It runs the simulation's mutations of the failover manager on real servers.
  'checks/faults/store-faults/scenario.ts': 'simulation',
  // It sends the largest bodies that the sweep of fields knows, so that the two cannot drift apart.
  'unit/gateway/size-limits.test.ts': 'integration',
  // It compares the manual's page with the output of that page's generator.
  'unit/sdk/manual.test.ts': 'integration',
};

/** Paths are relative to `test/`. Each group of checks is a suite. */
const suiteOf = (file: string): string => file.split('/', file.startsWith('checks/') ? 2 : 1).join('/');

const stemOf = (file: string): string => path.basename(file).split('.')[0]!;

function mayImport(file: string, target: string): boolean {
  const suite = suiteOf(file);
  const other = suiteOf(target);
  if ([suite, 'harness', 'reference', 'checks/runner'].includes(other)) return true;
  if (suite === 'harness') return false;
  if (other === 'contract') return true;
  if (suite === 'sweeps') return other === 'simulation';
  if (suite === 'unit') return stemOf(file) === stemOf(target);
  return file === 'checks/runner/catalogue.ts' && target.endsWith('-checks.js');
}

/** Lists `[file, suite]` for each import that breaks the rule. */
function forbiddenImports({ name, text }: SourceFile): [string, string][] {
  const file = name.slice('test/'.length);
  const targets = importsOf(text)
    .filter((target) => target.startsWith('.'))
    .map((target) => path.posix.join(path.posix.dirname(file), target))
    .filter((target) => DIRECTORIES.includes(target.split('/')[0]!));
  return targets.filter((target) => !mayImport(file, target)).map((target) => [file, suiteOf(target)]);
}

const files = sourceFiles().filter(({ name }) => name.startsWith('test/'));

test('test/ has its nine directories, and shared code and integration tests are in folders by subject', (t) => {
  t.deepEqual(readdirSync(path.join(root, 'test')).sort(), ['README.md', ...DIRECTORIES]);
  const byFolder = Map.groupBy(globSync('test/{harness,integration}/**/*.*', { cwd: root }), (file) =>
    path.dirname(file),
  );
  t.deepEqual(
    [...byFolder].flatMap(([folder, members]) => (members.length > LOOSE_FILES_MAX ? folder : [])),
    [],
  );
});

test('a suite imports no other suite, and the harness imports none', (t) => {
  const found = new Set(files.flatMap(forbiddenImports).map((pair) => pair.join(' → ')));
  t.deepEqual(
    [...found].sort(),
    Object.entries(EXCEPTIONS).map((pair) => pair.join(' → ')),
  );
  t.true(Object.keys(EXCEPTIONS).length <= 5);
});

test('imports between suites are detected', (t) => {
  const isRefused = (name: string, target: string): boolean =>
    forbiddenImports({ name: `test/${name}`, text: `import { x } from '${target}';` }).length > 0;
  t.true(isRefused('harness/a.ts', '../contract/x.js'));
  t.true(isRefused('checks/node/a/a.ts', '../../fleet/b/x.js'));
  t.true(isRefused('integration/api/a.test.ts', '../../unit/x.js'));
  t.true(isRefused('unit/a.test.ts', '../checks/api/x.js'));
  t.false(isRefused('unit/x.test.ts', '../checks/api/x.js'));
  t.false(isRefused('checks/node/a/a.ts', '../b/x.js'));
});

test('only the harness defines `eventually`, runs Go, and starts kube-apiserver', (t) => {
  const having = (pattern: RegExp): string[] =>
    sourceFiles()
      .filter(({ name, text }) => /^(test|bench)\//.test(name) && pattern.test(text))
      .map(({ name }) => name);
  t.deepEqual(having(/(function|const) eventually\b/), ['test/harness/deadlines.ts']);
  t.deepEqual(having(/\('go', (args|\['(build|run|test)')/), ['test/harness/programs/go-modules.ts']);
  t.deepEqual(having(/--etcd[-]servers/), ['test/harness/programs/kubernetes/control-plane.ts']);
});
