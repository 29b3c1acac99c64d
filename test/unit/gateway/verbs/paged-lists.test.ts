import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { type Stage, startStage } from '../../../harness/stage/stage.js';
import { type SendRequest, aGateway } from '../../../harness/stage/on-stage.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const namesOf = (body: { items: { metadata: { name: string } }[] }) => body.items.map(({ metadata }) => metadata.name);

async function aStage(...names: string[]) {
  const stage = await startStage();
  const { clock, controlPlane } = stage;
  const ask = aGateway(controlPlane, { clock });
  for (const name of names) await ask('POST', PATH, { metadata: { name, labels: { letter: name } }, data: { x: '1' } });
  return { stage, clock, ask };
}

/** The same cluster after a restart. */
async function restarted(after: Stage): Promise<SendRequest> {
  const { clock, controlPlane } = await startStage({ after });
  return aGateway(controlPlane, { clock });
}

test('pages stay at one revision while objects are created, updated and deleted', async (t) => {
  const { ask } = await aStage('a', 'c', 'e', 'g');
  const first = (await ask('GET', `${PATH}?limit=2`)).body;
  await ask('POST', PATH, { metadata: { name: 'd' } });
  await ask('DELETE', `${PATH}/e`);
  await ask('PATCH', `${PATH}/g`, { data: { x: '2' } }, { 'content-type': 'application/merge-patch+json' });
  const second = (await ask('GET', `${PATH}?limit=2&continue=${first.metadata.continue}`)).body;
  t.deepEqual(
    [namesOf(first), namesOf(second)],
    [
      ['a', 'c'],
      ['e', 'g'],
    ],
  );
  t.is(second.items[1].data.x, '1');
  t.is(second.metadata.resourceVersion, first.metadata.resourceVersion);
  t.deepEqual(namesOf((await ask('GET', PATH)).body), ['a', 'c', 'd', 'g']);
});

test('pages continue at their revision after a restart, despite writes before and after it', async (t) => {
  const { stage, ask } = await aStage('a', 'c', 'e', 'g', 'i');
  const first = (await ask('GET', `${PATH}?limit=2`)).body;
  const merge = { 'content-type': 'application/merge-patch+json' };
  await ask('POST', PATH, { metadata: { name: 'd' } });
  await ask('DELETE', `${PATH}/e`);
  await ask('POST', PATH, { metadata: { name: 'e' }, data: { x: 'another' } });
  await ask('PATCH', `${PATH}/g`, { data: { x: '2' } }, merge);
  const next = await restarted(stage);
  await next('PATCH', `${PATH}/g`, { data: { x: '3' } }, merge);
  await next('DELETE', `${PATH}/i`);
  const second = (await next('GET', `${PATH}?limit=2&continue=${first.metadata.continue}`)).body;
  const third = (await next('GET', `${PATH}?limit=2&continue=${second.metadata.continue}`)).body;
  t.deepEqual([namesOf(second), namesOf(third)], [['e', 'g'], ['i']]);
  t.deepEqual(
    second.items.map(({ data }: { data: { x: string } }) => data.x),
    ['1', '1'],
  );
  t.deepEqual(
    [second, third].map(({ metadata }) => metadata.resourceVersion),
    [first.metadata.resourceVersion, first.metadata.resourceVersion],
  );
  const exact = `${PATH}?resourceVersion=${first.metadata.resourceVersion}&resourceVersionMatch=Exact`;
  t.deepEqual(namesOf((await next('GET', exact)).body), ['a', 'c', 'e', 'g', 'i']);
});

test('a continue token expires by age even without writes, and the list resumes at a newer revision', async (t) => {
  const { clock, ask } = await aStage('a', 'b', 'c');
  const first = (await ask('GET', `${PATH}?limit=1`)).body;
  await clock.advance(299_000);
  const url = `${PATH}?limit=1&continue=${first.metadata.continue}`;
  const second = await ask('GET', url);
  t.deepEqual(namesOf(second.body), ['b']);
  await clock.advance(2_000);
  for (let i = 0; i < 5; i++) await nextTurn(); // The marker is committed.
  const expired = await ask('GET', url);
  t.deepEqual([expired.status, expired.body.reason], [410, 'Expired']);
  t.is(
    (await ask('GET', `${PATH}?continue=${second.body.metadata.continue}`)).status,
    410,
    'fetching a page does not extend the expiry',
  );
  const rest = (await ask('GET', `${PATH}?continue=${expired.body.metadata.continue}`)).body;
  t.deepEqual(namesOf(rest), ['b', 'c']);
  t.not(rest.metadata.resourceVersion, first.metadata.resourceVersion);
});

test('deletecollection honors selectors, limit and dry run, and returns the list', async (t) => {
  const { ask } = await aStage('a', 'b', 'c', 'd');
  const dry = await ask('DELETE', `${PATH}?dryRun=All`);
  t.deepEqual([dry.status, dry.body.kind, namesOf(dry.body).length], [200, 'ConfigMapList', 4]);
  t.is((await ask('GET', PATH)).body.items.length, 4);
  t.deepEqual(namesOf((await ask('DELETE', `${PATH}?labelSelector=letter%20in%20(b,c)`)).body), ['b', 'c']);
  const one = (await ask('DELETE', `${PATH}?limit=1`)).body;
  t.deepEqual([namesOf(one), typeof one.metadata.continue], [['a'], 'string']);
  t.is((await ask('DELETE', PATH, { preconditions: { uid: 'another' } })).status, 409);
  t.deepEqual(namesOf((await ask('DELETE', `${PATH}?fieldSelector=metadata.name%3Dd`)).body), ['d']);
  t.deepEqual((await ask('GET', PATH)).body.items, []);
});

test('PartialObjectMetadataList is served only for lists, and PartialObjectMetadata only for objects', async (t) => {
  const { ask } = await aStage('a');
  const as = (kind: string) => ({
    accept: `application/vnd.kubernetes.protobuf;as=${kind};g=meta.k8s.io;v=v1,application/json;as=${kind};g=meta.k8s.io;v=v1`,
  });
  const list = (await ask('GET', PATH, undefined, as('PartialObjectMetadataList'))).body;
  t.deepEqual(
    [list.kind, list.items[0].kind, list.items[0].data],
    ['PartialObjectMetadataList', 'PartialObjectMetadata', undefined],
  );
  t.is((await ask('GET', `${PATH}/a`, undefined, as('PartialObjectMetadata'))).body.kind, 'PartialObjectMetadata');
  t.is((await ask('GET', PATH, undefined, as('PartialObjectMetadata'))).status, 406);
  t.is((await ask('GET', `${PATH}/a`, undefined, as('PartialObjectMetadataList'))).status, 406);
  const both = `${as('PartialObjectMetadata').accept},application/json`;
  t.is((await ask('GET', PATH, undefined, { accept: both })).body.kind, 'ConfigMapList');
});
