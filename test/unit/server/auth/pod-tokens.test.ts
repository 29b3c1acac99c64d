import { generateKeyPairSync } from 'node:crypto';
import test from 'ava';
import { podTokens } from '../../../../server/auth/pod-tokens.js';
import { ServiceAccountTokens } from '../../../../gateway/access/service-account-tokens.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { startStage } from '../../../harness/stage/stage.js';

test('a pod token issued to a node identifies the pod and the node', async (t) => {
  const { controlPlane, clock } = await startStage();
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'default' } };
  await controlPlane.ensure([account, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a' } }]);
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const tokens = new ServiceAccountTokens(privateKey, clock, new SystemRandom(), () => true);
  const { token } = await podTokens(tokens, controlPlane.caches).issue({
    namespace: 'default',
    serviceAccount: 'default',
    pod: { name: 'web', uid: 'u' },
    nodeName: 'a',
    audiences: [],
    expirationSeconds: 3_607,
  });
  const node = controlPlane.caches.loaded('nodes')!.get('a')!;
  t.like((await tokens.verify(token))?.extra, {
    'authentication.kubernetes.io/pod-name': ['web'],
    'authentication.kubernetes.io/node-name': ['a'],
    'authentication.kubernetes.io/node-uid': [node.uid],
  });
});
