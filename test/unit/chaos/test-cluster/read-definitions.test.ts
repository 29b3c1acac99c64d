import { writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { stringify } from 'yaml';
import { readDefinitions } from '../../../../chaos/test-cluster/read-definitions.js';
import { aConfigMap } from '../../../harness/fixtures/a-workload.js';
import { aDefinition, TestClusterRun } from '../../../harness/cluster/test-cluster-run.js';

function directoryWith(t: ExecutionContext, files: Readonly<Record<string, string | Buffer>>): string {
  const directory = TestClusterRun.newDirectory(t);
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(directory, name), content);
  return directory;
}

const found = (...paths: string[]) =>
  readDefinitions(paths).map(({ file, object }) => `${path.basename(file)} ${object.metadata.name}`);

test('other documents and files are skipped, and the later of two definitions counts', (t) => {
  const directory = directoryWith(t, {
    'a.yaml': ['', stringify(aConfigMap('a')), stringify(aDefinition('Widget')), '# Nothing\n'].join('---\n'),
    'b.json': JSON.stringify({
      apiVersion: 'v1',
      kind: 'List',
      items: ['Widget', 'Gadget'].map((k) => aDefinition(k)),
    }),
    'kustomization.yaml': 'resources: [a.yaml]\n',
    'patch.yaml': '- op: add\n',
    'README.md': ': :',
  });
  t.deepEqual(found(directory), ['b.json widgets.example.test', 'b.json gadgets.example.test']);
  t.deepEqual(found(path.join(directory, 'a.yaml')), ['a.yaml widgets.example.test']);
});

test('a file saved on Windows means the same', (t) => {
  const text = `\uFEFF${stringify(aDefinition('Widget')).replaceAll('\n', '\r\n')}`;
  for (const encoding of ['utf8', 'utf16le'] as const) {
    const [definition] = readDefinitions([directoryWith(t, { 'A.YML': Buffer.from(text, encoding) })]);
    t.deepEqual<unknown, unknown>(definition?.object, aDefinition('Widget'));
  }
});

test('a path that is missing, malformed or without a definition is an error that names it', (t) => {
  const directory = directoryWith(t, { 'a.yaml': stringify(aConfigMap('a')), 'b.txt': 'a: [' });
  t.throws(() => found(path.join(directory, 'absent')), { message: /^--crds \S+: \S+absent does not exist$/ });
  t.throws(() => found(directory), { message: /^--crds \S+: no CustomResourceDefinition found;/ });
  t.throws(() => found(path.join(directory, 'b.txt')), { message: /^--crds \S+: error parsing \S+b\.txt: / });
});
