import test from 'ava';
import { RuntimeError } from '../../../../node-agent/containers/container-runtime.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { type LinkStage, startLinkStage } from '../../actors/node-links/link-stage.js';

const first = (pod: Pod | undefined) => pod?.status?.containerStatuses?.[0];
const machine = (stage: LinkStage) => stage.fleet.machines.get('node-a')!;
const container = (name: string, more: object = {}) => ({ name, image: 'app:1', ...more });

async function running(stage: LinkStage, name: string): Promise<Pod> {
  await stage.until(() => stage.pod(name)?.status?.phase === 'Running');
  return stage.pod(name)!;
}

test('an exited container is restarted immediately, then with backoff, and reports its last state', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod(
    'web',
    'node-a',
    {},
    { 'simulated.troupe.dev/exit-after': '1s', 'simulated.troupe.dev/exit-code': '3' },
  );
  const { uid } = (await running(stage, 'web')).metadata;
  await stage.until(() => first(stage.pod('web'))?.restartCount === 1, 2_000);
  await stage.until(() => first(stage.pod('web'))?.state?.waiting?.reason === 'CrashLoopBackOff', 3_000);
  const status = first(stage.pod('web'))!;
  t.is(status.state!.waiting!.message, `back-off 10s restarting failed container=c pod=web_default(${uid})`);
  t.like(status.lastState?.terminated, { exitCode: 3, reason: 'Error' });
  t.is(stage.pod('web')!.status!.phase, 'Running');
  await stage.until(() => first(stage.pod('web'))?.restartCount === 2, 12_000);
  await stage.until(() => /back-off 20s/.test(first(stage.pod('web'))?.state?.waiting?.message ?? ''), 5_000);
  await stage.clock.advance(500);
  t.true(stage.eventsOf('web').includes(`BackOff: Back-off restarting failed container c in pod web_default(${uid})`));
});

test('a pod gets an event for each setting that is ignored', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a', {
    securityContext: { seLinuxOptions: { level: 's0:c1' }, windowsOptions: { runAsUserName: 'app' } },
  });
  await running(stage, 'web');
  const unsupported = () => stage.eventsOf('web').filter((event) => event.startsWith('UnsupportedField'));
  await stage.until(() => unsupported().length > 1);
  t.deepEqual(unsupported().sort(), [
    "UnsupportedField: SELinux is not enabled in this node's container runtime, so seLinuxOptions is ignored",
    'UnsupportedField: Windows nodes are not supported, so this setting is ignored (spec.securityContext.windowsOptions)',
  ]);
});

test('a pod with restartPolicy Never succeeds or fails with its containers, and keeps its IP', async (t) => {
  const stage = await startLinkStage();
  const annotations = { 'simulated.troupe.dev/exit-after': '1s' };
  await stage.createPod('good', 'node-a', { restartPolicy: 'Never' }, annotations);
  await stage.createPod(
    'bad',
    'node-a',
    { restartPolicy: 'Never' },
    { ...annotations, 'simulated.troupe.dev/exit-code': '1' },
  );
  await stage.until(
    () => stage.pod('good')?.status?.phase === 'Succeeded' && stage.pod('bad')?.status?.phase === 'Failed',
  );
  t.like(first(stage.pod('good'))!.state!.terminated, { exitCode: 0, reason: 'Completed' });
  t.truthy(stage.pod('good')!.status!.podIP);
  const condition = (name: string, type: string) =>
    stage.pod(name)!.status!.conditions!.find((one) => one.type === type);
  t.like(condition('good', 'Ready'), { status: 'False', reason: 'PodCompleted' });
  t.like(condition('bad', 'Ready'), { status: 'False', reason: 'PodFailed' });
});

