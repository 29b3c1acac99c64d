/**
 * The pod lifecycle from binding to deletion, with the agent on a real Docker Engine and an in-memory control plane.
 */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type Docker from 'dockerode';
import { nodeLinkDefinitions } from '../../../actors/node-links/definitions.js';
import { Heartbeats } from '../../../actors/node-links/heartbeats.js';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { ControlPlane } from '../../../server/control-plane/control-plane.js';
import { FileAgentState } from '../../../node-agent/node/agent-state.js';
import { NodeAgent } from '../../../node-agent/node/node-agent.js';
import { DockerRuntime } from '../../../node-agent/containers/docker-runtime.js';
import { NetworkProbeTransport } from '../../../node-agent/probes/network-probe-transport.js';
import { performRootTask } from '../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes } from '../../../node-agent/volumes/disk-volumes.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger as logger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import { ensureTestImage, findDocker, TEST_IMAGE } from '../../harness/cluster/images.js';
import { nfsMounts, startNfsServer } from '../../harness/lab/nfs-server.js';
import { waitFor } from '../../harness/deadlines.js';

const found = await findDocker();
// Skipped without a reachable Docker Engine, because the pods need one.
const withDocker = found.docker ? test.serial : test.serial.skip;
const docker = found.docker as Docker;
const clock = new SystemClock();
const clusterId = `test-${randomUUID()}`;
const RUNS = 'trap "exit 0" TERM; echo up; while :; do sleep 0.1; done';
const ports = { clock, turn: new SystemTurn(), random: new SystemRandom(), bus: new MemoryBus(), logger };
let folder: string;
let controlPlane: ControlPlane;
let runtime: DockerRuntime;
let agent: NodeAgent;

async function startAgent(): Promise<void> {
  runtime = new DockerRuntime({ asRoot: performRootTask, docker, nodeName: 'here', clusterId, clock, logger });
  const allocatable = () => ({ cpuMillis: 2_000, memoryBytes: 4 * 1024 ** 3 });
  const volumes = new DiskVolumes({ asRoot: performRootTask, root: join(folder, 'pods'), clock, allocatable });
  const dataStore = new FileAgentState(join(folder, 'agent.json'));
  const options = { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }] };
  const transport = new NetworkProbeTransport();
  agent = new NodeAgent({ ...ports, nodeName: 'here', runtime, volumes, transport, dataStore, options });
  await agent.start();
}

test.before(async (t) => {
  if (!found.docker) return t.log(`skipped: ${found.why}`);
  await ensureTestImage(docker);
  folder = await mkdtemp(join(tmpdir(), 'troupe-agent-'));
  const store = new MemoryStore({ clock, turn: ports.turn, incarnation: 'test' });
  const container = createContainer({ ...ports, store, incarnation: 'test' });
  controlPlane = container.resolve(ControlPlane);
  await controlPlane.start(['node-link', 'node-link-keeper']);
  const metadata = { name: 'default', namespace: 'default' };
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } },
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-node-lease' } },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...metadata, name: 'settings' }, data: { mode: 'fast' } },
  ]);
  const heartbeats = new Heartbeats(clock);
  await controlPlane.run(nodeLinkDefinitions({ caches: controlPlane.caches, heartbeats }), []);
  await startAgent();
});

test.after.always(async (t) => {
  if (!found.docker) return;
  await agent.stop();
  controlPlane.stop();
  const label = [`io.troupe.cluster=${clusterId}`];
  await runtime.removeAll();
  await runtime.close();
  t.deepEqual(await docker.listContainers({ all: true, filters: { label } }), []);
  await rm(folder, { recursive: true, force: true });
});

const pod = (name: string) => controlPlane.caches.loaded('pods')!.get(`default/${name}`)?.object as Pod | undefined;
const first = (name: string) => pod(name)?.status?.containerStatuses?.[0];
const idOf = (name: string) => first(name)!.containerID!.slice('docker://'.length);

const until = (what: string, holds: () => boolean) => waitFor(holds, what);

async function create(name: string, script: string, container: object = {}, spec: object = {}): Promise<void> {
  const containers = [{ name: 'c', image: TEST_IMAGE, command: ['sh', '-c', script], ...container }];
  const metadata = { name, namespace: 'default' };
  const fixed = { nodeName: 'here', automountServiceAccountToken: false, terminationGracePeriodSeconds: 2 };
  const object = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...fixed, ...spec, containers } };
  await controlPlane.clientFor('test').create('pods', object);
}

async function remove(name: string): Promise<void> {
  await controlPlane.clientFor('test').delete('pods', `default/${name}`);
  await until(`${name} is gone`, () => pod(name) === undefined);
}

withDocker(
  'a pod runs with its volumes, keeps its containers across an agent restart, and is cleaned up',
  async (t) => {
    const volumes = [{ name: 'settings', configMap: { name: 'settings' } }];
    const volumeMounts = [{ name: 'settings', mountPath: '/settings' }];
    const readinessProbe = { exec: { command: ['cat', '/settings/mode'] }, periodSeconds: 1 };
    await create('web', RUNS, { volumeMounts, readinessProbe }, { volumes });
    await until('web is ready', () => first('web')?.ready === true);
    const before = first('web');
    await agent.stop();
    await runtime.close();
    await startAgent();
    t.deepEqual(first('web'), before);
    t.is((await runtime.execSync(idOf('web'), ['cat', '/settings/mode'], 5_000)).output, 'fast');
    const { uid } = controlPlane.caches.loaded('configmaps')!.get('default/settings')!.object.metadata;
    const slower = (map: object) => ({ ...map, data: { mode: 'slow' } });
    await controlPlane.clientFor('test').update('configmaps', 'default/settings', uid, slower as never);
    const readMode = async () => (await runtime.execSync(idOf('web'), ['cat', '/settings/mode'], 30_000)).output;
    await waitFor(async () => (await readMode()) === 'slow', 'the volume is live');
    await remove('web');
    t.deepEqual(await readdir(join(folder, 'pods')), []);
  },
);

