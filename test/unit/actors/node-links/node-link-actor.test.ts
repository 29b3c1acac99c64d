import test, { type ExecutionContext } from 'ava';
import { mergeNodeStatus } from '../../../../actors/node-links/node-merge.js';
import { nodeAskSubject, nodeDownSubject, nodeUpSubject } from '../../../../bus/subjects.js';
import type { NodePong, PodReport } from '../../../../schemas/messages/node-link.js';
import type { Node, Pod, Secret } from '../../../../schemas/meta/object.js';
import { release } from '../../../../schemas/release.js';
import { namespaces } from '../../../harness/stage/stage.js';
import { asHolder, startLinkStage } from './link-stage.js';

test('a node that registers is Ready, with the labels of a kubelet and a Lease', async (t) => {
  const stage = await startLinkStage();
  const node = stage.node('node-a')!;
  t.like(node.metadata.labels, {
    'kubernetes.io/hostname': 'node-a',
    'kubernetes.io/os': 'linux',
    'beta.kubernetes.io/arch': 'amd64',
  });
  t.is(node.status?.conditions?.find(({ type }) => type === 'Ready')?.status, 'True');
  t.is(node.status?.capacity?.pods, '1k');
  const lease = stage.controlPlane.caches.loaded('leases.coordination.k8s.io')!.get('kube-node-lease/node-a')?.object;
  t.is(lease?.spec.leaseDurationSeconds, 600);
  t.is(lease?.metadata.ownerReferences?.[0]?.kind, 'Node');
});

test('a pod bound to a simulated node is Running and Ready, with an address', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const { status } = stage.pod('web')!;
  t.regex(status!.podIP!, /^10\.64\./);
  t.is(status!.hostIP, '10.0.0.1');
  t.deepEqual(
    status!.conditions!.map(({ type, status: value }) => `${type}=${value}`),
    ['PodReadyToStartContainers=True', 'Initialized=True', 'Ready=True', 'ContainersReady=True', 'PodScheduled=True'],
  );
  const [container] = status!.containerStatuses!;
  t.like(container, { name: 'c', ready: true, started: true, restartCount: 0, image: 'app:1' });
  t.regex(container!.containerID!, /^simulated:\/\/[0-9a-f]{64}$/);
  await stage.clock.advance(500);
  t.deepEqual(stage.eventsOf('web').sort(), [
    'Created: Container created',
    'Pulled: Container image "app:1" already present on machine and can be accessed by the pod',
    'Started: Container started',
  ]);
});

test('a deleted pod is stopped and cleaned up on the node before it is removed from the API', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web');
  await stage.until(() => stage.pod('web') === undefined);
  const { sandboxes, containers } = await stage.fleet.machines.get('node-a')!.runtime.list();
  t.deepEqual([sandboxes.length, containers.length], [0, 0]);
});

test('an extended resource added to the capacity of a node is allocatable until it is removed', async (t) => {
  const stage = await startLinkStage();
  const client = stage.controlPlane.clientFor('test');
  const name = 'example.com/dongle';
  const advertise = (amount: string | null) =>
    client.patch('nodes', 'node-a', {
      patchType: 'merge',
      patch: { status: { capacity: { [name]: amount } } },
      target: 'status',
    });
  const allocatable = () => stage.node('node-a')!.status!.allocatable as Record<string, string>;
  const { cpu } = allocatable();
  await advertise('4');
  await stage.until(() => allocatable()[name] === '4', 15_000);
  await stage.clock.advance(11 * 60_000); // The agent has sent its own status again.
  t.like(stage.node('node-a')!.status, { capacity: { [name]: '4', cpu }, allocatable: { [name]: '4', cpu } });
  await advertise(null);
  await stage.until(() => allocatable()[name] === undefined, 15_000);
});

