/** Starts Kubernetes' test CSI driver with the standard sidecars, and describes claims and pods that use it. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { until } from '../../../harness/deadlines.js';
import {
  KUBERNETES_DRIVER as DRIVER,
  KubernetesDriver,
  csiBinariesDirectory,
} from '../../../harness/servers/csi/kubernetes-driver.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../../harness/cluster/on-cluster.js';
import type { TroupeProcess } from '../../../harness/cluster/troupe-process.js';

const why = csiBinariesDirectory
  ? await findSkipReason({ runtime: 'docker' })
  : 'npm run check -- csi builds what it needs';

/** Skips the test, with the reason, unless the programs are built. */
export const check = (title: string, run: (t: ExecutionContext) => Promise<void>): void =>
  why ? test.skip(`${title} (skipped: ${why})`, run) : test.serial(title, run);

export const KUBELET = '/var/lib/kubelet';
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
const nodePod = (...more: readonly object[]) =>
  podOf('node', 'default', [
    sidecar('csi-node-driver-registrar', [`--kubelet-registration-path=${KUBELET}/plugins/${DRIVER}/csi.sock`]),
    ...more,
  ]);
const liveness = sidecar('livenessprobe', ['--health-port=9808'], {
  livenessProbe: { httpGet: { path: '/healthz', port: 9808 }, periodSeconds: 2, failureThreshold: 30 },
});
const controllerPod = (name: string, ...args: readonly string[]) =>
  podOf(name, name, [sidecar(name, [...elected, ...args])]);
const provisioner = controllerPod('csi-provisioner', '--default-fstype=ext4');
const snapshotController = podOf('snapshot-controller', 'snapshot-controller', [
  sidecar('snapshot-controller', [], { command: ['/programs/snapshot-controller', ...elected] }),
]);

/** The upstream manifests, and the pods, of each test. */
const SETS = {
  attached: {
    manifests: ['csi-provisioner', 'csi-attacher', 'csi-resizer'],
    pods: [nodePod(liveness), provisioner, controllerPod('csi-attacher'), controllerPod('csi-resizer')],
  },
  snapshots: {
    manifests: ['csi-provisioner', 'snapshots'],
    pods: [
      nodePod(),
      provisioner,
      controllerPod('csi-snapshotter'),
      { ...snapshotController, metadata: { ...snapshotController.metadata, namespace: 'kube-system' } },
    ],
  },
};

const driverObjects = (attachRequired: boolean) => [
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'CSIDriver',
    metadata: { name: DRIVER },
    spec: { fsGroupPolicy: 'File', attachRequired },
  },
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'mock' },
    provisioner: DRIVER,
    allowVolumeExpansion: true,
    volumeBindingMode: 'WaitForFirstConsumer',
  },
];

export const claim = (name: string, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: {
    storageClassName: 'mock',
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Gi' } },
    ...more,
  },
});

export const user = (name: string) => ({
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

export async function startDriver(
  t: ExecutionContext,
  troupe: TroupeProcess,
  set: keyof typeof SETS,
): Promise<KubernetesDriver> {
  const k = troupe.kubectl;
  const [{ manifests, pods }, isAttached] = [SETS[set], set === 'attached'];
  for (const name of manifests) await k.ok(['apply', '-f', path.join(csiBinariesDirectory!, `${name}.yaml`)]);
  await k.apply(...driverObjects(isAttached), ...pods);
  await until(
    async () => readdirSync(KUBELET).includes('plugins_registry'),
    (exists) => exists,
  );
  const driver = new KubernetesDriver(KUBELET, path.join(troupe.dataDirectory, 'disks'));
  t.teardown(() => driver.stop());
  driver.serve(...(isAttached ? [] : (['unattached'] as const)));
  await until(
    async () => (await k.run('get csinodes -o jsonpath={.items[*].spec.drivers[*].name}')).stdout,
    (names) => names === DRIVER,
    90_000,
  );
  return driver;
}

export const volumeOf = (k: KubectlSession, name: string) => k.ok(`get pvc ${name} -o jsonpath={.spec.volumeName}`);

export async function isGone(k: KubectlSession, what: string): Promise<void> {
  await until(
    async () => (await k.run(`get ${what} -o name`)).stdout,
    (left) => left === '',
    60_000,
  );
}
