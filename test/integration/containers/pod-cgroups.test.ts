import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import test from 'ava';
import { podCgroupParent } from '../../../node-agent/cgroups/cgroup-parent.js';
import { podCgroupPath } from '../../../node-agent/cgroups/cgroup-paths.js';
import { CGROUP_MOUNT, isUnifiedMount } from '../../../node-agent/cgroups/cgroup-tree.js';
import { DockerRuntime } from '../../../node-agent/containers/docker-runtime.js';
import { performRootTask, type RootTask } from '../../../node-agent/root-work/root-tasks.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { aSandbox } from '../../contract/container-runtime.js';
import { findDocker } from '../../harness/cluster/images.js';

const { docker } = await findDocker();
const canRun = docker !== undefined && process.getuid?.() === 0;
const title = "an agent without root restores a pod's weight that was reset, and otherwise starts no root helper";

(canRun ? test : test.skip)(canRun ? title : `${title} (needs root and Docker)`, async (t) => {
  let helpers = 0;
  const asRoot = (task: RootTask) => {
    if (task.kind === 'shares') helpers++;
    return performRootTask(task);
  };
  const uid = randomUUID();
  const ports = { clock: new SystemClock(), logger: silentLogger, asRoot };
  const runtime = new DockerRuntime({ ...ports, docker: docker!, nodeName: 'test', clusterId: uid, isRootless: true });
  const parent = podCgroupParent((await runtime.info()).cgroupDriver, 'Guaranteed', uid)!;
  const { id } = await runtime.createSandbox(
    aSandbox({ namespace: 'default', name: 'p', uid }, { cgroupParent: parent }),
  );
  t.teardown(() => runtime.removeSandbox(id));
  const [file, wanted] = isUnifiedMount(CGROUP_MOUNT)
    ? [`${CGROUP_MOUNT}${podCgroupPath(parent)}/cpu.weight`, '59\n']
    : [`${CGROUP_MOUNT}/cpu${podCgroupPath(parent)}/cpu.shares`, '512\n'];
  const apply = () =>
    runtime.applyPodCgroups([{ parent, share: { cpuMillis: 500, cpuMillisMax: 755, memoryBytesMax: 100_000_000 } }]);

  await apply();
  await apply();
  t.deepEqual([readFileSync(file, 'utf8'), helpers], [wanted, 1]);
  writeFileSync(file, '100');
  await apply();
  t.deepEqual([readFileSync(file, 'utf8'), helpers], [wanted, 2]);
});
