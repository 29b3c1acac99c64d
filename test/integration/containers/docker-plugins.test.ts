/**
 * Vendor plugins on a real node: a CSI driver with pods that use its volumes, and a device plugin with a container that
 * uses its devices.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { SystemClock } from '../../../runtime/process/clock.js';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { DRIVER } from '../../harness/servers/csi/directory-driver.js';
import { TestDevicePlugin } from '../../harness/servers/device-plugin.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const isRoot = process.getuid?.() === 0;
const why =
  (await findSkipReason({ runtime: 'docker' })) ?? (isRoot ? undefined : 'storage drivers need a node that is root');
const check = why ? test.skip : test.serial;

const program = fileURLToPath(new URL('../../harness/servers/csi/main.js', import.meta.url));
const KUBELET = '/var/lib/kubelet';

/**
 * The registrar sidecar of a CSI driver. Its hostPath volume makes the node prepare for drivers. The driver itself runs
 * outside the pod, because not every test machine can run privileged containers.
 */
const registrar = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'registrar' },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: 'main',
        image: TEST_IMAGE,
        command: ['sleep', '10000'],
        volumeMounts: [{ name: 'sockets', mountPath: '/registration' }],
      },
    ],
    volumes: [{ name: 'sockets', hostPath: { path: `${KUBELET}/plugins_registry`, type: 'Directory' } }],
  },
};

function startDriver(t: ExecutionContext, data: string): () => Promise<unknown> {
  const driver = spawn(process.execPath, [program, KUBELET, data], { stdio: 'inherit' });
  const ended = once(driver, 'exit');
  const stop = () => {
    driver.kill();
    return ended;
  };
  t.teardown(stop);
  return stop;
}

const reader = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'reader' },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: 'main',
        image: TEST_IMAGE,
        command: ['sleep', '10000'],
        volumeMounts: [
          { name: 'disk', mountPath: '/disk' },
          { name: 'disk', mountPath: '/part', subPath: 'part' },
          { name: 'scratch', mountPath: '/scratch' },
        ],
      },
    ],
    volumes: [
      { name: 'disk', persistentVolumeClaim: { claimName: 'disk' } },
      { name: 'scratch', csi: { driver: DRIVER } },
    ],
  },
};

/** Creates the objects that the external-provisioner and the external-attacher would write. */
async function playSidecars(k: KubectlSession): Promise<void> {
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  await k.apply({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'CSIDriver',
    metadata: { name: DRIVER },
    spec: { volumeLifecycleModes: ['Persistent', 'Ephemeral'], podInfoOnMount: true },
  });
  await k.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'disk-1' },
    spec: { ...common, capacity: { storage: '1Gi' }, csi: { driver: DRIVER, volumeHandle: 'disk-1' } },
  });
  await k.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'disk' },
    spec: { ...common, resources: { requests: { storage: '1Gi' } } },
  });
}

