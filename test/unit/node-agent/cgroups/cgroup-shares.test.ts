import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { cpuWeightOf } from '../../../../node-agent/cgroups/cgroup-settings.js';
import { type PodCgroup, applyPodCgroups } from '../../../../node-agent/cgroups/cgroup-shares.js';
import { SystemdUnits } from '../../../../node-agent/cgroups/systemd-units.js';

/** Creates a fake cgroup mount from a map of file paths to contents. `now` reads those files back. */
function aMount(t: ExecutionContext, files: Readonly<Record<string, string>>) {
  const mount = mkdtempSync(path.join(tmpdir(), 'cgroups-'));
  t.teardown(() => rmSync(mount, { recursive: true }));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(mount, file)), { recursive: true });
    writeFileSync(path.join(mount, file), text);
  }
  const now = () =>
    Object.fromEntries(Object.keys(files).map((file) => [file, readFileSync(path.join(mount, file), 'utf8')]));
  return { mount, now };
}

const withoutSystemd = new SystemdUnits('/nonexistent');
const GiB = 1024 ** 3;
const share = { cpuMillis: 500, cpuMillisMax: 1_000, memoryBytesMax: GiB };
const free = { cpuMillis: 0, cpuMillisMax: undefined, memoryBytesMax: undefined };

test('cgroup v1: a pod gets its shares and limits, and its QoS tier sums the shares of all cgroups in it', async (t) => {
  const { mount, now } = aMount(t, {
    'cpu/troupe/burstable/cpu.shares': '1024',
    'cpu/troupe/burstable/pod1/cpu.shares': '1024',
    'cpu/troupe/burstable/pod1/cpu.cfs_quota_us': '-1',
    'cpu/troupe/burstable/of-others/cpu.shares': '256\n',
    'memory/troupe/burstable/pod1/memory.limit_in_bytes': '9223372036854771712',
    'cpu/troupe/besteffort/cpu.shares': '1024',
    'cpu/troupe/besteffort/pod2/cpu.shares': '1024',
  });
  const pods: PodCgroup[] = [
    { parent: '/troupe/burstable/pod1', share },
    { parent: '/troupe/besteffort/pod2', share: free },
    { parent: '/troupe/burstable/gone', share },
  ];
  await applyPodCgroups(pods, mount, withoutSystemd);
  t.deepEqual(now(), {
    'cpu/troupe/burstable/cpu.shares': '768',
    'cpu/troupe/burstable/pod1/cpu.shares': '512',
    'cpu/troupe/burstable/pod1/cpu.cfs_quota_us': '100000',
    'cpu/troupe/burstable/of-others/cpu.shares': '256\n',
    'memory/troupe/burstable/pod1/memory.limit_in_bytes': String(GiB),
    'cpu/troupe/besteffort/cpu.shares': '2',
    'cpu/troupe/besteffort/pod2/cpu.shares': '2',
  });
});

test('cgroup v2: a pod gets its weight and limits, and containers are OOM-killed as a group', async (t) => {
  const tier = 'troupe.slice/troupe-burstable.slice';
  const pod = `${tier}/troupe-burstable-podu_1.slice`;
  const { mount, now } = aMount(t, {
    'cgroup.controllers': 'cpu memory',
    [`${tier}/cpu.weight`]: '100',
    [`${pod}/cpu.weight`]: '100',
    [`${pod}/cpu.max`]: 'max 100000',
    [`${pod}/memory.max`]: 'max',
    [`${pod}/docker-1.scope/memory.oom.group`]: '0',
  });
  await applyPodCgroups([{ parent: 'troupe-burstable-podu_1.slice', share }], mount, withoutSystemd);
  t.deepEqual(now(), {
    'cgroup.controllers': 'cpu memory',
    [`${tier}/cpu.weight`]: '59',
    [`${pod}/cpu.weight`]: '59',
    [`${pod}/cpu.max`]: '100000 100000',
    [`${pod}/memory.max`]: String(GiB),
    [`${pod}/docker-1.scope/memory.oom.group`]: '1',
  });
});

test('cgroup v2: a container that lost a process before it had memory.oom.group is killed, and no other', async (t) => {
  const container = (name: string, group: string, kills: number): Record<string, string> => ({
    [`troupe/pod1/${name}/memory.oom.group`]: group,
    [`troupe/pod1/${name}/memory.events.local`]: `oom 0\noom_kill ${kills}\n`,
    [`troupe/pod1/${name}/cgroup.kill`]: '',
  });
  const { mount, now } = aMount(t, {
    'cgroup.controllers': 'cpu memory',
    ...container('partly-killed', '0', 1),
    ...container('healthy', '0', 0),
    ...container('configured', '1', 1),
  });
  await applyPodCgroups([{ parent: '/troupe/pod1', share }], mount, withoutSystemd);
  const killed = Object.entries(now()).filter(([file, text]) => file.endsWith('/cgroup.kill') && text !== '');
  t.deepEqual(killed, [['troupe/pod1/partly-killed/cgroup.kill', '1']]);
});

test('CPU shares convert to the same cgroup v2 weights as in container runtimes', (t) => {
  t.deepEqual([0, 2, 102, 512, 1_024, 4_096, 262_144].map(cpuWeightOf), [1, 1, 17, 59, 100, 303, 10_000]);
});
