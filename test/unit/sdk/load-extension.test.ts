import path from 'node:path';
import test from 'ava';
import { collectPodFiles } from '../../../cli/commands/extension/pod-files.js';
import { loadExtension } from '../../../sdk/process/load-extension.js';
import { exampleText, Project } from '../../harness/fixtures/sdk-project.js';

const policy = (fields: string, head = '') =>
  `import { scoring, operator, admission, resource, s, Node, Pod } from 'troupe/sdk';\n${head}\nexport default ${fields};`;

test('a file means the same with a byte order mark, Windows line endings, UTF-16 or an odd directory', async (t) => {
  const project = new Project(t);
  const text = exampleText('cheap-power');
  const saved = {
    'bom.ts': `\uFEFF${text}`,
    'crlf.ts': text.replaceAll('\n', '\r\n'),
    'utf-16.ts': Buffer.from(`\uFEFF${text}`, 'utf16le'),
    'my files #1 ?ü/a.mts': text,
  };
  for (const [name, content] of Object.entries(saved))
    t.deepEqual([...(await loadExtension(project.write(name, content))).modules.values()], [text], name);
});

test("a pod gets the extension's own files without their types, in their relative positions", async (t) => {
  const project = new Project(t);
  project.write('shared/weights.ts', 'export enum Weight { High = 7 }');
  project.write('src/name.json', '"from-json"');
  const head = "import { Weight } from '../shared/weights.js'; import name from './name.json' with { type: 'json' };";
  const loaded = await loadExtension(
    project.write('src/main.ts', policy('scoring({ name, weight: Weight.High, score: (): number => 1 })', head)),
  );
  t.like(loaded.extension, { name: 'from-json', weight: 7 });
  const { files, command } = await collectPodFiles(loaded);
  t.deepEqual(command, ['runner.mjs', 'src/src/main.ts']);
  t.deepEqual([...files.keys()].slice(2).sort(), ['src/shared/weights.ts', 'src/src/name.json']);
  t.notRegex(files.get('src/src/main.ts')!, /: number/);
});

test('code that does not fit in a ConfigMap is refused', async (t) => {
  const file = new Project(t).write(
    'big.mjs',
    policy("scoring({ name: 'a', score: () => 1 })", `// ${'x'.repeat(1e6)}`),
  );
  await t.throwsAsync(collectPodFiles(await loadExtension(file)), { message: /KiB of code/ });
});

test('each mistake in a definition is reported in one line', async (t) => {
  const project = new Project(t);
  const site = (fields: string) =>
    `operator(resource('a.dev/v1', 'Site', { ${fields} }), { name: 'a', reconcile() {} })`;
  const mistakes: readonly [string, RegExp][] = [
    ['scoring({ name: }', /\(\S+\.ts:3\)$/],
    ['{}', /default export must be operator/],
    ["scoring({ name: 'Bad.Name', score() {} })", /name "Bad.Name" is invalid/],
    ["scoring({ name: 'a', score() {}, wieght: 2 })", /unknown field "wieght"/],
    ["scoring({ name: 'a', score() {}, weight: 11 })", /from 1 to 10/],
    ["scoring({ name: 'a', score() {}, validFor: { days: 2 } })", /between 15 seconds and 1 day/],
    ["scoring({ name: 'a', score() {}, pods: { class: 'batch' } })", /pods has the unknown field "class"/],
    ["scoring({ name: 'a', score() {}, reads: ['Pod'] })", /reads must be kinds/],
    ["scoring({ name: 'a', score() {}, reads: [{ kind: Node, namespace: 'a' }] })", /Node is cluster-scoped/],
    ["operator(Pod, { name: 'a', owns: [Node], reconcile() {} })", /cannot own a cluster-scoped Node/],
    ["operator(Pod, { name: 'a', namespaces: [], reconcile() {} })", /at least one namespace/],
    [site('spec: s.object({ a: s.string })'), /the field a must be a schema/],
    [site('spec: s.string()'), /must be s\.object/],
    [site('spec: s.object({}), status: s.object({ timers: s.string() })'), /manages status\.timers/],
    [site("spec: s.object({}), columns: { A: 'spec.a' }"), /spec\.a, which is not in the schema/],
    ["admission(Pod, { name: 'a', validate() {} })", /failurePolicy must be/],
    [
      "admission(Pod, { name: 'a', failurePolicy: 'Fail', namespaces: ['kube-system'], validate() {} })",
      /cannot apply in/,
    ],
  ];
  for (const [i, [definition, message]] of mistakes.entries()) {
    const error = await t.throwsAsync(loadExtension(project.write(`${i}.ts`, policy(definition))), { message });
    t.notRegex(error.message, /\n/);
  }
  await t.throwsAsync(loadExtension(path.join(project.directory, 'none.ts')), { message: /none\.ts: no such file$/ });
  await t.throwsAsync(loadExtension(project.write('type.ts', "import { Context } from 'troupe/sdk';")), {
    message: /import type/,
  });
});