withDocker(
  'a killed container is restarted and its termination is reported; one that keeps exiting backs off',
  async (t) => {
    await create('killed', RUNS);
    await create('crashing', 'echo last words > /dev/termination-log; exit 3');
    await until('it runs', () => first('killed')?.state?.running !== undefined);
    await docker.getContainer(idOf('killed')).kill();
    await until('it runs again', () => first('killed')?.restartCount === 1 && first('killed')?.ready === true);
    t.like(first('killed')!.lastState!.terminated, { exitCode: 137, reason: 'Error' });
    await until('it backs off', () => first('crashing')?.state?.waiting?.reason === 'CrashLoopBackOff');
    t.like(first('crashing')!.lastState!.terminated, { exitCode: 3, message: 'last words\n' });
    await Promise.all([remove('killed'), remove('crashing')]);
  },
);

withDocker('a container gets a read-only image volume and a read-only block device', async (t) => {
  const disk = join(folder, 'disk');
  execFileSync('mknod', [disk, 'b', '7', '250']);
  const client = controlPlane.clientFor('test');
  const metadata = { name: 'raw', namespace: 'default' };
  const common = { accessModes: ['ReadWriteOnce'], volumeMode: 'Block', storageClassName: '' };
  const resources = { requests: { storage: '1Mi' } };
  const [kind, apiVersion] = ['PersistentVolumeClaim', 'v1'];
  const spec = { ...common, resources, volumeName: 'raw' };
  const { stored } = await client.create('persistentvolumeclaims', { apiVersion, kind, metadata, spec });
  const claimRef = { ...metadata, uid: stored.object.metadata.uid };
  const terms = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['here'] }] }];
  await client.create('persistentvolumes', {
    apiVersion,
    kind: 'PersistentVolume',
    metadata: { name: 'raw' },
    spec: {
      ...common,
      capacity: resources.requests,
      claimRef,
      local: { path: disk },
      nodeAffinity: { required: { nodeSelectorTerms: terms } },
    },
  });
  const volumes = [
    { name: 'tools', image: { reference: TEST_IMAGE, pullPolicy: 'IfNotPresent' } },
    { name: 'disk', persistentVolumeClaim: { claimName: 'raw', readOnly: true } },
  ];
  const volumeMounts = [{ name: 'tools', mountPath: '/tools' }];
  const volumeDevices = [{ name: 'disk', devicePath: '/dev/raw' }];
  await create('tooled', RUNS, { volumeMounts, volumeDevices }, { volumes });
  await until('it runs', () => first('tooled')?.state?.running !== undefined);
  const say = async (script: string) =>
    (await runtime.execSync(idOf('tooled'), ['sh', '-c', script], 5_000)).output.trim();
  t.is(await say('ls /tools/bin | grep -x busybox; touch /tools/x 2>&1 | grep -o Read-only'), 'busybox\nRead-only');
  t.is(
    await say('test -b /dev/raw && echo disk; (: > /dev/raw) 2>&1 | grep -o "not permitted"'),
    'disk\nnot permitted',
  );
  await remove('tooled');
  t.deepEqual([await readdir(join(folder, 'image-volumes')), await readdir(join(folder, 'pods'))], [[], []]);
});

const hasNfs = Boolean(process.env['TROUPE_TEST_NFS']);

(hasNfs ? withDocker : test.serial.skip)(
  `pods share a directory of an NFS server, and can be deleted while it is unavailable${hasNfs ? '' : ' (skipped: npm run check -- nfs has a kernel with NFS)'}`,
  async (t) => {
    const served = '/srv/nfs';
    const server = await startNfsServer(served);
    const share = (name: string, readOnly: boolean) =>
      create(
        name,
        RUNS,
        { volumeMounts: [{ name: 'shared', mountPath: '/shared' }] },
        { volumes: [{ name: 'shared', nfs: { server: '127.0.0.1', path: '/', readOnly } }] },
      );
    const inside = (name: string, script: string) => runtime.execSync(idOf(name), ['sh', '-c', script], 60_000);
    await Promise.all([share('writer', false), share('reader', true)]);
    await until('both run', () => ['writer', 'reader'].every((name) => first(name)?.state?.running !== undefined));
    t.is((await inside('writer', 'echo written > /shared/file')).exitCode, 0);
    t.is(await readFile(join(served, 'file'), 'utf8'), 'written\n');
    t.is((await inside('reader', 'cat /shared/file')).output, 'written\n');
    t.regex((await inside('reader', 'touch /shared/other')).output, /Read-only file system/);
    t.is(nfsMounts(), 2);

    await remove('writer');
    t.is(nfsMounts(), 1);
    t.deepEqual(await readdir(served), ['file'], 'a volume is unmounted before its directory is deleted');
    await server.stop();
    await remove('reader');
    t.is(nfsMounts(), 0);
    t.deepEqual(await readdir(join(folder, 'pods')), []);
  },
);
