/** Tests that a node pauses the pods that its control plane cannot replace. */
import test from 'ava';
import { describePausedPods, readPausedPods } from '../../../../cli/commands/status/paused-pods.js';
import { findInPod } from '../../../../features/problems/finder/pod-findings.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { PodStatus } from '../../../../schemas/meta/object.js';
import { startPressedNode } from './pressed-node.js';

const readinessOf = (status: PodStatus | undefined) => conditionOf(status?.conditions, 'Ready')?.status;
const PAUSED = { phase: 'Running', containerStatuses: [{ ready: false, state: { waiting: { reason: 'Paused' } } }] };

for (const resource of ['memory', 'pids'] as const)
  test(`an offline pod is paused while ${resource} is short, and then runs again`, async (t) => {
    const node = await startPressedNode(t);
    const { podIP } = node.worker().status();
    node.link.isCut = true;
    node.available[resource] = 50;
    await node.wait(120);
    t.like(node.worker().status(), PAUSED);
    node.available[resource] = 1_000;
    await node.wait(45);
    t.like(node.container(), { state: 'running', attempt: 1 });
    node.link.isCut = false;
    await node.wait(30);
    const { status } = node.stage.pod('till')!;
    t.like(status, { phase: 'Running', podIP, containerStatuses: [{ ready: true, restartCount: 1 }] });
    t.is(conditionOf(status!.conditions, 'DisruptionTarget'), undefined);
    t.true(node.stage.eventsOf('till').some((event) => event.startsWith('Paused: ')));
  });

for (const end of ['resumes', 'reboots'])
  test(`status and problems show a paused pod until the offline node ${end}`, async (t) => {
    const node = await startPressedNode(t);
    const shown = async () => describePausedPods(await readPausedPods(node.dataStore)).join('\n');
    t.is(await shown(), '');
    node.link.isCut = true;
    node.available.memory = 50;
    await node.wait(30);
    t.regex(await shown(), /- default\/till: .*memory/);
    t.regex(findInPod({ ...node.worker().pod, status: node.worker().status() })[0]!.cause, /paused the pod: .*memory/);
    node.available.memory = 1_000;
    if (end === 'reboots') await node.reboot();
    await node.wait(45);
    t.like(node.container(), { state: 'running' });
    t.is(await shown(), '');
  });

test('an eviction becomes a pause if the link is lost while the pod stops', async (t) => {
  const node = await startPressedNode(t);
  node.available.memory = 50;
  await node.stage.until(() => readinessOf(node.worker().status()) === 'False');
  t.is(node.container()!.state, 'running');
  node.link.isCut = true;
  node.available.memory = 1_000;
  await node.wait(60);
  t.like(node.container(), { state: 'running', attempt: 1 });
});

test('a pod that causes the shortage waits longer each time', async (t) => {
  const node = await startPressedNode(t);
  node.link.isCut = true;
  node.available.memory = 50;
  node.runtime.watch(({ kind }) => {
    if (kind === 'started' || kind === 'exited') node.available.memory = kind === 'started' ? 50 : 1_000;
  });
  await node.wait(400);
  t.is(node.container()!.attempt, 3);
});

test('a paused pod is evicted if the link returns during the shortage, and never runs again', async (t) => {
  const node = await startPressedNode(t);
  node.link.isCut = true;
  node.available.memory = 50;
  await node.wait(30);
  node.link.isCut = false;
  await node.wait(45);
  t.like(node.stage.pod('till')!.status, { phase: 'Failed', reason: 'Evicted' });
  node.available.memory = 1_000;
  await node.wait(60);
  t.like(node.container(), { state: 'exited', attempt: 0 });
});

test('a pod whose failure was reported but not acknowledged never runs again', async (t) => {
  const node = await startPressedNode(t);
  node.link.losesReplies = true;
  node.available.memory = 50;
  await node.stage.until(() => node.stage.pod('till')!.status!.phase === 'Failed');
  node.link.isCut = true;
  node.available.memory = 1_000;
  await node.wait(60);
  await node.reboot();
  t.like(node.container(), { state: 'exited', attempt: 0 });
  t.is(node.worker().status().phase, 'Failed');
});

test('a pod that would free nothing is spared, even before the node has noticed the lost link', async (t) => {
  const node = await startPressedNode(t);
  node.link.isCut = true;
  Object.assign(node.used, { memory: 5, volume: 400 });
  Object.assign(node.available, { memory: 50, disk: 50 });
  await node.wait(60);
  t.like(node.container(), { state: 'running', attempt: 0 });
  node.used.volume = 450;
  await node.wait(90);
  t.like(node.worker().status(), PAUSED, 'it is paused once its volume grows');
  node.available.disk = 1_000;
  await node.wait(45);
  t.like(node.container(), { state: 'running', attempt: 1 });
  t.is(node.used.volume, 450);
});

for (const reboots of [false, true])
  test(`a pod gives up its writable layer and runs again on a full disk${reboots ? ' after a reboot' : ''}`, async (t) => {
    const node = await startPressedNode(t);
    const { id } = node.container()!;
    node.link.isCut = true;
    node.used.layers.set(id, 20);
    node.available.disk = 50;
    await node.wait(25);
    t.is(await node.runtime.container(id), undefined);
    if (reboots) await node.reboot();
    await node.wait(60);
    t.like(node.container(), { state: 'running', attempt: 1 });
  });

test('a pod over its emptyDir limit is paused once, keeps its data, and is evicted when the link returns', async (t) => {
  const node = await startPressedNode(t);
  node.link.isCut = true;
  node.used.volume = 600;
  await node.wait(25);
  t.like(node.worker().status(), PAUSED);
  await node.wait(120);
  t.like(node.container(), { state: 'running', attempt: 1 });
  t.is(node.used.volume, 600);
  node.link.isCut = false;
  await node.wait(45);
  t.like(node.stage.pod('till')!.status, { phase: 'Failed', reason: 'Evicted' });
});

for (const restartPolicy of ['Always', 'OnFailure'])
  test(`a pod with restartPolicy ${restartPolicy} runs again after an offline shutdown`, async (t) => {
    const node = await startPressedNode(t, { restartPolicy });
    node.link.isCut = true;
    await node.shutDown();
    t.like(node.container(), { state: 'exited', exitCode: 0 });
    await node.reboot();
    t.like(node.container(), { state: 'running', attempt: 1 });
  });

test('a pod with restartPolicy Never neither runs twice nor succeeds after an offline shutdown', async (t) => {
  const node = await startPressedNode(t, { restartPolicy: 'Never' });
  node.link.isCut = true;
  await node.shutDown();
  await node.reboot();
  node.link.isCut = false;
  await node.wait(30);
  t.like(node.stage.pod('till')!.status, { phase: 'Failed', reason: 'Terminated' });
  t.is(node.container()!.attempt, 0);
});

test('a cancelled shutdown resumes the pod, and its interrupted init container runs again', async (t) => {
  const node = await startPressedNode(t, { initContainers: [{ name: 'migrate', image: 'app:1' }] });
  node.link.isCut = true;
  await node.shutDown();
  await node.wait(15);
  t.like(node.container('migrate'), { state: 'running', attempt: 1 });
  t.is(node.container(), undefined);
});

test('no container starts in a pod while a backup freezes it', async (t) => {
  const node = await startPressedNode(t, { initContainers: [{ name: 'init', image: 'app:1' }] });
  const resume = node.worker().suspendProbes();
  await node.wait(40);
  t.deepEqual([node.container('init')?.state, node.container()], ['exited', undefined]);
  resume();
  await node.wait(2);
  t.like(node.container(), { state: 'running', attempt: 0 });
});