test('init containers complete before app containers run, and sidecars keep running', async (t) => {
  const stage = await startLinkStage();
  const initContainers = [container('one'), container('side', { restartPolicy: 'Always' }), container('two')];
  await stage.createPod('web', 'node-a', { initContainers });
  const pod = await running(stage, 'web');
  const states = pod.status!.initContainerStatuses!.map(({ name, ready, state }) => [
    name,
    ready,
    Object.keys(state!)[0],
  ]);
  t.deepEqual(states, [
    ['one', true, 'terminated'],
    ['side', true, 'running'],
    ['two', true, 'terminated'],
  ]);
  const started = stage.eventsOf('web');
  t.is(started.filter((event) => event.startsWith('Started')).length <= 4, true);
});

test('a missing image is ErrImagePull, then ImagePullBackOff with the reason', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'missing:1' }] });
  await stage.until(() => first(stage.pod('web'))?.state?.waiting?.reason === 'ErrImagePull');
  t.is(stage.pod('web')!.status!.phase, 'Pending');
  await stage.until(() => first(stage.pod('web'))?.state?.waiting?.reason === 'ImagePullBackOff', 5_000);
  t.regex(
    first(stage.pod('web'))!.state!.waiting!.message!,
    /^Back-off pulling image "missing:1": ErrImagePull: manifest for missing:1 not found/,
  );
  await stage.clock.advance(500);
  const events = stage.eventsOf('web');
  for (const wanted of [
    'Pulling: Pulling image "missing:1"',
    'Failed: Error: ErrImagePull',
    'BackOff: Back-off pulling image "missing:1"',
    'Failed: Error: ImagePullBackOff',
  ]) {
    t.true(events.includes(wanted), wanted);
  }
});

test('with pull policy Never an absent image is ErrImageNeverPull', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'missing:1', imagePullPolicy: 'Never' }] });
  await stage.until(() => first(stage.pod('web'))?.state?.waiting?.reason === 'ErrImageNeverPull');
  t.is(
    first(stage.pod('web'))!.state!.waiting!.message,
    'Container image "missing:1" is not present with pull policy of Never',
  );
});

test('an unready pod reports the unready container and the probe failure', async (t) => {
  const stage = await startLinkStage();
  const readinessProbe = { httpGet: { port: 80, path: '/ready' }, periodSeconds: 1, failureThreshold: 1 };
  await stage.createPod(
    'web',
    'node-a',
    { containers: [container('c', { readinessProbe })] },
    { 'simulated.troupe.dev/never-ready': 'true' },
  );
  const pod = await running(stage, 'web');
  t.like(
    pod.status!.conditions!.find(({ type }) => type === 'Ready'),
    {
      status: 'False',
      reason: 'ContainersNotReady',
      message: 'containers with unready status: [c]',
    },
  );
  await stage.clock.advance(3_000);
  t.true(stage.eventsOf('web').includes('Unhealthy: Readiness probe failed: HTTP probe failed with statuscode: 503'));
});

test('a container that fails its liveness probe is killed and restarted', async (t) => {
  const stage = await startLinkStage();
  const livenessProbe = { exec: { command: ['false'] }, periodSeconds: 1, failureThreshold: 2 };
  await stage.createPod('web', 'node-a', { containers: [container('c', { livenessProbe })] });
  await stage.until(() => (first(stage.pod('web'))?.restartCount ?? 0) > 0, 10_000);
  await stage.clock.advance(500);
  t.true(stage.eventsOf('web').includes('Killing: Container c failed liveness probe, will be restarted'));
});

test('probes start only after the postStart hook has returned', async (t) => {
  const stage = await startLinkStage();
  const livenessProbe = { exec: { command: ['false'] }, periodSeconds: 1, failureThreshold: 2 };
  const lifecycle = { postStart: { sleep: { seconds: 60 } } };
  const containers = [container('c', { livenessProbe, lifecycle })];
  await stage.createPod('web', 'node-a', { terminationGracePeriodSeconds: 90, containers });
  await stage.until(() => first(stage.pod('web'))?.state?.running !== undefined);
  await stage.clock.advance(50_000);
  t.like(first(stage.pod('web')), { restartCount: 0, ready: false });
  await stage.until(() => (first(stage.pod('web'))?.restartCount ?? 0) > 0, 60_000);
  t.pass();
});

