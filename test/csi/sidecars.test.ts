/**
 * Runs Kubernetes' test CSI driver with the standard sidecars on a real node. Volumes are provisioned, attached,
 * mounted, expanded and deleted, and Troupe is killed at each step of mounting and unmounting.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import {
  KUBERNETES_DRIVER as DRIVER,
  KubernetesDriver,
  csiBinariesDirectory,
} from '../harness/csi/kubernetes-driver.js';
import { TEST_IMAGE } from '../harness/images.js';
import { type KubectlSession, until } from '../harness/kubectl-session.js';
import { findSkipReason } from '../harness/on-cluster.js';
import { startTroupe, type TroupeProcess } from '../harness/troupe-process.js';

const why = csiBinariesDirectory
  ? await findSkipReason({ runtime: 'docker' })
  : 'npm run check:csi builds what it needs';
const check = why ? test.skip : test.serial;

const KUBELET = '/var/lib/kubelet';
const SOCKET = '/csi/csi.sock';

/** A sidecar container as in its upstream manifest, except that the binary comes from a hostPath volume. */
const sidecar = (name: string, args: readonly string[], more: object = {}) => ({
  name,
  image: TEST_IMAGE,
  command: [`/programs/${name}`, `--csi-address=${SOCKET}`, ...args],
  volumeMounts: [
    { name: 'programs', mountPath: '/programs', readOnly: true },
    { name: 'socket', mountPath: '/csi' },
    { name: 'registration', mountPath: '/registration' },
  ],
  ...more,
});

const podOf = (name: string, serviceAccountName: string, containers: readonly object[]) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    serviceAccountName,
    terminationGracePeriodSeconds: 0,
    containers,
    volumes: [
      { name: 'programs', hostPath: { path: csiBinariesDirectory } },
      { name: 'socket', hostPath: { path: `${KUBELET}/plugins/${DRIVER}`, type: 'DirectoryOrCreate' } },
      { name: 'registration', hostPath: { path: `${KUBELET}/plugins_registry`, type: 'Directory' } },
    ],
  },
});

/** The leader lease outlasts a Troupe restart. Otherwise the sidecars would lose it and exit, as designed. */
const elected = ['--leader-election', '--leader-election-lease-duration=60s', '--leader-election-renew-deadline=50s'];
const pods = [
  podOf('node', 'default', [
    sidecar('csi-node-driver-registrar', [`--kubelet-registration-path=${KUBELET}/plugins/${DRIVER}/csi.sock`]),
    sidecar('livenessprobe', ['--health-port=9808'], {
      livenessProbe: { httpGet: { path: '/healthz', port: 9808 }, periodSeconds: 2, failureThreshold: 30 },
    }),
  ]),
  podOf('provisioner', 'csi-provisioner', [sidecar('csi-provisioner', [...elected, '--default-fstype=ext4'])]),
  podOf('attacher', 'csi-attacher', [sidecar('csi-attacher', elected)]),
  podOf('resizer', 'csi-resizer', [sidecar('csi-resizer', elected)]),
];

const driverObjects = [
  { apiVersion: 'storage.k8s.io/v1', kind: 'CSIDriver', metadata: { name: DRIVER }, spec: { fsGroupPolicy: 'File' } },
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'mock' },
    provisioner: DRIVER,
    allowVolumeExpansion: true,
    volumeBindingMode: 'WaitForFirstConsumer',
  },
];

const claim = (name: string, size = '1Gi') => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: { storageClassName: 'mock', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: size } } },
});

const user = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsUser: 1000, fsGroup: 2000 },
    containers: [
      {
        name: 'main',
        image: TEST_IMAGE,
        command: ['sleep', '10000'],
        volumeMounts: [{ name: 'disk', mountPath: '/disk' }],
      },
    ],
    volumes: [{ name: 'disk', persistentVolumeClaim: { claimName: name } }],
  },
});

const mountsOf = (volume: string): number =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => line.split(' ')[4]?.includes(`/kubernetes.io~csi/${volume}/`)).length;

