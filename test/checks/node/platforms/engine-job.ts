/** What depends on the engine beyond the main job: logs, limits, statistics, OOM kills and clean-up. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import type { V1Pod } from '@kubernetes/client-node';
import type { Progress } from '../../../../server/process/progress.js';
import { aPod } from '../../../harness/fixtures/a-workload.js';
import { until, waitFor } from '../../../harness/deadlines.js';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';

const script = 'echo started; while [ ! -e /tmp/go ]; do sleep 0.5; done; exec tail /dev/zero';

/** `image` is a busybox image. */
export async function runEngineJob(k: KubectlSession, image: string, progress: Progress): Promise<void> {
  const container = { resources: { limits: { memory: '32Mi', cpu: '500m' } } };
  const getPod = (): Promise<V1Pod> => k.get('pod limited');
  const { metadata, spec, status } = await progress.step(`Pod with limits, from ${image}`, async () => {
    await k.apply(
      aPod('limited', { image, command: ['sh', '-c', script], container, pod: { restartPolicy: 'Never' } }),
    );
    await k.ok('wait --for=condition=Ready pod/limited --timeout=40s');
    return getPod();
  });
  const cgroups = (below = '') => globSync(`/sys/fs/cgroup/{,*/}troupe/pod${metadata!.uid}${below}`);
  await progress.step('Logs', () =>
    until(
      () => k.ok('logs limited --timestamps'),
      (log) => /^\S+\.\d{9}Z started\n$/.test(log),
    ),
  );
  await progress.step('Statistics', async () => {
    const [, id] = status!.containerStatuses![0]!.containerID!.split('://');
    const series = new RegExp(`^container_memory_working_set_bytes\\{.*\\bid="[^"]*/([^"/]*${id})".*\\} [1-9]`, 'm');
    const metrics = await until(
      () => k.ok(`get --raw /api/v1/nodes/${spec!.nodeName}/proxy/metrics/cadvisor`),
      (text) => series.test(text),
    );
    const [, name] = series.exec(metrics)!;
    assert.notDeepEqual(cgroups(`/${name}`), [], `the container's cgroup is not ${name}`);
  });
  await progress.step('OOM kill', async () => {
    await k.run('exec limited -- touch /tmp/go');
    const ended = await until(getPod, (pod) => pod.status?.phase === 'Failed');
    assert.equal(ended.status!.containerStatuses![0]!.state!.terminated!.reason, 'OOMKilled');
  });
  await progress.step("Removal of the pod's cgroup", async () => {
    await k.ok('delete pod limited');
    await waitFor(() => cgroups().length === 0, "the pod's cgroup to be removed");
  });
  assert.doesNotMatch(await k.ok('get events'), /ContainerRuntimeWarning|LimitNotEnforced/);
}