test('a kill after a liveness failure is retried, and the container restarts even with exit code 0', async (t) => {
  const stage = await startLinkStage();
  const { runtime } = machine(stage);
  const stop = runtime.stopContainer.bind(runtime);
  let refusals = 3;
  runtime.stopContainer = async (...order) => {
    if (refusals-- > 0) throw new RuntimeError('unavailable', 'Docker is away');
    await stop(...order);
  };
  const livenessProbe = { exec: { command: ['false'] }, periodSeconds: 1, failureThreshold: 2 };
  await stage.createPod('web', 'node-a', {
    restartPolicy: 'OnFailure',
    containers: [container('c', { livenessProbe })],
  });
  await stage.until(() => (first(stage.pod('web'))?.restartCount ?? 0) > 0, 60_000);
  t.is(first(stage.pod('web'))!.lastState!.terminated!.exitCode, 0);
  t.is(stage.pod('web')!.status!.phase, 'Running');
});

test('a kill after a failed postStart hook is retried, and the container restarts', async (t) => {
  const stage = await startLinkStage();
  const { runtime } = machine(stage);
  const stop = runtime.stopContainer.bind(runtime);
  let refusals = 1;
  runtime.stopContainer = async (...order) => {
    if (refusals-- > 0) throw new RuntimeError('unavailable', 'Docker is away');
    await stop(...order);
  };
  const lifecycle = { postStart: { exec: { command: ['false'] } } };
  await stage.createPod('web', 'node-a', { containers: [container('c', { lifecycle })] });
  await stage.until(() => (first(stage.pod('web'))?.restartCount ?? 0) > 0, 60_000);
  t.true(stage.eventsOf('web').some((event) => event.startsWith('FailedPostStartHook')));
});

test('a pod with restartPolicy Never completes when its container is killed by the liveness probe', async (t) => {
  const stage = await startLinkStage();
  const livenessProbe = { exec: { command: ['false'] }, periodSeconds: 1, failureThreshold: 2 };
  await stage.createPod('web', 'node-a', { restartPolicy: 'Never', containers: [container('c', { livenessProbe })] });
  await stage.until(() => stage.pod('web')?.status?.phase === 'Succeeded', 10_000);
  await stage.clock.advance(500);
  t.true(stage.eventsOf('web').includes('Killing: Container c failed liveness probe'));
});

test('a resync with a runtime listing older than the pod does not restart the pod', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  const { uid } = (await running(stage, 'web')).metadata;
  const { agent, runtime } = machine(stage);
  [...agent.pods].find((actor) => actor.uid === uid)!.resync([], []);
  await stage.clock.advance(5_000);
  t.is(first(stage.pod('web'))!.restartCount, 0);
  const { sandboxes, containers } = await runtime.list();
  t.deepEqual([sandboxes.length, containers.length], [1, 1]);
});

test('a pod past its deadline fails with DeadlineExceeded', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a', { activeDeadlineSeconds: 5 });
  await running(stage, 'web');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Failed', 6_000);
  t.like(stage.pod('web')!.status, {
    reason: 'DeadlineExceeded',
    message: 'Pod was active on the node longer than the specified deadline',
  });
});

test('a deadline that is set or shortened while a pod runs counts from when the pod started', async (t) => {
  const stage = await startLinkStage();
  const client = stage.controlPlane.clientFor('test');
  const limit = (name: string, activeDeadlineSeconds: number) =>
    client.patch('pods', `default/${name}`, {
      patchType: 'merge',
      patch: { spec: { activeDeadlineSeconds } },
      target: '',
    });
  const hasFailed = (name: string) => stage.pod(name)?.status?.phase === 'Failed';
  await stage.createPod('open', 'node-a');
  await stage.createPod('long', 'node-a', { activeDeadlineSeconds: 3_600 });
  await Promise.all([running(stage, 'open'), running(stage, 'long')]);
  await stage.clock.advance(20_000);
  await limit('open', 30);
  await limit('long', 10);
  await stage.until(() => hasFailed('long'), 2_000);
  t.false(hasFailed('open'));
  await stage.until(() => hasFailed('open'), 11_000);
  for (const name of ['open', 'long']) t.is(stage.pod(name)!.status!.reason, 'DeadlineExceeded');
});

