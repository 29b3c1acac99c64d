import { globSync, readFileSync } from 'node:fs';
import test from 'ava';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { checkOwnMetadata } from '../../../schemas/own-metadata.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { ApiStage } from '../../harness/stage/api-stage.js';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const objectWith = (metadata: object) => ({ metadata }) as KubeObject;
const annotations = { 'troupe.dev/offline-api': 'no' };

test('a mistyped value in a pod template is refused at creation and in an update', async (t) => {
  const api = await ApiStage.start(t, { controllers: [] });
  const mistyped = JSON.parse(JSON.stringify(aDeployment('web')));
  mistyped.spec.template.metadata.annotations = annotations;
  const message = /spec\.template\.metadata\.annotations\[troupe\.dev\/offline-api\]: Invalid value/;
  await t.throwsAsync(api.ok('POST', DEPLOYMENTS, mistyped), { message });
  await api.ok('POST', DEPLOYMENTS, aDeployment('web'));
  await t.throwsAsync(api.ok('PUT', `${DEPLOYMENTS}/web`, mistyped), { message });
});

test('a stored value may stay, and the pods of its template are still created', (t) => {
  const changed = objectWith({ annotations: { ...annotations, note: 'new' } });
  t.deepEqual(checkOwnMetadata(changed, objectWith({ annotations })), { errors: [], warnings: [] });
  t.deepEqual(checkOwnMetadata(objectWith({ annotations, ownerReferences: [{ controller: true }] })), {
    errors: [],
    warnings: ['metadata.annotations[troupe.dev/offline-api]: must be "true" or "false"'],
  });
});

test('a misspelt or misplaced key gets a warning, and the keys that Troupe writes do not', (t) => {
  const labels = { 'troupe.dev/sites': 'a', 'troupe.dev/hub-only': 'true', 'troupe.dev/addon': 'keda' };
  t.deepEqual(checkOwnMetadata(objectWith({ labels })).warnings, [
    'metadata.labels[troupe.dev/sites]: has no effect; did you mean troupe.dev/site?',
    'metadata.labels[troupe.dev/hub-only]: has no effect here; it belongs in annotations',
  ]);
});

for (const [key, valid, ...invalid] of [
  ['troupe.dev/accept-restore', '2.417', 'true'],
  [
    'troupe.dev/gateway-addresses',
    'gw.example.com:443, [2001:db8::1]:443',
    'gw.example.com',
    'a.b:1,a.b:2,a.b:3,a.b:4,a.b:5',
  ],
  ['volume.troupe.dev/keep-deleted', 'false', 'no'],
  ['volume.troupe.dev/undelete', 'node-1/pvc-1', 'true', 'node-1/', 'a/b/c'],
] as const)
  test(`${key} accepts only a value that has an effect`, (t) => {
    const errorsOf = (value: string) => checkOwnMetadata(objectWith({ annotations: { [key]: value } })).errors;
    t.deepEqual(errorsOf(valid), []);
    for (const value of invalid) t.is(errorsOf(value).length, 1, value);
  });

test("no key in Troupe's source is taken for a typo, but a misspelt release is", (t) => {
  const { include } = JSON.parse(readFileSync('tsconfig.json', 'utf8')) as { include: string[] };
  const files = globSync(include.filter((name) => name !== 'test').map((name) => `${name}/**/*.ts`));
  const keys = files.flatMap((file) => readFileSync(file, 'utf8').match(/(?<=')[a-z.]*troupe\.dev\/[\w-]+/g) ?? []);
  const isTypo = (key: string): boolean =>
    checkOwnMetadata(objectWith({ labels: { [key]: '' }, annotations: { [key]: '' } }))
      .warnings.join()
      .includes('did you mean');
  t.true(keys.includes('troupe.dev/adopted'));
  t.deepEqual([...keys, 'troupe.dev/released'].filter(isTypo), ['troupe.dev/released']);
});
