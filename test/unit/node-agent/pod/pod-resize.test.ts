import test from 'ava';
import { withEffectiveRequests } from '../../../../actors/scheduler/facts/effective-requests.js';
import { RuntimeError } from '../../../../node-agent/containers/container-runtime.js';
import { podRequests } from '../../../../schemas/kinds/pod/pod-requests.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { Container, Pod } from '../../../../schemas/meta/object.js';
import { type LinkStage, startLinkStage } from '../../actors/node-links/link-stage.js';

type Resources = NonNullable<Container['resources']>;

const cpu = (amount: string): Resources => ({ requests: { cpu: amount } });
const memory = (amount: string): Resources => ({ limits: { memory: amount }, requests: { memory: amount } });
const first = (stage: LinkStage, name: string) => stage.pod(name)?.status?.containerStatuses?.[0];
const machine = (stage: LinkStage) => stage.fleet.machines.get('node-a')!;

async function run(stage: LinkStage, name: string, resources: Resources, more: object = {}): Promise<void> {
  await stage.createPod(name, 'node-a', { containers: [{ name: 'c', image: 'app:1', resources, ...more }] });
  await stage.until(() => stage.pod(name)?.status?.phase === 'Running');
}

async function resize(stage: LinkStage, name: string, resources: Resources): Promise<void> {
  const containers = stage.pod(name)!.spec.containers.map((container) => ({ ...container, resources }));
  await resizeTo(stage, name, { containers });
}

async function resizeTo(stage: LinkStage, name: string, change: object): Promise<void> {
  const pod = stage.pod(name)!;
  const next = { ...pod, spec: { ...pod.spec, ...change } } as Pod;
  await stage.controlPlane.clientFor('test').replace('pods', next, { target: 'resize' });
}

/** Overrides the node's allocatable CPU. Admission trusts that status until the agent rewrites it. */
async function pretendRoom(stage: LinkStage, amount: string): Promise<void> {
  const { uid } = stage.node('node-a')!.metadata;
  await stage.controlPlane.clientFor('test').updateStatus('nodes', 'node-a', uid, ({ status }) => ({
    ...(status as object),
    allocatable: { ...(status as any).allocatable, cpu: amount },
  }));
}

/** Returns the reason of a condition while the condition is True. */
function held(stage: LinkStage, name: string, type: string): string | undefined {
  const condition = conditionOf(stage.pod(name)?.status?.conditions, type);
  return condition?.status === 'True' ? (condition.reason ?? '') : undefined;
}

const has = (stage: LinkStage, name: string, resources: Resources) => () =>
  JSON.stringify(first(stage, name)?.resources) === JSON.stringify(resources);

async function memoryInside(stage: LinkStage, name: string): Promise<string> {
  const id = first(stage, name)!.containerID!.replace('simulated://', '');
  return (await machine(stage).runtime.execSync(id, ['cat', '/sys/fs/cgroup/memory.max'])).output;
}

async function restart(stage: LinkStage): Promise<void> {
  const restarted = stage.fleet.restartAgent('node-a');
  for (let i = 0; i < 100; i++) await stage.clock.advance(20);
  await restarted;
}

test('resources released by a resize are available to the next pod', async (t) => {
  const stage = await startLinkStage();
  await run(stage, 'a', cpu('20'));
  await resize(stage, 'a', cpu('4'));
  await stage.until(has(stage, 'a', cpu('4')));
  await run(stage, 'b', cpu('20'));
  t.is(stage.pod('a')!.status!.phase, 'Running');
});

test('a new limit is applied to the running container, and the status shows the actual resources', async (t) => {
  const stage = await startLinkStage();
  await run(stage, 'a', memory('1Gi'));
  t.is(await memoryInside(stage, 'a'), `${1024 ** 3}\n`);
  const { runtime } = machine(stage);
  runtime.updateResources = async () => {
    throw new RuntimeError('invalid', 'device or resource busy');
  };
  await resize(stage, 'a', memory('2Gi'));
  await stage.until(() => held(stage, 'a', 'PodResizeInProgress') === 'Error');
  t.like(first(stage, 'a'), { resources: memory('1Gi'), allocatedResources: { memory: '2Gi' } });
  Reflect.deleteProperty(runtime, 'updateResources'); // Restores the method from the prototype.
  await stage.until(has(stage, 'a', memory('2Gi')));
  t.is(held(stage, 'a', 'PodResizeInProgress'), undefined);
  t.is(await memoryInside(stage, 'a'), `${2 * 1024 ** 3}\n`);
  t.is(first(stage, 'a')!.restartCount, 0);
  const told = () => stage.eventsOf('a').filter((event) => event.startsWith('Resize'));
  await stage.until(() => told().length === 3);
  const resources = JSON.stringify(memory('2Gi'));
  const containers = `"containers":[{"name":"c","resources":${resources}}]`;
  t.is(told()[0], `ResizeStarted: Pod resize started: {${containers},"generation":2}`);
  t.regex(told()[1]!, /^ResizeError: Pod resize error: .*"error":"device or resource busy"}$/);
  t.regex(told()[2]!, /^ResizeCompleted: Pod resize completed: /);
});