test('admission ignores extended resources that exist only in the Node status, but checks huge pages', async (t) => {
  const stage = await startLinkStage();
  const client = stage.controlPlane.clientFor('test');
  const patch = { status: { capacity: { 'example.com/dongle': '1' } } };
  await client.patch('nodes', 'node-a', { patchType: 'merge', patch, target: 'status' });
  const dongle = { 'example.com/dongle': '1' };
  const resources = { requests: dongle, limits: dongle };
  await stage.createPod('plugged', 'node-a', { containers: [container('c', { resources })] });
  t.is((await running(stage, 'plugged')).status!.phase, 'Running');
  const huge = { 'hugepages-2Mi': '2Mi' };
  const pages = { requests: { ...huge, cpu: '1' }, limits: { ...huge, cpu: '1' } };
  await stage.createPod('huge', 'node-a', { containers: [container('c', { resources: pages })] });
  await stage.until(() => stage.pod('huge')?.status?.phase === 'Failed');
  t.is(stage.pod('huge')!.status!.reason, 'OutOfhugepages-2Mi');
});

test('a pod can use the huge pages that were reserved after the agent started', async (t) => {
  const stage = await startLinkStage();
  const { runtime } = stage.fleet.machines.get('node-a')!;
  const info = await runtime.info();
  runtime.info = async () => ({ ...info, hugePages: { 'hugepages-2Mi': 2 ** 21 } });
  await stage.clock.advance(60_000);
  const amounts = { 'hugepages-2Mi': '2Mi', cpu: '1' };
  const resources = { requests: amounts, limits: amounts };
  await stage.createPod('huge', 'node-a', { containers: [container('c', { resources })] });
  t.is((await running(stage, 'huge')).status!.phase, 'Running');
});

test('a pod that does not fit is rejected by the node with the kubelet message', async (t) => {
  const stage = await startLinkStage();
  const resources = { requests: { cpu: '40' } };
  await stage.createPod('big', 'node-a', { containers: [container('c', { resources })] });
  await stage.until(() => stage.pod('big')?.status?.phase === 'Failed');
  t.like(stage.pod('big')!.status, {
    reason: 'OutOfcpu',
    message: "Pod was rejected: Node didn't have enough resource: cpu, requested: 40000, used: 0, capacity: 32000",
  });
});

test('a second pod with the same host port is rejected', async (t) => {
  const stage = await startLinkStage();
  const ports = [{ containerPort: 80, hostPort: 8080 }];
  await stage.createPod('one', 'node-a', { containers: [container('c', { ports })] });
  await running(stage, 'one');
  await stage.createPod('two', 'node-a', { containers: [container('c', { ports })] });
  await stage.until(() => stage.pod('two')?.status?.phase === 'Failed');
  t.is(stage.pod('two')!.status!.reason, 'NodePorts');
});

test('deletion waits for slow containers, and a second deletion can shorten the grace period', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a', {}, { 'simulated.troupe.dev/stop-delay': '1h' });
  await running(stage, 'web');
  const client = stage.controlPlane.clientFor('test');
  await client.delete('pods', 'default/web', { gracePeriodSeconds: 600 });
  await stage.clock.advance(10_000);
  t.truthy(stage.pod('web'));
  await client.delete('pods', 'default/web', { gracePeriodSeconds: 2 });
  await stage.until(() => stage.pod('web') === undefined, 5_000);
  t.is((await machine(stage).runtime.list()).containers.length, 0);
});

test('app containers stop first, then sidecars in reverse order', async (t) => {
  const stage = await startLinkStage();
  const initContainers = [
    container('side-1', { restartPolicy: 'Always' }),
    container('side-2', { restartPolicy: 'Always' }),
  ];
  await stage.createPod('web', 'node-a', { initContainers }, { 'simulated.troupe.dev/stop-delay': '100ms' });
  await running(stage, 'web');
  const ended: string[] = [];
  machine(stage).runtime.watch((event) => {
    if (event.kind !== 'exited') return;
    void machine(stage)
      .runtime.container(event.id)
      .then((state) => ended.push(state?.name ?? '?'));
  });
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web');
  await stage.until(() => stage.pod('web') === undefined);
  t.deepEqual(ended, ['c', 'side-2', 'side-1']);
});