test('a different machine with the same node name does not inherit its extended resources', (t) => {
  const status = (machineID: string, capacity: object) =>
    ({ nodeInfo: { machineID }, capacity, allocatable: capacity }) as unknown as Node['status'];
  const node = { status: status('a', { cpu: '2', 'example.com/dongle': '4' }) } as Node;
  const own = { cpu: '4', 'example.com/gpu': '1' };
  t.deepEqual(mergeNodeStatus(node, status('a', own), 0)?.allocatable, { ...own, 'example.com/dongle': '4' } as never);
  t.deepEqual(mergeNodeStatus(node, status('b', own), 0)?.capacity, own as never);
});

test('labels and taints that users set on a node survive an agent restart', async (t) => {
  const stage = await startLinkStage();
  const client = stage.controlPlane.clientFor('test');
  const patch = { metadata: { labels: { zone: 'z1' } }, spec: { unschedulable: true } };
  await client.patch('nodes', 'node-a', { patchType: 'merge', patch, target: '' });
  const restarted = stage.fleet.restartAgent('node-a');
  await stage.clock.advance(1_000);
  await restarted;
  t.is(stage.node('node-a')!.metadata.labels!.zone, 'z1');
  t.is(stage.node('node-a')!.spec?.unschedulable, true);
});

test('containers keep running through an agent restart, with the same IDs and start times', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const before = stage.pod('web')!.status!.containerStatuses![0]!;
  await stage.clock.advance(10_000);
  const restarted = stage.fleet.restartAgent('node-a');
  await stage.clock.advance(5_000);
  await restarted;
  await stage.clock.advance(5_000);
  t.deepEqual(stage.pod('web')!.status!.containerStatuses![0], before);
});

test('containers of a deleted pod are removed once the restarted agent reaches the control plane', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const machine = stage.fleet.machines.get('node-a')!;
  await machine.agent.stop();
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web', { gracePeriodSeconds: 0 });
  const restarted = stage.fleet.restartAgent('node-a');
  await stage.clock.advance(2_000);
  await restarted;
  await stage.clock.advance(40_000);
  t.is((await machine.runtime.list()).containers.length, 0);
});

test('an agent can read only the ConfigMaps that its pods reference', async (t) => {
  const stage = await startLinkStage({ nodes: ['node-a', 'node-b'] });
  const client = stage.controlPlane.clientFor('test');
  await client.create('configmaps', {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'settings', namespace: 'default' },
    data: { mode: 'fast' },
  });
  const env = [{ name: 'MODE', valueFrom: { configMapKeyRef: { name: 'settings', key: 'mode' } } }];
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', env }] });
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const ask = (node: string) => {
    const message = { namespace: 'default', name: 'settings' };
    return stage.bus.ask(nodeUpSubject(node), {
      id: '1',
      address: `node-link/${node}`,
      method: 'getConfigMap',
      message,
      budgetMs: 1_000,
      from: 'system',
    });
  };
  t.like(await ask('node-a'), { data: { mode: 'fast' } });
  await t.throwsAsync(ask('node-b'), { message: /no relationship found between node "node-b" and this object/ });
});

