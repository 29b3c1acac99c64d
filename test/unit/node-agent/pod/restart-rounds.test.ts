import test from 'ava';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

test('RestartAllContainers restarts every container in the same sandbox, even with restartPolicy Never', async (t) => {
  const stage = await startLinkStage();
  const exitCodes = { operator: 'In', values: [42] };
  const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes }];
  const containers = [
    { name: 'app', image: 'app:1', restartPolicy: 'Never', restartPolicyRules },
    { name: 'other', image: 'app:1' },
  ];
  const initContainers = [{ name: 'init', image: 'app:1' }];
  await stage.createPod('web', 'node-a', { restartPolicy: 'Never', initContainers, containers });
  const status = () => stage.pod('web')?.status;
  const restarts = () =>
    [...(status()?.initContainerStatuses ?? []), ...(status()?.containerStatuses ?? [])].map((one) => one.restartCount);
  await stage.until(() => status()?.phase === 'Running');
  const { podIP } = status()!;
  const { runtime } = stage.fleet.machines.get('node-a')!;
  const app = (await runtime.list()).containers.find(({ name }) => name === 'app')!;
  runtime.crash(app.id, 42);
  await stage.until(() => restarts().join() === '1,1,1' && status()!.containerStatuses!.every(({ ready }) => ready));
  t.is(status()!.podIP, podIP);
  t.like(status()!.containerStatuses![0]!.lastState!.terminated, { exitCode: 42 });
  t.like(
    status()!.conditions!.find(({ type }) => type === 'AllContainersRestarting'),
    { status: 'False' },
  );
  t.is(status()!.phase, 'Running');
});

for (const exitCode of [42, 1])
  test(`a container that exits at once with ${exitCode} does not overtake the start of later containers`, async (t) => {
    const stage = await startLinkStage();
    const { runtime } = stage.fleet.machines.get('node-a')!;
    const started: string[] = [];
    const start = runtime.startContainer.bind(runtime);
    runtime.startContainer = async (id) => {
      await start(id);
      if (started.push((await runtime.container(id))!.name) === 1) runtime.crash(id, exitCode);
    };
    const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [42] } }];
    const containers = [
      { name: 'app', image: 'app:1', restartPolicy: 'Always', restartPolicyRules },
      { name: 'other', image: 'app:1' },
    ];
    await stage.createPod('web', 'node-a', { containers });
    await stage.until(() => stage.pod('web')?.status?.containerStatuses?.every(({ ready }) => ready) === true);
    t.deepEqual(started, ['app', 'other', 'app', ...(exitCode === 42 ? ['other'] : [])]);
  });
