/** Checks pods' cgroups under systemd: limits, weights, resizing, statistics, OOM kills and removal. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { V1Job, V1Pod } from '@kubernetes/client-node';
import { aPod } from '../../../harness/fixtures/a-workload.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { TEST_IMAGE as image } from '../../../harness/cluster/images.js';
import { untilInMachine, type Step, type StepContext, untilPrints } from './systemd-step.js';

const MiB = 1_048_576;
const BURSTABLE = '/sys/fs/cgroup/troupe.slice/troupe-burstable.slice';
const PODS = Number(process.env['TROUPE_VM_PODS'] ?? 200);
const HELD_MIB = 16;

/** The cgroup directories of the pod `limited` and of its container. */
async function cgroupsOf({ k, setup }: StepContext): Promise<{ pod: string; container: string }> {
  const { metadata, status }: V1Pod = await k.get('pod limited');
  const pod = `${BURSTABLE}/troupe-burstable-pod${metadata!.uid!.replaceAll('-', '_')}.slice`;
  return {
    pod,
    container: `${pod}/${setup.scopePrefix}-${status!.containerStatuses![0]!.containerID!.split('//')[1]}.scope`,
  };
}

/** Waits for the settings, and checks that a reload keeps them while the agent is frozen. */
async function assertLimits(context: StepContext, weight: number, quota: number, mebibytes: number): Promise<void> {
  const { pod, container } = await cgroupsOf(context);
  const read = `cat ${pod}/cpu.weight ${BURSTABLE}/cpu.weight ${pod}/cpu.max ${pod}/memory.max ${container}/memory.max ${container}/memory.oom.group`;
  const expected = [weight, weight, `${quota} 100000`, mebibytes * MiB, mebibytes * MiB, 1].join('\n');
  await untilPrints(context.server, read, expected);
  const reload = `
    freezer=/sys/fs/cgroup/system.slice/${context.setup.agentUnit}/cgroup.freeze
    trap 'echo 0 > $freezer' EXIT
    echo 1 > $freezer
    systemctl daemon-reload
    systemctl show -p Id troupe.slice > /dev/null # systemd answers after it has rewritten the cgroups.
    ${read}`;
  assert.equal(await context.server.run(reload), expected);
}

export const limits: Step = async (context) => {
  const resources = { requests: { cpu: '100m', memory: '32Mi' }, limits: { cpu: '255m', memory: '64Mi' } };
  const command = ['sh', '-c', `dd if=/dev/zero of=/dev/shm/held bs=1M count=${HELD_MIB}; exec sleep 100000`];
  await context.k.apply(aPod('limited', { image, command, container: { resources } }));
  await context.k.ok('wait --for=condition=Ready pod/limited');
  await assertLimits(context, 17, 26_000, 64);
};

export const assertResized: Step = (context) => assertLimits(context, 59, 60_000, 96);

export const resize: Step = async (context) => {
  const before = await cgroupsOf(context);
  const resources = { requests: { cpu: '500m' }, limits: { cpu: '600m', memory: '96Mi' } };
  const patch = JSON.stringify({ spec: { containers: [{ name: 'main', resources }] } });
  await context.k.ok(['patch', 'pod', 'limited', '--subresource', 'resize', '-p', patch]);
  await assertResized(context);
  assert.deepEqual(await cgroupsOf(context), before, 'the container was restarted');
};

interface Figures {
  readonly cpu: { readonly usageCoreNanoSeconds: number };
  readonly memory: { readonly workingSetBytes: number };
}

export const statistics: Step = async (context) => {
  const { k, server } = context;
  const { container } = await cgroupsOf(context);
  const kernelMicros = Number(await server.run(`sed -n 's/^usage_usec //p' ${container}/cpu.stat`));
  const read = async () => {
    const summary: { pods: (Figures & { podRef: { name: string }; containers: Figures[] })[] } = JSON.parse(
      await k.ok('get --raw /api/v1/nodes/vm/proxy/stats/summary'),
    );
    return summary.pods.find(({ podRef }) => podRef.name === 'limited');
  };
  // The container sleeps, so its counter hardly moves.
  const isRight = (figures?: Figures) =>
    figures !== undefined && Math.abs(figures.cpu.usageCoreNanoSeconds / 1_000 / kernelMicros - 1) < 0.1;
  const pod = (await untilInMachine(read, (found) => isRight(found?.containers[0])))!;
  for (const { memory } of [pod, pod.containers[0]!]) {
    const mebibytes = memory.workingSetBytes / MiB;
    assert.ok(mebibytes >= HELD_MIB && mebibytes < HELD_MIB + 8, `${mebibytes} MiB reported, ${HELD_MIB} MiB held`);
  }
  await untilInMachine(
    () => k.run('top pod limited --no-headers'),
    ({ stdout }) => /\s(1[6-9]|2[0-3])Mi/.test(stdout),
  );
};

export const throttling: Step = async (context) => {
  const { pod, container } = await cgroupsOf(context);
  // Both have the same quota, so either may run out first.
  const count = `awk '$1 == "nr_throttled" { sum += $2 } END { print sum }' ${pod}/cpu.stat ${container}/cpu.stat`;
  const before = Number(await context.server.run(count));
  const spin = 'for _ in 1 2; do timeout 3 sh -c "while :; do :; done" & done; wait';
  await context.k.ok(['exec', 'limited', '--', 'sh', '-c', spin]);
  assert.ok(Number(await context.server.run(count)) > before, 'the kernel did not throttle two busy processes');
};