test('a resize that does not fit is deferred until another pod leaves, also across an agent restart', async (t) => {
  const stage = await startLinkStage();
  await run(stage, 'a', cpu('4'));
  await run(stage, 'b', cpu('20'));
  await resize(stage, 'a', cpu('16'));
  await stage.until(() => held(stage, 'a', 'PodResizePending') === 'Deferred');
  await restart(stage);
  const condition = conditionOf(stage.pod('a')!.status!.conditions, 'PodResizePending')!;
  t.is(condition.message, "Node didn't have enough resource: cpu, requested: 16000, used: 20000, capacity: 32000");
  t.is(condition.status, 'True');
  t.like(first(stage, 'a'), { resources: cpu('4'), allocatedResources: { cpu: '4' } });
  t.is(podRequests(withEffectiveRequests(stage.pod('a')!).spec)['cpu'], 16_000);
  await stage.controlPlane.clientFor('test').delete('pods', 'default/b', { gracePeriodSeconds: 0 });
  await stage.until(has(stage, 'a', cpu('16')));
  t.is(held(stage, 'a', 'PodResizePending'), undefined);
  t.is(first(stage, 'a')!.restartCount, 0);
});

test('a resize beyond node capacity is infeasible, reserves nothing and clears when reverted', async (t) => {
  const stage = await startLinkStage();
  await run(stage, 'a', cpu('4'));
  await t.throwsAsync(resize(stage, 'a', cpu('64')), { message: /didn't have enough allocatable resources: cpu/ });
  await pretendRoom(stage, '128');
  await resize(stage, 'a', cpu('64'));
  await stage.until(() => held(stage, 'a', 'PodResizePending') === 'Infeasible');
  t.is(
    conditionOf(stage.pod('a')!.status!.conditions, 'PodResizePending')!.message,
    "Node didn't have enough capacity: cpu, requested: 64000, capacity: 32000",
  );
  t.is(podRequests(withEffectiveRequests(stage.pod('a')!).spec)['cpu'], 4_000);
  await run(stage, 'b', cpu('28'));
  await resize(stage, 'a', cpu('4'));
  await stage.until(() => held(stage, 'a', 'PodResizePending') === undefined);
  t.like(first(stage, 'a'), { resources: cpu('4'), restartCount: 0 });
});

test('a resize restarts a container only for the resources in its resizePolicy, and only once', async (t) => {
  const stage = await startLinkStage();
  const resizePolicy = [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }];
  await run(stage, 'a', { requests: { cpu: '1', memory: '1Gi' } }, { resizePolicy });
  const more = { requests: { cpu: '2', memory: '1Gi' } };
  await resize(stage, 'a', more);
  await stage.until(has(stage, 'a', more));
  t.is(first(stage, 'a')!.restartCount, 0);
  const most = { requests: { cpu: '2', memory: '2Gi' } };
  await resize(stage, 'a', most);
  await stage.until(() => first(stage, 'a')?.restartCount === 1 && has(stage, 'a', most)());
  await restart(stage);
  t.like(first(stage, 'a'), { restartCount: 1, resources: most });
  t.true(stage.eventsOf('a').includes('Killing: Container c resize requires restart'));
});

test('a container from an older version, without the resources label, can be resized', async (t) => {
  const stage = await startLinkStage();
  await run(stage, 'a', memory('64Mi'));
  const [state] = (await machine(stage).runtime.list()).containers;
  delete (state!.labels as Record<string, string>)['io.troupe.resources'];
  await machine(stage).agent.stop();
  const restarted = stage.fleet.restartAgent('node-a');
  await stage.clock.advance(1_000);
  await restarted;
  await resize(stage, 'a', memory('128Mi'));
  await stage.until(has(stage, 'a', memory('128Mi')));
  t.is(await memoryInside(stage, 'a'), `${128 * 1024 ** 2}\n`);
});

test('pod-level limits that an older version did not apply to a container are applied without a restart', async (t) => {
  const stage = await startLinkStage();
  const whole = (cpu: string) => ({ requests: { cpu, memory: '1Gi' }, limits: { memory: '1Gi' } });
  const resizePolicy = [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }];
  const containers = [{ name: 'c', image: 'app:1', resizePolicy }];
  await stage.createPod('a', 'node-a', { resources: whole('4'), containers });
  await stage.until(() => stage.pod('a')?.status?.phase === 'Running');
  await resizeTo(stage, 'a', { resources: whole('8') });
  await stage.until(() => stage.pod('a')?.status?.resources?.requests?.['cpu'] === '8');
  const { runtime } = machine(stage);
  const [state] = (await runtime.list()).containers;
  (state!.labels as Record<string, string>)['io.troupe.resources'] = '{}';
  const given: string[] = [];
  runtime.updateResources = async (id) => void given.push(id);
  await restart(stage);
  t.deepEqual(given, [state!.id]);
  t.is(first(stage, 'a')!.restartCount, 0);
  t.deepEqual(
    stage.eventsOf('a').filter((event) => event.startsWith('Killing')),
    [],
  );
});

