/** PersistentVolumeClaims on a new cluster, whose default StorageClass creates directories on the nodes' disks. */
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ nodes: 2 });

const aClaim = (name: string, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec },
});

const aDatabase = (claim: string) =>
  aPod('db', {
    container: { volumeMounts: [{ name: 'data', mountPath: '/var/lib/db' }] },
    pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: claim } }] },
  });

check(
  'a claim without a class gets a volume on the node of its first pod, and both are deleted together',
  async (t, { k }) => {
    t.regex(await k.ok('get sc'), /standard \(default\) +troupe.dev\/folder +Delete +WaitForFirstConsumer +false/);
    await k.apply(aClaim('data'));
    t.regex(
      await until(
        () => k.ok('describe pvc data'),
        (text) => text.includes('WaitForFirstConsumer'),
      ),
      /StorageClass: +standard\nStatus: +Pending/,
    );
    await k.apply(aDatabase('data'));
    await k.ok('wait --for=condition=Ready pod/db --timeout=30s');
    const { volumeName } = (await k.get('pvc data')).spec;
    const { spec, status } = await k.get(`pv ${volumeName}`);
    t.is(status.phase, 'Bound');
    const [{ matchExpressions }] = spec.nodeAffinity.required.nodeSelectorTerms;
    const { nodeName } = (await k.get('pod db')).spec;
    t.deepEqual(matchExpressions, [{ key: 'kubernetes.io/hostname', operator: 'In', values: [nodeName] }]);
    t.regex(
      await k.ok('describe pvc data'),
      /ProvisioningSucceeded .*folder-provisioner +Successfully provisioned volume pvc-/,
    );
    await k.ok('delete pod db');
    await k.ok('delete pvc data --timeout=30s');
    await k.ok(`wait --for=delete pv/${volumeName} --timeout=30s`);
    t.pass();
  },
);

check('a claim that a local directory cannot satisfy is rejected, with the reason on the claim', async (t, { k }) => {
  await k.apply(aClaim('shared', { accessModes: ['ReadWriteMany'] }), aDatabase('shared'));
  const described = await until(
    () => k.ok('describe pvc shared'),
    (text) => text.includes('ProvisioningFailed'),
  );
  t.regex(described, /failed to provision volume with StorageClass "standard": .*cannot be ReadWriteMany/);
});

check('a deleted default StorageClass is not recreated after a restart', async (t, { k, troupe }) => {
  await k.ok('delete sc standard');
  await troupe.restartGateway();
  await k.apply(aClaim('late'));
  const described = await until(
    () => k.ok('describe pvc late'),
    (text) => text.includes('FailedBinding'),
  );
  t.regex(described, /no persistent volumes available for this claim and no storage class is set/);
  t.is(await k.ok('get sc -o name'), '');
});
