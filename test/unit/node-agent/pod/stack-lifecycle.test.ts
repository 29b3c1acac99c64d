import test from 'ava';
import { stopIfCompleted } from '../../../../actors/node-links/record-completion.js';
import { REVISION } from '../../../../actors/controllers/workloads/revision-annotations.js';
import { findInContainer } from '../../../../features/problems/finder/container-findings.js';
import type { Deployment, ReplicaSet } from '../../../../schemas/meta/object.js';
import { hasCompleted } from '../../../../health/container-health.js';
import { COMPLETED_PODS, RUN_ONCE } from '../../../../schemas/stacks/pod-settings.js';
import { selectorOfStack } from '../../../../schemas/stacks/stack-labels.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

async function aPod(exitAfter: string, more: Record<string, string> = {}) {
  const stage = await startLinkStage();
  const annotations = { 'simulated.troupe.dev/exit-after': exitAfter, ...more };
  await stage.controlPlane.clientFor('test').create('pods', {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'default', labels: selectorOfStack('shop', 'web'), annotations },
    spec: { containers: [{ name: 'c', image: 'app:1' }], nodeName: 'node-a' },
  });
  const pod = () => stage.pod('web')!;
  const status = () => pod().status!.containerStatuses![0]!;
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const problems = () => findInContainer(pod(), pod().spec.containers[0]!, status()).map(({ reason }) => reason);
  return { stage, pod, status, problems, runtime: stage.fleet.machines.get('node-a')!.runtime };
}

test('a worker that exits with 0 after 15 s restarts at once, and is no problem', async (t) => {
  const { stage, status, problems } = await aPod('15s');
  await stage.until(() => status().restartCount === 4 && status().ready, 65_000);
  t.false(stage.eventsOf('web').some((event) => event.startsWith('BackOff')));
  t.deepEqual(problems(), []);
});

test("a container that exits at once is never ready, and follows Docker's back-off", async (t) => {
  const { stage, status, problems } = await aPod('300ms');
  await stage.until(() => status().ready || /back-off 3.2s/.test(status().state?.waiting?.message ?? ''), 10_000);
  t.false(status().ready);
  t.deepEqual(problems(), ['CrashLoop']);
});

test('a container that runs once is not restarted after it exits with 0', async (t) => {
  const { stage, pod, status, problems } = await aPod('2s', { [RUN_ONCE]: 'true' });
  await stage.until(() => hasCompleted(pod().status));
  await stage.clock.advance(5_000);
  t.is(status().restartCount, 0);
  t.deepEqual(problems(), []);
});

test('a server that exits with 0 shortly before its sandbox stops comes back', async (t) => {
  const { stage, pod, status, runtime } = await aPod('never', { [RUN_ONCE]: 'true' });
  await stage.until(() => status().ready);
  const { containers, sandboxes } = await runtime.list();
  runtime.crash(containers[0]!.id, 0);
  stage.clock.after(1_000, () => runtime.crashSandbox(sandboxes[0]!.id));
  await stage.until(() => hasCompleted(pod().status) || (status().restartCount === 1 && status().ready));
  t.true(status().ready);
});

test('a Deployment stops only when all pods of its newest version have completed in this run', (t) => {
  const replicasAfter = (completed: string, more: object = {}) => {
    const annotations = { [RUN_ONCE]: 'true', [REVISION]: '1', ...more };
    const deployment = {
      metadata: { generation: 1, annotations },
      spec: { replicas: 2 },
      status: { observedGeneration: 1 },
    };
    const set = { metadata: { generation: 3, annotations: { [REVISION]: '1', [COMPLETED_PODS]: completed } } };
    return stopIfCompleted(deployment as unknown as Deployment, set as unknown as ReplicaSet)?.spec?.replicas;
  };
  t.is(replicasAfter('3 a b'), 0);
  t.is(replicasAfter('3 a'), undefined);
  t.is(replicasAfter('1 a b'), undefined);
  t.is(replicasAfter('3 a b', { [REVISION]: '2' }), undefined);
  t.is(replicasAfter('3 a b', { [RUN_ONCE]: 'false' }), undefined);
});
