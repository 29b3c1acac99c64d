import test from 'ava';
import { nodeUpSubject } from '../../../../bus/subjects.js';
import { Adoption } from '../../../../node-agent/node/adoption.js';
import { DesiredState } from '../../../../node-agent/node/desired-state.js';
import { SimulatedRuntime } from '../../../../node-agent/containers/simulated-runtime.js';
import { SimulatedVolumes } from '../../../../node-agent/volumes/simulated-volumes.js';
import type { Pod, PodStatus } from '../../../../schemas/meta/object.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { type LinkStage, startLinkStage } from '../../actors/node-links/link-stage.js';

const pod = { uid: 'u1', namespace: 'default', name: 'web' };
const sandbox = { pod, attempt: 0, hostname: 'web', labels: {} };

async function restart(stage: LinkStage): Promise<void> {
  const restarted = stage.fleet.restartAgent('node-a');
  for (let i = 0; i < 100; i++) await stage.clock.advance(20);
  await restarted;
}

test('a rejected pod stays Failed with its reason after an agent restart, even if it would fit now', async (t) => {
  const stage = await startLinkStage();
  const big = { containers: [{ name: 'c', image: 'app:1', resources: { requests: { cpu: '20' } } }] };
  await stage.createPod('first', 'node-a', big);
  await stage.until(() => stage.pod('first')?.status?.phase === 'Running');
  await stage.createPod('second', 'node-a', big);
  await stage.until(() => stage.pod('second')?.status?.phase === 'Failed');
  const { status } = stage.pod('second')!;
  t.is(status?.reason, 'OutOfcpu');
  await stage.controlPlane.clientFor('test').delete('pods', 'default/first', { gracePeriodSeconds: 0 });
  await stage.clock.advance(5_000);
  await restart(stage);
  t.deepEqual(stage.pod('second')!.status, status);
  const { containers } = await stage.fleet.machines.get('node-a')!.runtime.list();
  t.deepEqual(
    containers.map(({ pod: { name } }) => name),
    [],
  );
});

test('a terminal pod phase is persisted before it is reported, so a later agent cannot start the pod', async (t) => {
  const stage = await startLinkStage();
  const big = { containers: [{ name: 'c', image: 'app:1', resources: { requests: { cpu: '2000' } } }] };
  await stage.createPod('big', 'node-a', big);
  await stage.until(() => stage.pod('big')?.status?.phase === 'Failed');
  const saved = await stage.fleet.machines.get('node-a')!.state.load();
  t.is(saved?.pods[0]?.status?.phase, 'Failed');
});

test('a running pod keeps its start time, conditions and probe results across an agent restart', async (t) => {
  const stage = await startLinkStage();
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 5, successThreshold: 3 };
  await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', readinessProbe }] });
  const isReady = () =>
    stage.pod('web')?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
  await stage.until(() => isReady() === true);
  await stage.clock.advance(60_000);
  const known = () => {
    const { startTime, conditions, containerStatuses } = stage.pod('web')!.status!;
    return { startTime, conditions, containerStatuses };
  };
  const before = known();
  await restart(stage);
  t.deepEqual(known(), before);
});

/** Makes the agent see a store generation bump that the store in this test has not had. */
function tellRaise({ bus }: LinkStage): void {
  const ask = bus.ask.bind(bus);
  bus.ask = async (subject, message) => {
    if (subject !== nodeUpSubject('node-a')) return ask(subject, message);
    const answer = await ask(subject, { ...message, message: { ...(message.message as object), storeGeneration: 0 } });
    if (message.method !== 'register') return answer;
    return { ...(answer as object), desired: { ...(answer as { desired: object }).desired, storeGeneration: 7 } };
  };
}

for (const isRaised of [false, true])
  test(`a pod stays ready if its agent was killed before persisting readiness${isRaised ? ', and the store may have lost its tail' : ''}`, async (t) => {
    const stage = await startLinkStage();
    const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 5, successThreshold: 3 };
    await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', readinessProbe }] });
    const machine = stage.fleet.machines.get('node-a')!;
    await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
    await stage.clock.advance(1_000);
    const early = structuredClone(await machine.state.load())!;
    t.is(early.pods[0]?.metadata.name, 'web');
    const readiness = () => stage.pod('web')?.status?.conditions?.find(({ type }) => type === 'Ready');
    await stage.until(() => readiness()?.status === 'True');
    const before = readiness();
    const { state } = machine;
    state.load = async () => early;
    if (isRaised) tellRaise(stage);
    await restart(stage);
    t.deepEqual(readiness(), before);
  });

