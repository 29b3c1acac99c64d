import test from 'ava';
import type { ActorResourceClient } from '../../../../runtime/writes/actor-resource-client.js';
import type { WriteTarget } from '../../../../schemas/messages/resource.js';
import { startStage } from '../../../harness/stage/stage.js';

const type = 'replicationcontrollers';
const KEY = 'default/web';

const sizeTo = (client: ActorResourceClient, replicas: number, target: WriteTarget = '', more: object = {}) =>
  client.patch(type, KEY, { patchType: 'merge', patch: { spec: { replicas } }, target, fieldManager: 'me', ...more });

test('changing replicas returns a warning while an autoscaler manages the field', async (t) => {
  const { controlPlane } = await startStage();
  const user = controlPlane.clientFor('gateway').as({ username: 'u', groups: [], class: 'user' });
  const autoscaler = controlPlane.clientFor('horizontal-pod-autoscaler');
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'c', image: 'x' }] } };
  const metadata = { name: 'web', namespace: 'default' };
  await user.create(type, { apiVersion: 'v1', kind: 'ReplicationController', metadata, spec: { template } });
  t.deepEqual((await sizeTo(user, 2)).warnings, []);
  const scale = { patchType: 'merge', patch: { spec: { replicas: 5 } }, target: 'scale' } as const;
  t.deepEqual((await autoscaler.patch(type, KEY, scale)).warnings, []);
  t.deepEqual((await sizeTo(user, 5)).warnings, [], 'nothing changes');
  const warned = /^spec\.replicas: this field is managed by an autoscaler/;
  for (const target of ['', 'scale'] as const) {
    const [warning = ''] = (await sizeTo(user, 2, target, { dryRun: true })).warnings;
    t.regex(warning, warned);
  }
  await sizeTo(user, 3);
  t.deepEqual((await sizeTo(user, 2)).warnings, [], 'the user now manages the field');
});
