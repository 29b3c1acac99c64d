import test from 'ava';
import { refuseFederatedRun } from '../../../../compose/operate/one-off-pod.js';

const check = (namespace: object | undefined) =>
  refuseFederatedRun({ namespace: 'shop', find: async () => namespace } as never, 'db');
const labeled = (value: string) => ({ metadata: { labels: { 'troupe.dev/federated': value } } });

test('stack run is refused in a federated namespace, and in no other', async (t) => {
  await t.throwsAsync(check(labeled('true')), { message: /federated namespace shop.*stack exec db COMMAND/ });
  for (const namespace of [labeled('sites'), { metadata: {} }, undefined]) await t.notThrowsAsync(check(namespace));
});