check(
  `CSI volumes survive restarts of the driver and of Troupe, and are cleaned up${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    const k = troupe.kubectl;
    await playSidecars(k);
    await k.apply(registrar);
    await k.ok('wait --for=condition=Ready pod/registrar --timeout=60s');
    const disks = path.join(troupe.dataDirectory, 'disks');
    const stopDriver = startDriver(t, disks);
    await k.apply(reader);
    const attachment = await until(
      async () => (await k.run('get volumeattachment -o name')).stdout.trim(),
      (name) => name !== '',
      60_000,
    );
    const attached = '{"status":{"attached":true}}';
    await k.ok(['patch', attachment, '--subresource', 'status', '--type', 'merge', '-p', attached]);
    await k.ok('wait --for=condition=Ready pod/reader --timeout=60s');
    t.is(await k.ok('exec reader -- cat /disk/name'), 'disk-1');
    t.regex(await k.ok('exec reader -- cat /scratch/name'), /^csi-/);
    await k.ok('exec reader -- touch /part/kept');
    const [{ spec }] = (await k.get('csinodes')).items;
    t.like(spec.drivers[0], { name: DRIVER, nodeID: 'machine-1', allocatable: { count: 7 } });
    await stopDriver();
    await troupe.crash();
    t.is(await k.ok('exec reader -- ls /disk/part'), 'kept\n');
    startDriver(t, disks);
    await k.ok('delete pod reader --timeout=60s');
    await until(
      async () => readdirSync(path.join(KUBELET, 'pods')),
      (left) => left.length === 0,
    );
    t.notRegex(readFileSync('/proc/self/mountinfo', 'utf8'), /kubernetes\.io.csi/);
    await until(
      async () => (await k.run('get volumeattachment -o name')).stdout,
      (left) => left === '',
      30_000,
    );
  },
);

check("a plugin's devices appear on the node, and a container gets as many as it requests", async (t) => {
  const k = (await startTroupe(t, { runtime: 'docker' })).kubectl;
  await k.apply(registrar); // A device plugin's pod mounts a sibling directory.
  await k.ok('wait --for=condition=Ready pod/registrar --timeout=60s');
  const plugin = new TestDevicePlugin(path.join(KUBELET, 'device-plugins'), 'example.com/toy', ['a', 'b'], '/dev/full');
  t.teardown(() => plugin.stop());
  await plugin.start(new SystemClock());
  await k.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'player' },
    spec: {
      restartPolicy: 'Never',
      containers: [
        {
          name: 'main',
          image: TEST_IMAGE,
          command: ['sh', '-c', 'echo $TOYS; echo x > /dev/toy'],
          resources: { limits: { 'example.com/toy': 2 } },
        },
      ],
    },
  });
  await k.ok('wait --for=jsonpath={.status.phase}=Failed pod/player --timeout=60s');
  const logs = await k.ok('logs player');
  t.regex(logs, /^(a,b|b,a)$/m);
  t.regex(logs, /No space left on device$/m); // The device is /dev/full.
});

const sleeper = { image: TEST_IMAGE, command: ['sleep', '10000'] };

/** Has a scratch volume, a claim of the default class, and a token that only its owner may read. */
const application = [
  {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  },
  aPod('app', {
    ...sleeper,
    container: { volumeMounts: ['scratch', 'data', 'login'].map((name) => ({ name, mountPath: `/${name}` })) },
    pod: {
      securityContext: { runAsUser: 1_000 },
      volumes: [
        { name: 'scratch', emptyDir: {} },
        { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
        { name: 'login', projected: { defaultMode: 0o400, sources: [{ serviceAccountToken: { path: 'token' } }] } },
      ],
    },
  }),
];

/** Velero's node agent mounts the directory of all pods in this way, and its data mover a single volume. */
const mounting = (name: string, below: string) =>
  aPod(name, {
    ...sleeper,
    container: { volumeMounts: [{ name: 'pods', mountPath: '/host_pods', mountPropagation: 'HostToContainer' }] },
    pod: { volumes: [{ name: 'pods', hostPath: { path: `${KUBELET}/pods${below}` } }] },
  });

check(
  `a backup agent reads and restores volumes where the kubelet keeps them, and a pod reads its token${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    const k = troupe.kubectl;
    const start = async (...objects: readonly object[]) => {
      await k.apply(...objects);
      await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
    };
    const inBackup = (script: string) => k.ok(['exec', 'backup', '--', 'sh', '-c', script]);
    const directoryOfApp = async () => `/host_pods/${(await k.get('pod app')).metadata.uid}`;
    await start(...application);
    t.regex(await k.ok('exec app -- cat /login/token'), /^ey/);
    await k.ok('exec app -- touch /scratch/marker /data/marker');
    await start(mounting('backup', ''));
    const { volumeName } = (await k.get('pvc data')).spec;
    const first = await directoryOfApp();
    t.is(
      await inBackup(`cd ${first}/volumes; ls */*/marker`),
      `kubernetes.io~empty-dir/scratch/marker\nkubernetes.io~local-volume/${volumeName}/marker\n`,
    );
    await troupe.crash();
    await k.ok('delete pod app --timeout=60s');
    await inBackup(`test ! -e ${first}`);
    await start(...application);
    const found = (await inBackup(`ls -d ${await directoryOfApp()}/volumes/*/${volumeName}`)).trim();
    await start(mounting('mover', found.slice('/host_pods'.length)));
    await k.ok('exec mover -- touch /host_pods/restored');
    t.is(await k.ok('exec app -- ls /data'), 'marker\nrestored\n');
    await runTroupe(['down', '--data', troupe.dataDirectory]);
    t.false(readFileSync('/proc/self/mountinfo', 'utf8').includes(volumeName));
    const claimed = path.join(troupe.dataDirectory, 'claimed-volumes', `default_data_${volumeName}`);
    t.deepEqual(readdirSync(claimed), ['marker', 'restored']);
  },
);