test('a sidecar gets a short grace period even if the app containers used up the whole one', async (t) => {
  const stage = await startLinkStage();
  const initContainers = [container('side', { restartPolicy: 'Always' })];
  const delayed = { 'simulated.troupe.dev/stop-delay': '1h' };
  await stage.createPod('web', 'node-a', { initContainers, terminationGracePeriodSeconds: 5 }, delayed);
  await running(stage, 'web');
  const { runtime } = machine(stage);
  const stop = runtime.stopContainer.bind(runtime);
  const graces: number[] = [];
  runtime.stopContainer = (id, seconds) => (graces.push(seconds), stop(id, seconds));
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web');
  await stage.until(() => stage.pod('web') === undefined, 20_000);
  t.deepEqual(graces, [5, 2]);
});

test('a pod whose sandbox dies gets a new one, and its init containers run again', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a', { initContainers: [container('init')] });
  const before = await running(stage, 'web');
  const { runtime } = machine(stage);
  runtime.crashSandbox((await runtime.list()).sandboxes[0]!.id);
  await stage.until(
    () => stage.pod('web')?.status?.podIP !== before.status?.podIP && stage.pod('web')?.status?.phase === 'Running',
  );
  await stage.until(() => first(stage.pod('web'))?.restartCount === 1 && first(stage.pod('web'))?.ready === true);
  t.is(stage.pod('web')!.status!.initContainerStatuses![0]!.restartCount, 1);
});

test('a pod deleted while its sandbox creation is queued gets no sandbox and no failure event', async (t) => {
  const stage = await startLinkStage();
  const { runtime } = machine(stage);
  const turn = Promise.withResolvers<void>();
  const make = runtime.createSandbox.bind(runtime);
  const outcomes: string[] = [];
  runtime.createSandbox = async (...asked) => {
    await turn.promise;
    const making = make(...asked);
    outcomes.push(
      await making.then(
        () => 'made',
        ({ kind }: RuntimeError) => kind,
      ),
    );
    return making;
  };
  await stage.createPod('web', 'node-a');
  await stage.clock.advance(500);
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web', {});
  await stage.clock.advance(500);
  turn.resolve();
  await stage.until(() => stage.pod('web') === undefined);
  t.deepEqual(outcomes, ['unwanted']);
  t.false(stage.eventsOf('web').some((event) => event.startsWith('FailedCreatePodSandBox')));
});

test('while the container runtime is down, pods keep their status and the node is NotReady', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  const before = (await running(stage, 'web')).status;
  machine(stage).runtime.setDown(true);
  await stage.clock.advance(12_000);
  const ready = () => stage.node('node-a')!.status!.conditions!.find(({ type }) => type === 'Ready');
  t.like(ready(), { status: 'False', reason: 'KubeletNotReady', message: 'container runtime is down' });
  t.deepEqual(stage.pod('web')!.status, before);
  machine(stage).runtime.setDown(false);
  await stage.clock.advance(12_000);
  t.is(ready()!.status, 'True');
});

test('pods run again after a node reboot', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await running(stage, 'web');
  await machine(stage).agent.stop();
  machine(stage).runtime.reboot();
  const restarted = stage.fleet.restartAgent('node-a');
  await stage.clock.advance(1_000);
  await restarted;
  await stage.until(() => first(stage.pod('web'))?.restartCount === 1 && first(stage.pod('web'))?.ready === true);
  t.is(stage.pod('web')!.status!.phase, 'Running');
});