for (const { hasRecovered, isRestored } of [
  { hasRecovered: false, isRestored: false },
  { hasRecovered: false, isRestored: true },
  { hasRecovered: true, isRestored: true },
])
  test(`a pod that has just ${hasRecovered ? 'recovered stays ready' : 'failed its probe stays unready'} if its agent is killed${isRestored ? ', and a backup shows it as ready' : ''}`, async (t) => {
    const stage = await startLinkStage();
    const readinessProbe = { exec: { command: ['true'] }, successThreshold: 2 };
    await stage.createPod('web', 'node-a', { containers: [{ name: 'c', image: 'app:1', readinessProbe }] });
    const isReady = () => stage.pod('web')?.status?.containerStatuses?.[0]?.ready === true;
    await stage.until(isReady);
    const backup = stage.pod('web')!;
    const { agent, runtime, state } = stage.fleet.machines.get('node-a')!;
    const exec = runtime.execSync.bind(runtime);
    runtime.execSync = async (...args) => ({ ...(await exec(...args)), exitCode: 1 });
    await stage.until(() => !isReady(), 60_000);
    if (hasRecovered) {
      runtime.execSync = exec;
      await stage.until(isReady, 60_000);
    }
    for (let i = 0; i < 50; i++) await stage.clock.advance(20);
    const saved = structuredClone(await state.load());
    state.load = async () => saved;
    await agent.stop();
    if (isRestored) {
      const client = stage.controlPlane.clientFor('test');
      await client.updateStatus<Pod>('pods', 'default/web', backup.metadata.uid, () => backup.status);
      await stage.until(isReady);
      tellRaise(stage);
    }
    await restart(stage);
    t.is(isReady(), hasRecovered);
  });

test('recording a pod status keeps conditions set by others and never leaves a terminal phase', (t) => {
  const desired = new DesiredState();
  const gate = { type: 'example.com/gate', status: 'True' };
  const stored = {
    conditions: [gate, { type: 'Ready', status: 'False' }, { type: 'PodResizePending', status: 'True' }],
  };
  const wanted = {
    metadata: { uid: 'u', name: 'p', resourceVersion: '1' },
    spec: {},
    status: stored,
  } as unknown as Pod;
  desired.replace({ storeGeneration: 0, revision: 1, pods: [wanted] });
  const statusOf = () => desired.pods.get('u')!.status as unknown;
  const ready = { type: 'Ready', status: 'True' };
  t.true(desired.recordStatus('u', { phase: 'Running', conditions: [ready] } as PodStatus));
  t.deepEqual(statusOf(), { phase: 'Running', conditions: [ready, gate] });
  desired.recordStatus('u', { phase: 'Failed' } as PodStatus);
  desired.recordStatus('u', { phase: 'Running' } as PodStatus);
  t.like(statusOf(), { phase: 'Failed' });
  t.false(desired.recordStatus('other', { phase: 'Running' } as PodStatus));
});

test('a new pod starts only after orphaned containers have been removed', async (t) => {
  const stage = await startLinkStage();
  const { runtime } = stage.fleet.machines.get('node-a')!;
  const ghost = { uid: 'ghost', namespace: 'default', name: 'ghost' };
  const labels = { 'simulated.troupe.dev/stop-delay': '3s' };
  const container = { pod: ghost, name: 'c', kind: 'main', attempt: 0, image: 'app:1', labels };
  const { id } = await runtime.createSandbox({ ...sandbox, pod: ghost } as never);
  await runtime.startContainer(await runtime.createContainer(id, container as never));
  const restarted = stage.fleet.restartAgent('node-a');
  await stage.createPod('next', 'node-a');
  const together = new Set<string>();
  await stage.until(() => {
    void runtime
      .list()
      .then(({ containers }) => together.add(containers.map(({ pod: { name } }) => name).join(' and ')));
    return stage.pod('next')?.status?.phase === 'Running';
  });
  await restarted;
  t.deepEqual([...together].filter(Boolean), ['ghost', 'next']);
});

test('the startup listing is marked stale for a pod that changed before its adoption', async (t) => {
  const clock = new ManualClock();
  const runtime = new SimulatedRuntime({ clock, random: new SystemRandom() });
  const adoption = new Adoption(runtime, new SimulatedVolumes(), silentLogger);
  await runtime.createSandbox(sandbox as never);
  await runtime.createSandbox({ ...sandbox, pod: { ...pod, uid: 'u2' } } as never);
  await adoption.list();
  adoption.markStale('u1');
  t.true(adoption.take('u1')?.isOld);
  t.false(adoption.take('u2')?.isOld);
  t.is(adoption.take('u1'), undefined);
});

test('concurrent requests for the same sandbox create only one', async (t) => {
  const clock = new ManualClock();
  const runtime = new SimulatedRuntime({ clock, random: new SystemRandom(), sandboxDelayMs: 20 });
  const [first, second] = [runtime.createSandbox(sandbox as never), runtime.createSandbox(sandbox as never)];
  await clock.advance(20);
  t.is((await first).id, (await second).id);
  t.is((await runtime.list()).sandboxes.length, 1);
});
