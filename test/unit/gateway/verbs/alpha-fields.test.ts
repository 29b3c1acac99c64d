import test from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const TEMPLATES = '/api/v1/namespaces/default/podtemplates';
const withVolume = (emptyDir: object) => ({
  apiVersion: 'v1',
  kind: 'PodTemplate',
  metadata: { name: 'a' },
  template: { spec: { containers: [{ name: 'c', image: 'app:1' }], volumes: [{ name: 'v', emptyDir }] } },
});

const WRITES = {
  create: ['POST', `${TEMPLATES}?`, 'application/json'],
  update: ['PUT', `${TEMPLATES}/a?`, 'application/json'],
  'merge patch': ['PATCH', `${TEMPLATES}/a?`, 'application/merge-patch+json'],
  'strategic merge patch': ['PATCH', `${TEMPLATES}/a?`, 'application/strategic-merge-patch+json'],
  apply: ['PATCH', `${TEMPLATES}/a?fieldManager=test&`, 'application/apply-patch+yaml'],
} as const;

for (const [write, [method, target, type]] of Object.entries(WRITES))
  test(`${write} drops an alpha field with a warning, even with strict validation`, async (t) => {
    const api = await ApiStage.start(t);
    if (write !== 'create') await api.ok('POST', TEMPLATES, withVolume({}));
    const body = withVolume({ mode: 0o700 });
    const answer = await api.request(method, `${target}fieldValidation=Strict`, body, { 'content-type': type });
    t.deepEqual(answer.body.template?.spec.volumes, [{ name: 'v', emptyDir: {} }], answer.body.message);
    t.regex(String(answer.headers['warning']), /template\.spec\.volumes\[0\]\.emptyDir\.mode/);
  });

test('an alpha field of the wrong type is refused', async (t) => {
  const api = await ApiStage.start(t);
  t.is((await api.request('POST', TEMPLATES, withVolume({ mode: 'rwx' }))).status, 400);
});