test('a container waits with CreateContainerConfigError until its ConfigMap exists', async (t) => {
  const stage = await startLinkStage();
  const env = [{ name: 'MODE', valueFrom: { configMapKeyRef: { name: 'settings', key: 'mode' } } }];
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', env }] });
  const waiting = () => stage.pod('web')?.status?.containerStatuses?.[0]?.state?.waiting;
  await stage.until(() => waiting()?.reason === 'CreateContainerConfigError');
  t.is(waiting()?.message, 'configmap "settings" not found');
  const metadata = { name: 'settings', namespace: 'default' };
  await stage.controlPlane
    .clientFor('test')
    .create('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { mode: 'fast' } });
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running', 2_000);
  t.pass();
});

test('heartbeats commit nothing while nothing changes', async (t) => {
  const stage = await startLinkStage();
  const revision = stage.controlPlane.caches.loaded('nodes')!.revision;
  await stage.clock.advance(60_000);
  t.is(stage.controlPlane.caches.loaded('nodes')!.revision, revision);
  t.true(stage.clock.monotonic() - stage.heartbeats.lastSeen('node-a')! <= 5_000);
});

test('a node that was marked Unknown reports its status again with its next heartbeat', async (t) => {
  const stage = await startLinkStage();
  const client = stage.controlPlane.clientFor('test');
  const { uid } = stage.node('node-a')!.metadata;
  await client.updateStatus('nodes', 'node-a', uid, (node) => ({
    ...node.status,
    conditions: node.status.conditions.map((condition: object) => ({
      ...condition,
      status: 'Unknown',
      reason: 'NodeStatusUnknown',
    })),
  }));
  await stage.clock.advance(6_000);
  t.is(stage.node('node-a')!.status?.conditions?.find(({ type }) => type === 'Ready')?.status, 'True');
});

test('a new process adopts existing simulated pods unchanged', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.clock.advance(5_000);
  const before = stage.pod('web')!;
  await stage.fleet.stop();
  const { SimulatedFleet } = await import('../../../../node-agent/node/simulated-fleet.js');
  const { SystemRandom } = await import('../../../../runtime/process/random.js');
  const { SystemTurn } = await import('../../../../runtime/process/turn.js');
  const { silentLogger } = await import('../../../../runtime/process/logger.js');
  const parts = {
    bus: stage.bus,
    clock: stage.clock,
    random: new SystemRandom(),
    turn: new SystemTurn(),
    logger: silentLogger,
  };
  const next = new SimulatedFleet(parts);
  const started = next.start(['node-a']);
  await stage.clock.advance(2_000);
  await started;
  await stage.clock.advance(2_000);
  t.is(stage.pod('web')!.metadata.resourceVersion, before.metadata.resourceVersion);
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web');
  await stage.until(() => stage.pod('web') === undefined);
});

/**
 * Sends store generation 7, which has lost the pod `web`, to the agent that runs it. Records the requests of the agent
 * and when it stops containers.
 */
async function afterRaise(t: ExecutionContext, desiredThen: (pod: Pod) => Pod[]) {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const pod = stage.pod('web')!;
  const asked: string[] = [];
  const ask = stage.bus.ask.bind(stage.bus);
  const { agent, runtime } = stage.fleet.machines.get('node-a')!;
  stage.bus.ask = (subject, message) => {
    if (subject !== nodeUpSubject('node-a')) return ask(subject, message);
    asked.push(message.method);
    // The generation bump is only simulated: the store is still at generation 0.
    const told = message.message as object;
    if (message.method !== 'register') return ask(subject, { ...message, message: { ...told, storeGeneration: 0 } });
    return Promise.resolve({
      desired: { storeGeneration: 7, revision: 2, pods: desiredThen(pod) },
      version: release.version,
    });
  };
  const stops: number[] = [];
  runtime.watch((event) => event.kind === 'exited' && stops.push(asked.length));
  const pong = () =>
    stage.bus.ask(nodeAskSubject('node-a'), {
      id: 'ping',
      address: 'node/node-a',
      method: 'ping',
      message: {},
      budgetMs: 1_000,
      from: 'system',
    });
  t.is(((await pong()) as NodePong).storeGeneration, 0);
  stage.bus.publish(nodeDownSubject('node-a'), { desired: { storeGeneration: 7, revision: 1, pods: [] } });
  await stage.clock.advance(1_000);
  return { asked, stops, pong, isKept: () => [...agent.pods].some(({ uid }) => uid === pod.metadata.uid) };
}

test('after a generation bump, an agent reports all pods and registers again before it stops any', async (t) => {
  const { asked, stops, pong, isKept } = await afterRaise(t, () => []);
  t.deepEqual(asked.slice(0, 2), ['report', 'register']);
  t.deepEqual(stops, [2]);
  t.false(isKept());
  t.deepEqual(await pong(), { storeGeneration: 7, revision: 2 });
});

test('after a generation bump, a pod that the report of the agent restored is not stopped', async (t) => {
  const { stops, pong, isKept } = await afterRaise(t, (pod) => [pod]);
  t.deepEqual(stops, []);
  t.true(isKept());
  t.deepEqual(await pong(), { storeGeneration: 7, revision: 2 });
});

