import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { applyPodCgroups, arePodCgroupsCurrent } from '../../../../node-agent/cgroups/cgroup-shares.js';
import {
  needsCgroupRemoval,
  preparePodSlices,
  removePodCgroup,
  removePodSlices,
} from '../../../../node-agent/cgroups/pod-cgroup.js';
import { FakeSystemd } from './fake-systemd.js';

const [TIER, POD, SCOPE] = ['troupe-burstable.slice', 'troupe-burstable-podu_1.slice', 'docker-1.scope'];
/** Neither a whole percent of CPU nor a whole page of memory. */
const SHARE = { cpuMillis: 500, cpuMillisMax: 755, memoryBytesMax: 100_000_000 };
const APPLIED = ['59', '59', '76000 100000', '99999744', '1'];

function aRunningPod(t: ExecutionContext) {
  const systemd = new FakeSystemd(t);
  systemd.start(POD, SCOPE);
  const { mount, units } = systemd;
  const files = ['cpu.weight', 'cpu.max', 'memory.max', `${SCOPE}/memory.oom.group`];
  return {
    systemd,
    apply: (change = {}) => applyPodCgroups([{ parent: POD, share: { ...SHARE, ...change } }], mount, units),
    isCurrent: () => arePodCgroupsCurrent([{ parent: POD, share: SHARE }], mount, units),
    settings: () => [systemd.read(TIER, 'cpu.weight'), ...files.map((name) => systemd.read(POD, name))],
  };
}

test('weights, limits and the group OOM kill survive a daemon-reload', async (t) => {
  const { systemd, apply, settings } = aRunningPod(t);
  await apply();
  t.deepEqual(settings(), APPLIED);
  systemd.reload();
  t.deepEqual(settings(), APPLIED);
});

test('a pod that has not changed starts no systemctl, and a resize or a removed limit reaches systemd', async (t) => {
  const { systemd, apply, isCurrent, settings } = aRunningPod(t);
  t.false(isCurrent());
  await apply();
  systemd.calls.length = 0;
  await apply();
  t.deepEqual(systemd.calls, []);
  t.true(isCurrent());
  await apply({ cpuMillis: 1_000, cpuMillisMax: undefined, memoryBytesMax: undefined });
  systemd.reload();
  t.deepEqual(settings(), ['100', '100', 'max 100000', 'max', '1']);
});

test('while systemd fails the kernel gets the settings, and systemd gets them at the next attempt', async (t) => {
  const { systemd, apply, settings } = aRunningPod(t);
  systemd.failure = new Error('timed out');
  await t.throwsAsync(apply(), { message: 'timed out' });
  t.deepEqual(settings(), APPLIED.with(3, '100000000'));
  systemd.failure = undefined;
  await apply();
  systemd.reload();
  t.deepEqual(settings(), APPLIED);
});

test("a pod's memory limit is not lowered below its usage, which would kill its containers", async (t) => {
  const { systemd, apply } = aRunningPod(t);
  await apply();
  writeFileSync(systemd.fileOf(POD, 'memory.current'), String(2 ** 26));
  await apply({ memoryBytesMax: 2 ** 25 });
  t.is(systemd.read(POD, 'memory.max'), '99999744');
  writeFileSync(systemd.fileOf(POD, 'memory.stat'), `inactive_file ${2 ** 26 - 1}`);
  await apply({ memoryBytesMax: 2 ** 25 });
  t.is(systemd.read(POD, 'memory.max'), String(2 ** 25));
});

test("a pod's slice and properties are removed once it has no container, and not before", async (t) => {
  const { systemd, apply } = aRunningPod(t);
  await apply();
  t.true(needsCgroupRemoval(POD));
  await removePodCgroup(POD, systemd.mount, systemd.units);
  t.true(systemd.slices().includes(POD));
  t.is(systemd.dropIns().length, 3);
  systemd.exit(POD, SCOPE);
  await removePodCgroup(POD, systemd.mount, systemd.units);
  t.deepEqual(systemd.slices(), ['troupe.slice', TIER]);
  t.deepEqual(systemd.dropIns(), [`system.control/${TIER}.d`]);
});

test('an agent that starts stops the slices that earlier versions left, and no others', async (t) => {
  const { systemd } = aRunningPod(t);
  const others = ['troupe-custom.slice', 'kubepods-pod1.slice'];
  for (const slice of ['troupe-pod2.slice', 'troupe-besteffort-pod3.slice', ...others]) systemd.start(slice);
  for (const slice of others) await removePodCgroup(slice, systemd.mount, systemd.units);
  await preparePodSlices(systemd.mount, systemd.units);
  t.deepEqual(systemd.calls, ['stop --job-mode=fail -- troupe-pod2.slice troupe-besteffort-pod3.slice']);
  const dropIn = readFileSync(path.join(systemd.run, 'system/troupe-.slice.d/50-troupe.conf'), 'utf8');
  t.regex(dropIn, /^StopWhenUnneeded=yes$/m);
});

test('removing a cluster removes all slices and drop-ins, unless another cluster has pods', async (t) => {
  const { systemd, apply } = aRunningPod(t);
  await preparePodSlices(systemd.mount, systemd.units);
  await apply();
  await removePodSlices(systemd.mount, systemd.units);
  t.deepEqual([systemd.slices().length, systemd.dropIns().length], [3, 4]);
  systemd.exit(POD, SCOPE);
  await removePodSlices(systemd.mount, systemd.units);
  t.deepEqual([systemd.slices(), systemd.dropIns()], [[], []]);
});
