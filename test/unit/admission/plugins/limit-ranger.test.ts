import test from 'ava';
import { Admission } from '../../../../runtime/writes/admission.js';
import { limitRanger } from '../../../../admission/plugins/limit-ranger.js';
import { pod as definition } from '../../../../schemas/kinds/pod/pod.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { FakeCache } from '../../../harness/stage/gateway-fakes.js';

const CORE = '/api/v1/namespaces/default';
const aRange = (...limits: object[]) => ({
  apiVersion: 'v1',
  kind: 'LimitRange',
  metadata: { name: 'r', namespace: 'default' },
  spec: { limits },
});
const aPod = (name: string, resources: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { automountServiceAccountToken: false, containers: [{ name: 'c', image: 'app:1', resources }] },
});
const merge = { 'content-type': 'application/merge-patch+json' };

test('the current LimitRange of a namespace applies to pod creates and resizes', async (t) => {
  const api = await ApiStage.start(t, { controllers: ['service-account-controller'] });
  const pods = `${CORE}/pods`;
  const create = async (name: string, resources?: object) => api.request('POST', pods, aPod(name, resources));
  await api.until(async () => (await create('early')).status === 201);
  await api.ok('POST', `${CORE}/limitranges`, aRange({ type: 'Container', max: { cpu: '2' } }));
  const given = await create('given');
  t.deepEqual(given.body.spec.containers[0].resources, { requests: { cpu: '2' }, limits: { cpu: '2' } });
  t.is(given.body.status.qosClass, 'Burstable');
  t.regex(given.body.metadata.annotations['kubernetes.io/limit-ranger'], /^LimitRanger plugin set: cpu request for/);
  const refused = await create('big', { limits: { cpu: '3' } });
  const why = 'maximum cpu usage per Container is 2, but limit is 3';
  t.deepEqual([refused.status, refused.body.message], [403, `pods "big" is forbidden: ${why}`]);
  const grown = { spec: { containers: [{ name: 'c', resources: { limits: { cpu: '3' }, requests: { cpu: '3' } } }] } };
  const strategic = { 'content-type': 'application/strategic-merge-patch+json' };
  const resized = await api.request('PATCH', `${pods}/given/resize`, grown, strategic);
  t.deepEqual([resized.status, resized.body.message], [403, `pods "given" is forbidden: ${why}`]);
  t.is((await api.request('PATCH', `${pods}/early`, { metadata: { labels: { a: 'b' } } }, merge)).status, 200);
  await api.ok('DELETE', `${CORE}/limitranges/r`);
  t.is((await create('big', { limits: { cpu: '3' } })).status, 201);
});

test('PersistentVolumeClaims are checked against a LimitRange on create and on update', async (t) => {
  const api = await ApiStage.start(t);
  const claims = `${CORE}/persistentvolumeclaims`;
  const claim = (name: string, storage: string) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name },
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage } } },
  });
  await api.ok('POST', claims, claim('old', '9Gi'));
  await api.ok('POST', `${CORE}/limitranges`, aRange({ type: 'PersistentVolumeClaim', max: { storage: '4Gi' } }));
  const why = 'is forbidden: maximum storage usage per PersistentVolumeClaim is 4Gi, but request is 9Gi';
  const { status, body } = await api.request('POST', claims, claim('new', '9Gi'));
  t.deepEqual([status, body.message], [403, `persistentvolumeclaims "new" ${why}`]);
  const changed = await api.request('PATCH', `${claims}/old`, { metadata: { labels: { a: 'b' } } }, merge);
  t.deepEqual([changed.status, changed.body.message], [403, `persistentvolumeclaims "old" ${why}`]);
});

test('LimitRanger skips pods while there are no LimitRanges', async (t) => {
  const cache = new FakeCache();
  let isLoaded = false;
  const load = async () => {
    isLoaded = true;
    return cache;
  };
  const caches: any = { loaded: () => (isLoaded ? cache : undefined), of: load };
  const admission = new Admission([limitRanger(caches)]);
  const isSeen = () => admission.pluginsFor(definition, 'CREATE', '') !== undefined;
  t.true(isSeen(), 'the LimitRanges are not loaded yet');
  await new Promise(setImmediate);
  t.false(isSeen());
  const range: any = aRange();
  cache.put(range);
  t.true(isSeen());
  cache.remove('default/r');
  t.false(isSeen());
});
