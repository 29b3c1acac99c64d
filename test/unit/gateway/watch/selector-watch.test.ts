import test from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const MAPS = '/api/v1/namespaces/default/configmaps';
const MERGE = { 'content-type': 'application/merge-patch+json' };

test('an object that stops matching is DELETED with its old content and the new resourceVersion', async (t) => {
  const api = await ApiStage.start(t);
  const created = await api.ok('POST', MAPS, { metadata: { name: 'a', labels: { app: 'x' } }, data: { k: 'old' } });
  const query = `watch=1&labelSelector=app%3Dx&resourceVersion=${created.metadata.resourceVersion}`;
  const live = await api.watch(`${MAPS}?${query}`);
  await new Promise(setImmediate);
  const change = { metadata: { labels: { app: 'y' } }, data: { k: 'new' } };
  const changed = await api.ok('PATCH', `${MAPS}/a`, change, MERGE);
  await api.until(() => live.events.length > 0);
  const [event] = live.events;
  t.is(event?.type, 'DELETED');
  t.deepEqual(
    { ...event!.object, metadata: { ...event!.object.metadata, resourceVersion: '' } },
    { ...created, metadata: { ...created.metadata, resourceVersion: '' } },
  );
  t.is(event!.object.metadata.resourceVersion, changed.metadata.resourceVersion);
});