test('a report from a newer store generation is rejected, even if the cache has the same status', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const { metadata, status } = stage.pod('web')!;
  const report = (storeGeneration: number) =>
    stage.bus.ask(nodeUpSubject('node-a'), {
      id: `report-${storeGeneration}`,
      address: 'node-link/node-a',
      method: 'report',
      message: { reports: [{ namespace: 'default', name: 'web', uid: metadata.uid, status }], storeGeneration },
      budgetMs: 1_000,
      from: 'system',
    });
  t.deepEqual(await report(0), { outcomes: [{ kind: 'ok' }] });
  await t.throwsAsync(report(7), { message: /the pod cache has not caught up with the current store generation/ });
});

test('a finished pod that returns after a generation bump is rejected if it no longer fits the node', async (t) => {
  const stage = await startLinkStage();
  const resources = { requests: { cpu: '20' } };
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', resources }] });
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const pod = stage.pod('web')!;
  const forgotten = { ...pod, metadata: { ...pod.metadata, name: 'old', uid: 'u-old' } };
  const told: PodReport[] = [];
  const ask = stage.bus.ask.bind(stage.bus);
  stage.bus.ask = (subject, message) => {
    if (message.method === 'report') told.push(...(message.message as { reports: PodReport[] }).reports);
    return ask(subject, message);
  };
  stage.bus.publish(nodeDownSubject('node-a'), { desired: { storeGeneration: 7, revision: 1, pods: [forgotten] } });
  await stage.clock.advance(50);
  t.deepEqual(
    told.map(({ name, status: { phase, reason } }) => [name, phase, reason]),
    [
      ['web', 'Running', undefined],
      ['old', 'Failed', 'OutOfcpu'],
    ],
  );
});

test('an agent gets CSI driver data only for the volumes of its pods, and registers its drivers', async (t) => {
  const stage = await startLinkStage({ nodes: ['node-a', 'node-b'] });
  const client = stage.controlPlane.clientFor('test');
  const apiVersion = 'v1';
  await stage.controlPlane.ensure(namespaces('vendor'));
  const secret = { name: 'key', namespace: 'vendor' };
  await client.create('secrets', { apiVersion, kind: 'Secret', metadata: secret, data: { user: 'YW5u' } });
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  const metadata = { name: 'data', namespace: 'default' };
  const claim = await client.create('persistentvolumeclaims', {
    apiVersion,
    kind: 'PersistentVolumeClaim',
    metadata,
    spec: { ...common, resources: { requests: { storage: '1Gi' } }, volumeName: 'pv-1' },
  });
  const { uid } = claim.stored.object.metadata;
  const csi = { driver: 'disks.example.com', volumeHandle: 'disk-1', nodeStageSecretRef: secret };
  await client.create('persistentvolumes', {
    apiVersion,
    kind: 'PersistentVolume',
    metadata: { name: 'pv-1' },
    spec: { ...common, capacity: { storage: '2Gi' }, claimRef: { ...metadata, uid }, csi },
  });
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
  const pod = await stage.createPod('db', 'node-a', { volumes });
  const ask = (node: string, method: string, message: object) =>
    stage.bus.ask(nodeUpSubject(node), {
      id: method,
      address: `node-link/${node}`,
      method,
      message,
      budgetMs: 1_000,
      from: 'system',
    });
  const volume = { namespace: 'default', pod: { name: 'db', uid: pod.metadata.uid }, volume: 'v' };
  t.like(await ask('node-a', 'driverFacts', volume), {
    secrets: { stage: { user: 'ann' } },
    attachment: { attached: false },
  });
  await t.throwsAsync(ask('node-b', 'driverFacts', volume), { message: /not bound to node "node-b"/ });
  await ask('node-a', 'volumeGrown', volume);
  const stored = (type: string, key: string) => stage.controlPlane.caches.loaded(type)?.get(key)?.object as any;
  t.deepEqual(stored('persistentvolumeclaims', 'default/data').status.capacity, { storage: '2Gi' });
  const driver = { name: 'disks.example.com', nodeID: 'n', topologyKeys: ['example.com/rack'], volumesMax: 3 };
  const drivers = { drivers: [driver], topology: { 'example.com/rack': 'r1' } };
  await ask('node-a', 'storageDrivers', drivers);
  const csiNode = async () => (await client.read('csinodes.storage.k8s.io', 'node-a'))!.object as any;
  t.like(await csiNode(), {
    metadata: { ownerReferences: [{ kind: 'Node', name: 'node-a' }] },
    spec: { drivers: [{ name: 'disks.example.com', nodeID: 'n', allocatable: { count: 3 } }] },
  });
  t.is(stage.node('node-a')!.metadata.labels!['example.com/rack'], 'r1');
  const elsewhere = { ...drivers, topology: { 'example.com/rack': 'r2' } };
  await t.throwsAsync(ask('node-a', 'storageDrivers', elsewhere), { message: /topology value collision/ });
  await ask('node-a', 'storageDrivers', { drivers: [], topology: {} });
  t.deepEqual((await csiNode()).spec.drivers, []);
});

