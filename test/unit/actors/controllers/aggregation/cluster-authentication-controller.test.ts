import test from 'ava';
import { ClusterAuthenticationController } from '../../../../../actors/controllers/aggregation/cluster-authentication-controller.js';
import { frontProxy } from '../../../../../simulator/cluster/stand-ins.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

test('extension-apiserver-authentication publishes the front proxy CA, replacing a stored cluster CA', async (t) => {
  const stage = new Stage();
  const name = 'extension-apiserver-authentication';
  const place = { name, namespace: 'kube-system' };
  stage.store.put('configmaps', { metadata: place, data: { 'requestheader-client-ca-file': 'cluster CA' } });
  const controller = new ClusterAuthenticationController('cluster CA', frontProxy);
  await stage.start(controller);
  const isTold = async () => {
    await stage.run(controller);
    t.like(stage.get('configmaps', 'kube-system', name).data, {
      'client-ca-file': 'cluster CA',
      'requestheader-client-ca-file': 'front proxy CA',
      'requestheader-allowed-names': '["front-proxy-client"]',
    });
  };
  await isTold();
  stage.store.remove('configmaps', `kube-system/${name}`);
  await isTold();
});