async function startDriver(t: ExecutionContext, troupe: TroupeProcess): Promise<KubernetesDriver> {
  const k = troupe.kubectl;
  for (const name of ['csi-provisioner', 'csi-attacher', 'csi-resizer'])
    await k.ok(['apply', '-f', path.join(csiBinariesDirectory!, `${name}.yaml`)]);
  await k.apply(...driverObjects, ...pods);
  await until(
    async () => readdirSync(KUBELET).includes('plugins_registry'),
    (exists) => exists,
  );
  const driver = new KubernetesDriver(KUBELET, path.join(troupe.dataDirectory, 'disks'));
  t.teardown(() => driver.stop());
  driver.serve();
  await until(
    async () => (await k.run('get csinodes -o jsonpath={.items[*].spec.drivers[*].name}')).stdout,
    (names) => names === DRIVER,
    90_000,
  );
  return driver;
}

const volumeOf = (k: KubectlSession, name: string) => k.ok(`get pvc ${name} -o jsonpath={.spec.volumeName}`);

async function isGone(k: KubectlSession, what: string): Promise<void> {
  await until(
    async () => (await k.run(`get ${what} -o name`)).stdout,
    (left) => left === '',
    60_000,
  );
}

check(
  `CSI sidecars provision, attach, expand and delete volumes, and crashes lose or leak no mounts${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    const k = troupe.kubectl;
    const driver = await startDriver(t, troupe);

    await k.apply(claim('steady'), user('steady'));
    await k.ok('wait --for=condition=Ready pod/steady --timeout=90s');
    await k.ok(['exec', 'steady', '--', 'sh', '-c', 'echo kept > /disk/file']);
    const steady = await volumeOf(k, 'steady');
    const [{ status }] = (await k.get('volumeattachments')).items;
    t.like(status, { attached: true });

    await k.ok(['patch', 'pvc', 'steady', '-p', '{"spec":{"resources":{"requests":{"storage":"200Gi"}}}}']);
    await until(
      () => k.ok('get pvc steady -o jsonpath={.status.capacity.storage}'),
      (size) => size === '200Gi',
      90_000,
    );
    t.true(driver.calls.includes('expand'));

    /** Kills and restarts Troupe when the driver reaches `point`. */
    const killedAt = async (point: string, act: () => Promise<unknown>) => {
      const reached = Promise.withResolvers<void>();
      const restarted = Promise.withResolvers<void>();
      driver.hooks.at = (now) => {
        if (now !== point) return;
        reached.resolve();
        return restarted.promise;
      };
      await act();
      await reached.promise;
      driver.hooks.at = undefined as never;
      await troupe.crash();
      restarted.resolve();
      t.deepEqual([await k.ok('exec steady -- cat /disk/file'), mountsOf(steady)], ['kept\n', 1], point);
    };
    for (const point of ['stage before', 'stage after', 'publish before', 'publish after']) {
      await killedAt(point, () => k.apply(claim('guest'), user('guest')));
      await k.ok('wait --for=condition=Ready pod/guest --timeout=90s');
      const volume = await volumeOf(k, 'guest');
      t.is(await k.ok('exec guest -- cat /disk/name'), volume);
      t.is(mountsOf(volume), 1, point);
      const back = point.replace(/(stage|publish)/, 'un$1');
      await killedAt(back, () => k.ok('delete pod guest --wait=false'));
      await isGone(k, 'pod guest --ignore-not-found');
      t.is(mountsOf(volume), 0, back);
      await k.ok('delete pvc guest --timeout=60s');
      await isGone(k, `pv ${volume} --ignore-not-found`);
    }
    await k.ok('delete pod steady --timeout=60s');
    await isGone(k, 'volumeattachments');
    await k.ok('delete pvc steady --timeout=60s');
    await isGone(k, `pv ${steady} --ignore-not-found`);
    t.deepEqual(readdirSync(path.join(KUBELET, 'pods')), []);
  },
);