test('a new pod waits for a force-deleted pod to exit and release its resources', async (t) => {
  const stage = await startLinkStage();
  const big = { containers: [container('c', { resources: { requests: { cpu: '20' } } })] };
  await stage.createPod('old', 'node-a', big, { 'simulated.troupe.dev/stop-delay': '20s' });
  await running(stage, 'old');
  await stage.controlPlane.clientFor('test').delete('pods', 'default/old', { gracePeriodSeconds: 0 });
  await stage.createPod('new', 'node-a', big);
  await stage.clock.advance(10_000);
  t.is(stage.pod('new')!.status!.phase, 'Pending');
  await stage.until(() => stage.pod('new')?.status?.phase !== 'Pending', 30_000);
  t.is(stage.pod('new')!.status!.phase, 'Running');
});

test('an invalid image name is reported as InvalidImageName', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'Bad' }] });
  await stage.until(() => first(stage.pod('web'))?.state?.waiting?.reason === 'InvalidImageName');
  const why =
    'Failed to apply default image tag "Bad": couldn\'t parse image name "Bad": invalid reference format: repository name (library/Bad) must be lowercase';
  await stage.until(() => stage.eventsOf('web').length >= 2);
  t.true(stage.eventsOf('web').includes(`InspectFailed: ${why}`));
  t.true(stage.eventsOf('web').includes('Failed: Error: InvalidImageName'));
});

test('a pod starts only after a force-deleted pod with the same name has exited', async (t) => {
  const stage = await startLinkStage();
  const running = async () => {
    const { containers } = await stage.fleet.machines.get('node-a')!.runtime.list();
    return containers.filter(({ state }) => state === 'running').map(({ pod: { uid } }) => uid);
  };
  await stage.createPod('db-0', 'node-a', undefined, { 'simulated.troupe.dev/stop-delay': '1s' });
  await stage.until(() => stage.pod('db-0')?.status?.phase === 'Running');
  const first = stage.pod('db-0')!.metadata.uid;
  await stage.controlPlane.clientFor('test').delete('pods', 'default/db-0', { gracePeriodSeconds: 0 });
  await stage.createPod('db-0', 'node-a');
  const second = stage.pod('db-0')!.metadata.uid;
  const seen = new Set<string>();
  for (let i = 0; i < 100; i++) {
    await stage.clock.advance(100);
    seen.add((await running()).join(' and '));
  }
  t.deepEqual([...seen].filter(Boolean), [first, second]);
});

test('without cluster DNS, a ClusterFirst pod gets a MissingClusterDNS event and a Default pod does not', async (t) => {
  const stage = await startLinkStage();
  const dnsConfig = { nameservers: ['192.0.2.53'] };
  await stage.createPod('web', 'node-a', { dnsConfig });
  await stage.createPod('tool', 'node-a', { dnsConfig, dnsPolicy: 'Default' });
  await Promise.all([running(stage, 'web'), running(stage, 'tool')]);
  await stage.clock.advance(500);
  const told = (name: string) => stage.eventsOf(name).some((event) => event.startsWith('MissingClusterDNS: '));
  t.deepEqual([told('web'), told('tool')], [true, false]);
});

test('readiness probes continue while a container terminates after a deletion or a liveness failure', async (t) => {
  const stage = await startLinkStage();
  const { runtime } = machine(stage);
  let isHealthy = true;
  runtime.execSync = async (_, [command]) => ({ exitCode: command === 'alive' || isHealthy ? 0 : 1, output: '' });
  const probe = (command: string) => ({ exec: { command: [command] }, periodSeconds: 1, failureThreshold: 1 });
  const spec = (probes: object) => ({ terminationGracePeriodSeconds: 60, containers: [container('c', probes)] });
  const slow = { 'simulated.troupe.dev/stop-delay': '40s' };
  await stage.createPod('hung', 'node-a', spec({ livenessProbe: probe('live'), readinessProbe: probe('ready') }), slow);
  await stage.createPod(
    'draining',
    'node-a',
    spec({ livenessProbe: probe('alive'), readinessProbe: probe('ready') }),
    slow,
  );
  const areReady = (ready: boolean) => () =>
    ['hung', 'draining'].every((name) => first(stage.pod(name))?.ready === ready);
  await stage.until(areReady(true));
  await stage.controlPlane.clientFor('test').delete('pods', 'default/draining', {});
  await stage.clock.advance(2_000);
  t.true(areReady(true)());
  isHealthy = false;
  await stage.until(areReady(false), 10_000);
  for (const name of ['hung', 'draining']) t.truthy(first(stage.pod(name))!.state!.running, name);
});

