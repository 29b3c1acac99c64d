import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { CgroupUsage } from '../../../../node-agent/cgroups/cgroup-usage.js';
import { networkOf } from '../../../../node-agent/cgroups/network-devices.js';

const metered = (cgroup: string | undefined, ...ids: string[]) => ({
  pod: {} as never,
  cgroup,
  containers: ids.map((id) => ({ state: { id } as never, spec: { name: 'main' } })),
});

/** Creates a fake cgroup mount with the given files. */
function aMount(t: ExecutionContext, files: Record<string, string>): string {
  const mount = mkdtempSync(path.join(tmpdir(), 'cgroup-'));
  t.teardown(() => rmSync(mount, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(mount, name)), { recursive: true });
    writeFileSync(path.join(mount, name), content);
  }
  return mount;
}

test('usage is read from cgroup v2 under systemd slices', async (t) => {
  const folder = 'troupe.slice/troupe-podu.slice/docker-c1.scope';
  const mount = aMount(t, {
    'cgroup.controllers': 'cpu io memory pids\n',
    [`${folder}/cpu.stat`]:
      'usage_usec 1500000\nuser_usec 1000000\nnr_periods 8\nnr_throttled 3\nthrottled_usec 250000\n',
    [`${folder}/memory.current`]: '100\n',
    [`${folder}/memory.stat`]: 'anon 30\nfile 60\ninactive_file 20\npgfault 5\n',
    [`${folder}/memory.events`]: 'low 0\nmax 4\noom 1\noom_kill 1\n',
    [`${folder}/io.stat`]: '999:7 rbytes=4096 wbytes=8192 rios=1 wios=2 dbytes=0 dios=0\n',
    [`${folder}/cpu.pressure`]: 'some avg10=0.00 avg60=0.00 avg300=0.00 total=2000000\nfull avg10=0.00 total=500000\n',
    [`${folder}/memory.pressure`]: 'some avg10=0.00 total=0\nfull avg10=0.00 total=0\n',
    [`${folder}/io.pressure`]: 'some avg10=0.00 total=0\nfull avg10=0.00 total=0\n',
  });
  const { containers } = await new CgroupUsage(mount, undefined, mount).pod(metered('troupe-podu.slice', 'c1'), true);
  const [usage] = containers;
  t.like(usage, { cpuSeconds: 1.5, memoryBytes: 100, workingSetBytes: 80, rssBytes: 30 });
  t.like(usage?.details, {
    cpuUserSeconds: 1,
    throttling: { periods: 8, throttledPeriods: 3, throttledSeconds: 0.25 },
    disks: [{ device: '999:7', readBytes: 4096, writtenBytes: 8192, reads: 1, writes: 2 }],
    pressure: { cpu: { waitingSeconds: 2, stalledSeconds: 0.5 } },
  });
  t.like(usage?.details?.memory, { cacheBytes: 60, pageFaults: 5, limitHits: 4, oomKills: 1 });
});

test('usage is read from cgroup v1, and a missing cgroup reports zero', async (t) => {
  const mount = aMount(t, {
    'cpuacct/troupe/podu/c1/cpuacct.usage': '2500000000\n',
    'cpu/troupe/podu/c1/cpu.stat': 'nr_periods 8\nnr_throttled 3\nthrottled_time 250000000\n',
    'memory/troupe/podu/c1/memory.usage_in_bytes': '200\n',
    'memory/troupe/podu/c1/memory.stat': 'total_rss 50\ntotal_inactive_file 20\n',
    'memory/troupe/podu/c1/memory.oom_control': 'oom_kill_disable 0\nunder_oom 0\noom_kill 2\n',
    'memory/troupe/podu/c1/cgroup.procs': `${process.pid}\n`,
    'blkio/troupe/podu/c1/blkio.throttle.io_service_bytes': '999:7 Read 4096\n999:7 Write 0\nTotal 4096\n',
    'blkio/troupe/podu/c1/blkio.throttle.io_serviced': '999:7 Read 1\n999:7 Write 0\nTotal 1\n',
  });
  const reader = new CgroupUsage(mount, undefined, mount);
  const { containers, network } = await reader.pod(metered('/troupe/podu', 'c1', 'gone'), true);
  const [usage, gone] = containers;
  t.like(usage, { cpuSeconds: 2.5, memoryBytes: 200, workingSetBytes: 180, rssBytes: 50 });
  t.like(usage?.details, {
    throttling: { periods: 8, throttledPeriods: 3, throttledSeconds: 0.25 },
    disks: [{ device: '999:7', readBytes: 4096, writtenBytes: 0, reads: 1, writes: 0 }],
    memory: { oomKills: 2 },
    processes: 1,
  });
  t.true(
    network.every(({ name }) => name !== 'lo'),
    'network stats come from a process of the pod and exclude loopback',
  );
  t.is(gone?.memoryBytes, 0);
  t.is((await reader.pod(metered(undefined, 'c1'), false)).containers[0]?.cpuSeconds, 0);
});

test('usage comes from the container engine when the cgroups are not visible', async (t) => {
  const asked: string[] = [];
  const engine = async (id: string) => {
    asked.push(id);
    const usage = { cpuSeconds: 2, memoryBytes: 5, workingSetBytes: 4, rssBytes: 3, swapBytes: 0 };
    return id === 'gone' ? undefined : { usage, network: networkOf('eth0: 7 1 0 0 0 0 0 0 8 1 0 0 0 0 0 0') };
  };
  const reader = new CgroupUsage(tmpdir(), engine, '/nowhere');
  const pod = metered('/troupe/podu', 'c1', 'c2', 'gone');
  const { whole, containers, network } = await reader.pod(pod, true);
  t.deepEqual([whole.cpuSeconds, whole.workingSetBytes, containers.length], [4, 8, 3]);
  t.is(network[0]?.received.bytes, 7);
  t.deepEqual(asked, ['c1', 'c2', 'gone']);
});

test('the node reports a named disk and nonzero CPU and memory usage', async (t) => {
  const reader = new CgroupUsage(tmpdir());
  const disk = await reader.disk();
  t.true(disk.capacityBytes > 0);
  t.not(disk.device, '');
  const { usage } = await reader.machine([], true);
  t.true(usage.cpuSeconds > 0 && usage.workingSetBytes > 0);
});

test('traffic is counted per interface, excluding loopback and host-side veth interfaces', (t) => {
  const numbers = '100 10 1 2 0 0 0 0 200 20 3 4 0 0 0 0';
  const text = `Inter-| Receive | Transmit\n face |bytes |bytes\n    lo: ${numbers}\n  eth0:${numbers}\nveth1: ${numbers}\n`;
  t.deepEqual(networkOf(text), [
    {
      name: 'eth0',
      received: { bytes: 100, packets: 10, errors: 1, dropped: 2 },
      sent: { bytes: 200, packets: 20, errors: 3, dropped: 4 },
    },
  ]);
});

test("usage is read from Podman's cgroups, with either driver", async (t) => {
  const scope = 'troupe.slice/troupe-podu.slice/libpod-c1.scope';
  const mount = aMount(t, {
    'cgroup.controllers': 'memory\n',
    [`${scope}/memory.current`]: '100\n',
    'troupe/podu/libpod-c1/memory.current': '200\n',
  });
  const read = (cgroup: string) =>
    new CgroupUsage(mount, undefined, mount).pod({ ...metered(cgroup, 'c1'), runtimeName: 'podman' }, true);
  t.is((await read('troupe-podu.slice')).containers[0]?.memoryBytes, 100);
  t.is((await read('/troupe/podu')).containers[0]?.memoryBytes, 200);
});
