import test from 'ava';
import type { ActorResourceClient } from '../../../../runtime/writes/actor-resource-client.js';
import type { Patch, Written } from '../../../../schemas/messages/resource.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { startStage } from '../../../harness/stage/stage.js';

const KEY = 'default/a';
const aConfigMap = (data: Record<string, string>, metadata: object = {}): KubeObject =>
  ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default', ...metadata }, data }) as never;

interface Entry {
  readonly manager: string;
  readonly time: string;
  readonly fieldsV1: Record<string, Record<string, unknown>>;
}
const managersOf = ({ stored }: Written): Entry[] =>
  JSON.parse(Buffer.from(stored.bytes).toString()).metadata.managedFields ?? [];
const namesOf = (written: Written) => managersOf(written).map(({ manager }) => manager);

async function start() {
  const { controlPlane, clock } = await startStage();
  const client = controlPlane.clientFor('gateway').as({ username: 'u', groups: [], class: 'user' });
  return { client, clock, controlPlane };
}

const change = (client: ActorResourceClient, patchType: Patch['patchType'], patch: unknown, fieldManager: string) =>
  client.patch('configmaps', KEY, { patchType, patch, fieldManager, target: '' });

test('an apply creates a missing object, and a later identical apply creates no revision', async (t) => {
  const { client, clock } = await start();
  const created = await change(client, 'apply', aConfigMap({ x: '1' }), 'me');
  t.is(created.result, 'created');
  t.deepEqual(managersOf(created)[0]!.fieldsV1, { 'f:data': { 'f:x': {} } });
  await clock.advance(60_000);
  const again = await change(client, 'apply', aConfigMap({ x: '1' }), 'me');
  t.is(again.result, 'unchanged');
  t.is(again.stored.resourceVersion, created.stored.resourceVersion);
  t.deepEqual(managersOf(again), managersOf(created));
  t.is(
    (await change(client, 'apply', aConfigMap({ x: '1' }), 'other')).result,
    'updated',
    'a second manager now owns the field',
  );
});

test('an apply that specifies a UID does not create an object', async (t) => {
  const { client } = await start();
  await t.throwsAsync(change(client, 'apply', aConfigMap({}, { uid: 'gone' }), 'me'), { message: /uid mismatch/ });
});

test('clients can change managedFields, or clear them until the next apply', async (t) => {
  const { client } = await start();
  const created = await client.create('configmaps', aConfigMap({ x: '1' }), { fieldManager: 'maker' });
  const renamed = [{ ...managersOf(created)[0], manager: 'heir' }];
  const replaceList = (value: unknown) =>
    change(client, 'json', [{ op: 'replace', path: '/metadata/managedFields', value }], 'admin');
  t.deepEqual(namesOf(await replaceList(renamed)), ['heir']);
  t.deepEqual(namesOf(await replaceList(null)), ['heir']);
  t.deepEqual(namesOf(await replaceList([{}])), []);
  t.deepEqual(namesOf(await change(client, 'merge', { data: { y: '2' } }, 'late')), []);
  const applied = await change(client, 'apply', aConfigMap({ x: '1' }), 'me');
  t.deepEqual(namesOf(applied), ['me', 'before-first-apply']);
});

test('an update keeps managedFields whether or not the client sends them', async (t) => {
  const { client } = await start();
  const created = await client.create('configmaps', aConfigMap({ x: '1', y: '1' }), { fieldManager: 'maker' });
  const sent = (data: Record<string, string>, managedFields?: unknown) =>
    client.replace('configmaps', aConfigMap(data, { managedFields }), { fieldManager: 'editor' });
  t.deepEqual(namesOf(await sent({ x: '2', y: '1' })), ['editor', 'maker']);
  const after = await sent({ x: '2' }, managersOf(created));
  t.deepEqual(namesOf(after), ['maker'], 'the sent managedFields are used, and the editor changed no remaining field');
  t.is(after.stored.object.metadata['managedFields'], undefined, 'the decoded object has no managedFields');
});

test('the creator of a pod does not own fields added by admission, and binding keeps managedFields', async (t) => {
  const { client, controlPlane } = await start();
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'default' } },
  ]);
  const spec = { containers: [{ name: 'c', image: 'i' }] };
  const metadata = { name: 'a', namespace: 'default' };
  const created = await client.create(
    'pods',
    { apiVersion: 'v1', kind: 'Pod', metadata, spec },
    { fieldManager: 'me' },
  );
  t.truthy(created.stored.object['spec'].tolerations);
  t.deepEqual(Object.keys(managersOf(created)[0]!.fieldsV1['f:spec']!), [
    'f:containers',
    'f:dnsPolicy',
    'f:enableServiceLinks',
    'f:restartPolicy',
    'f:schedulerName',
    'f:securityContext',
    'f:terminationGracePeriodSeconds',
  ]);
  const { uid } = created.stored.object.metadata;
  await client.bind(KEY, { uid, node: 'n', guards: [] });
  const bound = (await client.read('pods', KEY))!;
  t.deepEqual(managersOf({ ...created, stored: bound }), managersOf(created));
});
