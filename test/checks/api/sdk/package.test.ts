/** The SDK as a project's compiler and Node.js see it. */
import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { parseAllDocuments } from 'yaml';
import { root } from '../../../harness/source-rules.js';
import { EXAMPLES, exampleText, installedProject, Project } from '../../../harness/fixtures/sdk-project.js';

const tsc = `'${process.execPath}' '${path.join(root, 'node_modules', 'typescript', 'bin', 'tsc')}'`;

/** An example, a part of it, and a mistake to put there. */
const MISTAKES = [
  ['preview', 'spec.hours', 'spec.huors'],
  ['preview', 'ready, url', 'ready, raedy: true, url'],
  ['preview', 'ready, url', "ready: 'yes', url"],
  ['preview', 'children: [web', 'childs: [web'],
  ['preview', '{ delete: true }', '{ delete: true, agian: {} }'],
  ['preview', '{ delete: true }', '{ requeueAfter: { hours: 1, minuts: 1 } }'],
  ['preview', 'targetPort', 'targetProt'],
  ['preview', 'readyReplicas', 'readyReplica'],
  ['preview', 'owns:', 'own:'],
  ['preview', 'minimum: 1', 'minimun: 1'],
  ['preview', 'default: 80', "default: '80'"],
  ['preview', 'port: 8080', 'prot: 8080'],
  ['require-owner', 'object.metadata.labels', 'object.metadata.lables'],
  ['require-owner', "'Fail'", "'fail'"],
  ['cheap-power', '?.data?.', '?.date?.'],
  ['cheap-power', 'weight', 'wieght'],
] as const;

/** Code that must compile, with the less common types and results of several shapes. */
const CORRECT = `import { ConfigMap, type Infer, kind, Namespace, type ObjectOf, operator, resource, s } from 'troupe/sdk';
const Certificate = kind<{ spec: { host: string } }>('cert-manager.io/v1', 'Certificate');
const spec = s.object({ size: s.enum(['s', 'm'], { default: 's' }), tags: s.optional(s.array(s.string())), any: s.optional(s.unknown()) });
const status = s.object({ phase: s.enum(['New', 'Done']), parts: s.optional(s.array(s.object({ at: s.record(s.integer()) }))) });
const Bucket = resource('example.dev/v1', 'Bucket', { spec, status });
export const size: Infer<typeof spec>['size'] = 'm';
const hostOf = (certificate: ObjectOf<typeof Certificate>) => certificate.spec.host;
operator(Bucket, {
  name: 'bucket',
  external: () => ({ create: async (name: string) => name.length, remove: async () => {} }),
  async reconcile({ metadata, spec, status }, { external, list }) {
    if (spec.size === 's') return;
    if (list(Certificate).map(hostOf).length > 0) return {};
    if (spec.tags) return { status: { ...status, phase: 'New' }, requeueAfter: { seconds: 5 } };
    if (spec.any) return { status: { phase: 'New', parts: JSON.parse('[]') } };
    const at = { id: await external.create(metadata.name) };
    return { children: [Certificate.of('a', { spec: { host: 'a' } })], status: { phase: 'Done', parts: [{ at }] } };
  },
  finalize: (_, { external }) => external.remove(),
  test: { fake: () => ({ count: 0, create: async () => 1, remove: async () => {} }), check: ({ fake }) => void fake.count },
});
operator(Namespace, { name: 'plain', reconcile: ({ status }) => ({ children: status?.phase ? [ConfigMap.of('a', {})] : [] }) });
operator(Namespace, { name: 'empty', reconcile() {} });`;

test('the examples compile under strict without skipLibCheck, and each misspelt field is an error', async (t) => {
  const project = new Project(t);
  await project.ok('troupe extension new first');
  for (const name of EXAMPLES) project.write(`${name}.ts`, exampleText(name));
  project.write('correct.ts', CORRECT);
  const files = MISTAKES.map(([name, part, mistake], i) => {
    t.true(exampleText(name).includes(part), part);
    return path.basename(project.write(`mistake-${i}.ts`, exampleText(name).replace(part, mistake)));
  });
  // An installed package is found through its `exports`, without the `paths` that `new` writes for other installations.
  const { stdout } = await project.run(
    installedProject ? `${tsc} --ignoreConfig --noEmit --strict --module preserve *.ts` : tsc,
  );
  const failed = new Set(stdout.match(/^\S[^(\n]*/gm));
  t.deepEqual(
    stdout.split(/^(?=\S)/m).filter((error) => !error.startsWith('mistake-')),
    [],
  );
  t.deepEqual([...failed].sort(), files.sort());
});

test('an extension that imports a package is bundled with the esbuild of its project', async (t) => {
  const project = new Project(t);
  const install = (name: string) =>
    symlinkSync(path.join(root, 'node_modules', name), path.join(project.directory, 'node_modules', name));
  mkdirSync(path.join(project.directory, 'node_modules'));
  install('yaml');
  project.write(
    'power.ts',
    `import { parse } from 'yaml';\nconsole.log(parse('loaded'));\n${exampleText('cheap-power')}`,
  );
  t.regex(
    await project.fails('troupe extension deploy power.ts --print'),
    /uses yaml, so it has to be bundled: run `npm install/,
  );
  install('esbuild');
  const { stdout } = await project.run('troupe extension deploy power.ts --print');
  const objects = parseAllDocuments(stdout).map((document) => document.toJS());
  t.is(objects[0].kind, 'Namespace');
  project.write('alone/bundle.mjs', objects.find(({ kind }) => kind === 'ConfigMap').data['file-1']);
  const printed = await project.ok(
    'rm -r node_modules; troupe extension deploy alone/bundle.mjs --print 2>&1 > /dev/null || true',
  );
  t.regex(printed, /^loaded\n/);
});

if (installedProject) {
  test("Node.js imports troupe/sdk, and the package's other files", async (t) => {
    const project = new Project(t);
    project.write(
      'main.mjs',
      `import { createRequire } from 'node:module';
      import { Pod } from 'troupe/sdk';
      console.log(Pod.plural, createRequire(import.meta.url)('troupe/package.json').name);`,
    );
    t.is(await project.ok('node main.mjs'), 'pods troupe\n');
  });

  for (const name of EXAMPLES)
    test.serial(`${name} passes troupe extension test`, async (t) => {
      const project = new Project(t);
      project.write(`${name}.ts`, exampleText(name));
      t.regex(await project.ok(`troupe extension test ${name}.ts`), /^Passed: 100 seeds/m);
    });
}