export const oomKill: Step = async ({ k, server }) => {
  const container = { resources: { limits: { memory: '16Mi' } } };
  const allocate = 'dd if=/dev/zero of=/dev/null bs=64M count=1';
  const scripts = { 'oom-main': `exec ${allocate}`, 'oom-child': `${allocate}; exec sleep 100000` };
  for (const [name, script] of Object.entries(scripts)) {
    const pod = { restartPolicy: 'Never' };
    await k.apply(aPod(name, { image, command: ['sh', '-c', script], container, pod }));
  }
  for (const name of Object.keys(scripts)) {
    await k.ok(`wait --for=jsonpath={.status.phase}=Failed pod/${name}`);
    const { status }: V1Pod = await k.get(`pod ${name}`);
    const { reason, exitCode } = status!.containerStatuses![0]!.state!.terminated!;
    assert.deepEqual({ name, reason, exitCode }, { name, reason: 'OOMKilled', exitCode: 137 });
  }
  await k.ok(['delete', 'pod', ...Object.keys(scripts)]);
  assert.equal(await server.run('systemctl --failed --no-legend'), '');
};

export const hugePages: Step = async ({ k, server }) => {
  await server.run('echo 8 > /sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages');
  const container = {
    resources: { limits: { memory: '32Mi', 'hugepages-2Mi': '4Mi' } },
    volumeMounts: [{ name: 'pages', mountPath: '/pages' }],
  };
  const pod = { volumes: [{ name: 'pages', emptyDir: { medium: 'HugePages' } }] };
  await k.apply(aPod('huge', { image, command: ['sleep', '100000'], container, pod }));
  await k.ok('wait --for=condition=Ready pod/huge');
  assert.equal(await k.ok('get node vm -o jsonpath={.status.allocatable.hugepages-2Mi}'), '16Mi');
  const facts = await k.ok([
    'exec',
    'huge',
    '--',
    'sh',
    '-c',
    'cat /sys/fs/cgroup/hugetlb.2MB.max; grep /pages /proc/mounts',
  ]);
  assert.match(facts, new RegExp(`^${4 * MiB}\\n\\S+ /pages hugetlbfs .*pagesize=2M`));
  await k.ok('delete pod huge');
};

/** Prints each pod that has a unit, a cgroup or stored properties. */
const LIST_SLICES = `{
  systemctl list-units --all --plain --no-legend 'troupe-*.slice'
  find /sys/fs/cgroup /run/systemd -type d -name 'troupe-*'
} | grep -o 'pod[0-9a-f_]*\\.slice' | sort -u`;

export const deletedPod: Step = async (context) => {
  const { pod } = await cgroupsOf(context);
  const before = (await context.server.run(LIST_SLICES)).split('\n');
  const others = before.filter((slice) => !pod.endsWith(slice));
  assert.equal(others.length, before.length - 1);
  await context.k.ok('delete pod limited');
  await untilPrints(context.server, LIST_SLICES, others.join('\n'));
};

export const finishedPods: Step = async ({ k, server, progress, note }) => {
  const before = await server.run(LIST_SLICES);
  // Under emulation, runc and the pod network would take much of the time, and neither has a part in slices.
  await server.run(`
    echo '{"default-runtime": "crun", "runtimes": {"crun": {"path": "/usr/bin/crun"}}}' > /etc/docker/daemon.json
    systemctl reload docker`);
  await untilPrints(server, `docker info -f '{{.DefaultRuntime}}'`, 'crun');
  const lean = { hostNetwork: true, automountServiceAccountToken: false, enableServiceLinks: false };
  const containers = [{ name: 'main', image, command: ['true'], resources: { requests: { cpu: '10m' } } }];
  const spec = {
    completions: PODS,
    parallelism: 20,
    template: { spec: { ...lean, restartPolicy: 'Never', containers } },
  };
  await k.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'many' }, spec });
  for (let done = 0, changedMs = performance.now(); done < PODS;) {
    await pause(20_000);
    const { succeeded = 0, failed = 0 } = ((await k.get('job many')) as V1Job).status!;
    assert.equal(failed, 0, 'a pod failed');
    if (succeeded > done) progress.print(`${succeeded} of ${PODS} pods finished`);
    if (succeeded > done) [done, changedMs] = [succeeded, performance.now()];
    assert.ok(performance.now() - changedMs < deadlineFor(60_000), `the Job is stuck after ${done} pods`);
  }
  await untilPrints(server, LIST_SLICES, before); // The pods still exist, as those of a CronJob do.
  note(`${PODS} finished pods left no slice`);
};

export const leakedSlices: Step = async ({ server, k }) => {
  const before = await server.run(LIST_SLICES);
  const containerOf = () => k.ok('get pod limited -o jsonpath={.status.containerStatuses[0].containerID}');
  const container = await containerOf();
  // As an earlier version leaves them: loaded without Troupe's drop-in.
  await server.run(`
    rm -rf /run/systemd/system/troupe-.slice.d
    systemctl start troupe-pod0_1.slice troupe-burstable-pod0_2.slice troupe-besteffort-pod0_3.slice`);
  assert.equal((await server.run(LIST_SLICES)).match(/^pod0_\d\.slice$/gm)?.length, 3);
  // Kills the agent, which its supervisor starts again.
  await server.run(`
    for pid in $(cat /sys/fs/cgroup/system.slice/troupe-machine.service/cgroup.procs); do
      if grep -qsa 'main.js.node.--' /proc/$pid/cmdline; then kill -KILL $pid; fi
    done`);
  await untilPrints(server, LIST_SLICES, before);
  assert.equal(await server.run(`docker inspect -f '{{.State.Running}}' ${container.split('//')[1]}`), 'true');
};
