/** The limits and corrections that `npm run check -- fields` has led to. Its short form only samples them. */
import test from 'ava';
import { checkManagersSize, checkObjectSize } from '../../../actors/resources/object-size.js';
import { authenticated } from '../../../gateway/access/user.js';
import { setOfText, textOfSet } from '../../../schemas/apply/field-set-text.js';
import { configMap } from '../../../schemas/kinds/core/config-map.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { TextCache } from '../../../schemas/meta/text-cache.js';
import { bodyInputs } from '../../integration/fields/body-inputs.js';
import { filled } from '../../integration/fields/hostile-values.js';
import { ApiStage } from '../../harness/stage/api-stage.js';
import { minimalObjects } from '../../harness/fixtures/minimal-objects.js';

const ADMIN = authenticated({ name: 'admin', groups: ['system:masters'] });
const CORE = '/api/v1/namespaces/default';
const MERGE = { 'content-type': 'application/merge-patch+json' };
const metadata = { name: 'x' };
const keys = (count: number, prefix?: string) => filled(false, count, () => '', prefix);

test('a body with too many values gets 413 in every format', async (t) => {
  const { core } = await ApiStage.start(t);
  for (const input of bodyInputs.filter(({ title }) => /empty containers|aliases/.test(title))) {
    const { method, path, headers = {}, body } = input.calls('x')[0]!;
    const response = await core.server.handle({ method, target: path, headers, body: body as Buffer, identity: ADMIN });
    t.is(response.status, 413, input.title);
  }
});

test('commas and brackets in a string are no values', async (t) => {
  const api = await ApiStage.start(t);
  t.is((await api.request('POST', `${CORE}/configmaps`, { metadata, data: { a: '",['.repeat(250_000) } })).status, 201);
});

test('patches cannot make an object grow beyond the limit', async (t) => {
  const api = await ApiStage.start(t);
  await api.ok('POST', `${CORE}/configmaps`, { metadata, data: keys(10_000) });
  await t.throwsAsync(api.ok('PATCH', `${CORE}/configmaps/x`, { data: { a: '' } }, MERGE), {
    message: /^413 .* would have 10001 items in long lists and maps, but the limit is 10000$/,
  });
});

test('a larger object from an earlier version can still change', (t) => {
  const [before, after] = [20_000, 20_001].map((count) => ({ metadata, data: keys(count) }) as unknown as KubeObject);
  t.notThrows(() => checkObjectSize(after!, before, configMap));
  t.throws(() => checkObjectSize(after!, undefined, configMap));
  const managers = JSON.stringify([{ fieldsV1: keys(40_000, 'f:') }]);
  t.notThrows(() => checkManagersSize(managers, managers));
  t.throws(() => checkManagersSize(managers, ''), { message: /managedFields would have 40000 items/ });
});

test('a pod has a limited number of containers, and its errors are bounded', async (t) => {
  const api = await ApiStage.start(t);
  await api.ok('POST', `${CORE}/serviceaccounts`, { metadata: { name: 'default' } });
  const create = async (spec: object) => (await api.request('POST', `${CORE}/pods`, { metadata, spec })).body;
  t.regex(
    (await create({ containers: filled(true, 129, () => ({})) })).message,
    /129 containers, but the limit is 128/,
  );
  const topologySpreadConstraints = filled(true, 129, () => ({}));
  t.regex((await create({ containers: [{}], topologySpreadConstraints })).message, /129 pod affinity terms and spread/);
  t.is((await create({ volumes: filled(true, 2_000, () => ({})) })).details.causes.length, 1_000);
  t.true((await create({ hostname: 'a'.repeat(100_000) })).message.length < 10_000);
});

test('a Job without a name is invalid', async (t) => {
  const api = await ApiStage.start(t);
  t.is((await api.request('POST', '/apis/batch/v1/namespaces/default/jobs', minimalObjects['jobs.batch'])).status, 422);
});

test('the managedFields of the deepest custom resource can be read again', (t) => {
  const text = `${'{"f:a":'.repeat(1_000)}{}${'}'.repeat(1_000)}`;
  t.is(textOfSet(setOfText(text)), text);
});

test('a cache does not collect long keys', (t) => {
  const cache = new TextCache<number>(100);
  const long = ['a', 'b', 'c'].map((letter) => letter.repeat(3_000_000));
  for (const key of long) cache.set(key, 1);
  t.deepEqual(
    long.map((key) => cache.get(key)),
    [undefined, undefined, 1],
  );
});
