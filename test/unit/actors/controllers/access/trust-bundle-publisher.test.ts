import test from 'ava';
import { TrustBundlePublisher } from '../../../../../actors/controllers/access/trust-bundle-publisher.js';
import { makeCa } from '../../../../harness/servers/pod-signer.js';
import { startStage } from '../../../../harness/stage/stage.js';
import { settle } from '../../../../harness/stage/manual-clock.js';

const BUNDLES = 'clustertrustbundles.certificates.k8s.io';
const signerName = 'kubernetes.io/kube-apiserver-serving';

test("the cluster CA's bundle replaces that of an earlier CA, and returns when it is deleted", async (t) => {
  const { controlPlane, clock } = await startStage();
  t.teardown(() => controlPlane.stop());
  const client = controlPlane.clientFor('test');
  await client.create(BUNDLES, {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'ClusterTrustBundle',
    metadata: { name: 'kubernetes.io:kube-apiserver-serving:earlier' },
    spec: { signerName, trustBundle: makeCa('earlier').certificatePem },
  });
  const trustBundle = makeCa('current').certificatePem;
  await controlPlane.run([], [new TrustBundlePublisher(trustBundle)]);
  const settled = async () => {
    for (let i = 0; i < 20; i++) await clock.advance(100).then(settle);
    return controlPlane.caches.loaded(BUNDLES)!.list();
  };
  const specsOf = (entries: Awaited<ReturnType<typeof settled>>) => entries.map(({ object }) => object['spec']);
  const published = await settled();
  t.deepEqual(specsOf(published), [{ signerName, trustBundle }]);
  await client.delete(BUNDLES, published[0]!.name);
  t.deepEqual(specsOf(await settled()), [{ signerName, trustBundle }]);
});