test('pod-level resources can be resized, and containers without their own limit follow', async (t) => {
  const stage = await startLinkStage();
  const whole = (cpu: string, memory: string) => ({ requests: { cpu, memory }, limits: { memory } });
  const spec = { resources: whole('4', '1Gi'), containers: [{ name: 'c', image: 'app:1' }] };
  await stage.createPod('a', 'node-a', spec);
  await run(stage, 'b', cpu('20'));
  await stage.until(() => stage.pod('a')?.status?.phase === 'Running');
  t.is(await memoryInside(stage, 'a'), `${1024 ** 3}\n`);
  await resizeTo(stage, 'a', { resources: whole('8', '2Gi') });
  await stage.until(() => stage.pod('a')?.status?.resources?.requests?.['cpu'] === '8');
  await stage.until(() => stage.eventsOf('a').some((event) => event.startsWith('ResizeCompleted')));
  t.is(await memoryInside(stage, 'a'), `${2 * 1024 ** 3}\n`);
  t.like(first(stage, 'a'), { restartCount: 0, resources: {} });

  await resizeTo(stage, 'a', { resources: whole('16', '2Gi') });
  await stage.until(() => held(stage, 'a', 'PodResizePending') === 'Deferred');
  await restart(stage);
  t.deepEqual(stage.pod('a')!.status!.resources, whole('8', '2Gi'));
  t.is(podRequests(withEffectiveRequests(stage.pod('a')!).spec)['cpu'], 16_000);
  await stage.controlPlane.clientFor('test').delete('pods', 'default/b', { gracePeriodSeconds: 0 });
  await stage.until(() => stage.pod('a')?.status?.resources?.requests?.['cpu'] === '16');
});

test('a changed pod-level limit restarts the containers that inherit it, if their resizePolicy says so', async (t) => {
  const stage = await startLinkStage();
  const resizePolicy = [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }];
  const containers = [
    { name: 'c', image: 'app:1', resizePolicy },
    { name: 'own', image: 'app:1', resizePolicy, resources: memory('512Mi') },
  ];
  await stage.createPod('a', 'node-a', { resources: memory('1Gi'), containers });
  await stage.until(() => stage.pod('a')?.status?.phase === 'Running');
  await resizeTo(stage, 'a', { resources: memory('2Gi') });
  await stage.until(() => first(stage, 'a')!.restartCount === 1 && first(stage, 'a')!.ready);
  t.is(await memoryInside(stage, 'a'), `${2 * 1024 ** 3}\n`);
  t.is(stage.pod('a')!.status!.containerStatuses![1]!.restartCount, 0);
});

test('the status of a pod keeps its actual pod-level resources while a resize fails', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('a', 'node-a', { resources: memory('1Gi'), containers: [{ name: 'c', image: 'app:1' }] });
  await stage.until(() => stage.pod('a')?.status?.phase === 'Running');
  const { runtime } = machine(stage);
  runtime.updateResources = () => Promise.reject(new RuntimeError('invalid', 'below current usage'));
  await resizeTo(stage, 'a', { resources: memory('1Mi') });
  await stage.until(() => held(stage, 'a', 'PodResizeInProgress') === 'Error');
  t.like(stage.pod('a')!.status, { resources: memory('1Gi'), allocatedResources: { memory: '1Mi' } });
  Reflect.deleteProperty(runtime, 'updateResources');
  await stage.until(() => held(stage, 'a', 'PodResizeInProgress') === undefined);
  t.deepEqual(stage.pod('a')!.status!.resources, memory('1Mi'));
});

test('the status of a pod without pod-level resources has the totals of its containers', async (t) => {
  const stage = await startLinkStage();
  const containers = [
    { name: 'c', image: 'app:1', resources: { limits: { cpu: '1', memory: '1Gi' } } },
    { name: 'd', image: 'app:1', resources: memory('512Mi') },
  ];
  await stage.createPod('a', 'node-a', { containers });
  await stage.until(() => stage.pod('a')?.status?.phase === 'Running');
  const { resources, allocatedResources } = stage.pod('a')!.status!;
  const requests = { cpu: '1', memory: '1536Mi' };
  t.deepEqual(resources, { limits: { memory: '1536Mi' }, requests });
  t.deepEqual(allocatedResources, requests);
});