test('an agent reads only the TLS keys of a Secret that an Ingress names, and is notified of changes', async (t) => {
  const stage = await startLinkStage();
  const client = stage.controlPlane.clientFor('test');
  const secret = (name: string, more = {}) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: 'default' },
    data: { 'tls.crt': 'Yw==', 'tls.key': 'aw==', ...more },
  });
  for (const one of [secret('own', { password: 'cA==' }), secret('other')]) await client.create('secrets', one);
  await client.create('ingresses.networking.k8s.io', {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'web', namespace: 'default' },
    spec: {
      tls: [{ hosts: ['a.example'], secretName: 'own' }],
      defaultBackend: { service: { name: 'web', port: { number: 80 } } },
    },
  });
  const ask = (name: string, namespace = 'default') =>
    stage.bus.ask(nodeUpSubject('node-a'), {
      id: '1',
      address: 'node-link/node-a',
      method: 'getSecret',
      message: { namespace, name },
      budgetMs: 1_000,
      from: 'system',
    });
  t.deepEqual(((await ask('own')) as Secret).data, { 'tls.crt': 'Yw==', 'tls.key': 'aw==' });
  await t.throwsAsync(ask('other'), { message: /no relationship found/ });
  await t.throwsAsync(ask('own', 'kube-system'), { message: /no relationship found/ });
  const told: unknown[] = [];
  stage.bus.subscribe(nodeDownSubject('node-a'), (message) => told.push(message));
  const { uid } = stage.controlPlane.caches.loaded('secrets')!.get('default/own')!.object!.metadata;
  await client.update<Secret>('secrets', 'default/own', uid, (one) => ({ ...one, data: { 'tls.crt': 'bmV3' } }));
  const notification = () => told.find((message) => 'configChanged' in (message as object));
  await stage.until(() => notification() !== undefined);
  t.like(notification(), { configChanged: { kind: 'Secret', namespace: 'default', name: 'own' } });
});

test('an agent reports its format, and one that is too new for the host is rejected with upgrade advice', async (t) => {
  const stage = await startLinkStage();
  const said: unknown[] = [];
  const ask = stage.bus.ask.bind(stage.bus);
  const node = stage.node('node-a')!;
  const holder = await asHolder(stage.bus, 'node-a');
  const register = (format: number) => {
    const labelled = { ...node, metadata: { name: 'node-a', labels: { format: String(format) } } };
    const message = { ...holder, node: labelled, format };
    const about = { address: 'node-link/node-a', method: 'register', budgetMs: 5_000, from: 'system' } as const;
    return ask(nodeUpSubject('node-a'), { id: `register-${format}`, message, ...about });
  };
  await t.throwsAsync(register(release.format + 2), { message: /upgrade the control-plane nodes first$/ });
  t.is(stage.node('node-a')!.metadata.labels?.['format'], undefined);
  stage.bus.ask = (subject, message) => {
    if (['resume', 'register'].includes(message.method)) said.push(message.message);
    if (message.method === 'resume') return Promise.resolve({});
    return message.method === 'heartbeat' ? Promise.reject(new Error('lost')) : ask(subject, message);
  };
  await stage.until(() => said.length > 1, 60_000);
  t.like(said, [{ format: release.format }, { format: release.format }]);
});
