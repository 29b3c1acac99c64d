import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { readManifests } from '../../../../server/process/read-manifests.js';

const folder = mkdtempSync(path.join(tmpdir(), 'troupe-manifests-'));
test.after.always(() => rmSync(folder, { recursive: true }));

let files = 0;
function read(text: string) {
  const file = path.join(folder, `${files++}.yaml`);
  writeFileSync(file, text);
  return readManifests([file]);
}

test('unquoted dates, times and a single dot stay strings', async (t) => {
  const shop = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop\n  annotations: {built: 2024-05-01}\n';
  const [object] = await read(`${shop}data:\n  opened: 2026-03-04\n  backup-at: 22:30\n  early: 03:30\n  folder: .\n`);
  t.deepEqual(object?.metadata.annotations, { built: '2024-05-01' });
  t.deepEqual(object?.['data'], { opened: '2026-03-04', 'backup-at': '22:30', early: '03:30', folder: '.' });
  const pod = 'apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n    - name: main\n';
  const [lister] = await read(`${pod}      command: [ls, -la, .]\n      workingDir: .\n`);
  t.deepEqual(lister?.spec, { containers: [{ name: 'main', command: ['ls', '-la', '.'], workingDir: '.' }] });
});

test('lists are flattened, and the items of a typed list inherit its kind', async (t) => {
  const names = async (text: string) =>
    (await read(text)).map(({ apiVersion, kind, metadata }) => `${apiVersion} ${kind} ${metadata.name}`);
  t.deepEqual(
    await names('apiVersion: v1\nkind: ConfigMapList\nitems:\n- metadata: {name: a}\n- metadata: {name: b}\n'),
    ['v1 ConfigMap a', 'v1 ConfigMap b'],
  );
  const inner = '{apiVersion: apps/v1, kind: Deployment, metadata: {name: c}}';
  t.deepEqual(
    await names(`apiVersion: v1\nkind: List\nitems: [${inner}, {apiVersion: v1, kind: List, items: [${inner}]}]\n`),
    ['apps/v1 Deployment c', 'apps/v1 Deployment c'],
  );
});

test('a document that is not an object is rejected with the file name', async (t) => {
  await t.throwsAsync(read('a: 1\n'), { message: /^error: .*\.yaml: each object needs apiVersion and kind$/ });
  await t.throwsAsync(read('just a text\n'), { message: /each object needs apiVersion and kind$/ });
  await t.throwsAsync(read('a: [\n'), { message: /^error: error parsing .*\.yaml: yaml: line 2: / });
});