test('subPathExpr rejects empty or unset variables, which would mount the whole volume', async (t) => {
  const stage = await startLinkStage();
  const volumeMounts = [{ name: 'v', mountPath: '/data', subPathExpr: '$(TENANT)/$(NOBODY)' }];
  const env = [{ name: 'TENANT', value: '' }];
  await stage.createPod('web', 'node-a', {
    volumes: [{ name: 'v', emptyDir: {} }],
    containers: [container('c', { env, volumeMounts })],
  });
  await stage.until(() => first(stage.pod('web'))?.state?.waiting?.reason === 'CreateContainerConfigError');
  t.is(first(stage.pod('web'))!.state!.waiting!.message, 'missing value for NOBODY, TENANT');
});

test('an HTTP hook succeeds on any response status', async (t) => {
  const stage = await startLinkStage();
  const lifecycle = { postStart: { httpGet: { path: '/warm-up', port: 80 } } };
  const unready = { 'simulated.troupe.dev/never-ready': 'true' };
  await stage.createPod('web', 'node-a', { containers: [container('c', { lifecycle })] }, unready);
  await running(stage, 'web');
  await stage.until(() => first(stage.pod('web'))?.started === true);
  t.false(stage.eventsOf('web').some((event) => event.startsWith('FailedPostStartHook')));
});

test('a container whose image is changed restarts immediately, regardless of its backoff', async (t) => {
  const stage = await startLinkStage();
  const annotations = { 'simulated.troupe.dev/exit-after': '1s', 'simulated.troupe.dev/exit-code': '3' };
  await stage.createPod('web', 'node-a', {}, annotations);
  await stage.until(() => /back-off 1m20s/.test(first(stage.pod('web'))?.state?.waiting?.message ?? ''), 120_000);
  const { restartCount } = first(stage.pod('web'))!;
  const patch = { spec: { containers: [{ name: 'c', image: 'app:2' }] } };
  await stage.controlPlane
    .clientFor('test')
    .patch('pods', 'default/web', { patchType: 'strategic', patch, target: '' });
  await stage.until(() => first(stage.pod('web'))!.restartCount > restartCount, 2_000);
  t.is(first(stage.pod('web'))!.image, 'app:2');
});

test('the preStop hooks of a pod start together, and a sidecar is stopped after the app containers', async (t) => {
  const stage = await startLinkStage();
  const { runtime } = machine(stage);
  const seen: string[] = [];
  const names = new Map<string, string>();
  const [stop, exec] = [runtime.stopContainer.bind(runtime), runtime.execSync.bind(runtime)];
  runtime.stopContainer = async (id, seconds) => {
    seen.push(`stop ${names.get(id)}`);
    await stop(id, seconds);
  };
  runtime.execSync = async (id: string, command: readonly string[]) => {
    seen.push(`hook ${names.get(id)}`);
    return exec(id, command);
  };
  const lifecycle = { preStop: { exec: { command: ['true'] } } };
  const initContainers = [container('side', { restartPolicy: 'Always', lifecycle })];
  const delayed = { 'simulated.troupe.dev/stop-delay': '2s' };
  await stage.createPod('web', 'node-a', { initContainers, containers: [container('c', { lifecycle })] }, delayed);
  await running(stage, 'web');
  for (const { id, name } of (await runtime.list()).containers) names.set(id, name);
  await stage.controlPlane.clientFor('test').delete('pods', 'default/web');
  await stage.until(() => stage.pod('web') === undefined, 30_000);
  t.deepEqual(seen.slice(0, 2).sort(), ['hook c', 'hook side']);
  t.deepEqual(seen.slice(2), ['stop c', 'stop side']);
});
