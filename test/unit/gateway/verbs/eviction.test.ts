import test from 'ava';
import { builtInType } from '../../../../schemas/encoding/body-type.js';
import { decodeObject } from '../../../../schemas/encoding/decode-object.js';
import { formatOf } from '../../../../schemas/encoding/media-types.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';
import { body, bytes } from '../../schemas/encoding/protobuf/encode.js';

const CORE = '/api/v1/namespaces/default';

test('an Eviction is accepted in policy/v1 and policy/v1beta1, and rejected in other versions', async (t) => {
  const api = await ApiStage.start(t);
  await api.ok('POST', `${CORE}/serviceaccounts`, { metadata: { name: 'default' } });
  const evict = async (apiVersion: string | undefined) => {
    const name = `p${apiVersion?.split('/')[1] ?? ''}`;
    await api.ok('POST', `${CORE}/pods`, { ...minimalObjects['pods'], metadata: { name } });
    const eviction = { apiVersion, kind: 'Eviction', metadata: { name, namespace: 'default' } };
    const { status, body: answer } = await api.request('POST', `${CORE}/pods/${name}/eviction`, eviction);
    const exists = (await api.request('GET', `${CORE}/pods/${name}`)).status === 200;
    return [status, exists, answer.status === 'Failure' ? answer.message : ''];
  };
  for (const version of ['policy/v1', 'policy/v1beta1', undefined]) t.deepEqual(await evict(version), [201, false, '']);
  const why = 'the API version in the data (policy/v2) does not match the expected API version (policy/v1)';
  t.deepEqual(await evict('policy/v2'), [400, true, why]);
});

test('a protobuf body in an older API version is decoded as the current version', (t) => {
  const type = { ...builtInType('io.k8s.api.policy.v1.Eviction'), formerVersions: ['policy/v1beta1'] };
  const sent = body('policy/v1beta1', 'Eviction', bytes(1, bytes(1, 'p')));
  const format = formatOf('application/vnd.kubernetes.protobuf', type)!;
  const { object } = decodeObject(sent, format, type, 'Strict');
  t.deepEqual(JSON.parse(JSON.stringify(object)), {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name: 'p' },
  });
});
