import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import test from 'ava';
import { createStreamPair } from '../../../../bus/memory-stream.js';
import { toDuplex } from '../../../../bus/stream-duplex.js';
import { AgentEndpoints } from '../../../../node-agent/kubelet-api/agent-endpoints.js';
import type { KnownPod } from '../../../../node-agent/kubelet-api/node-sample.js';
import type { UsageDetails, UsageReader } from '../../../../node-agent/cgroups/usage.js';
import { BadRequestError } from '../../../../schemas/errors.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const labels = { 'io.troupe.image': 'web:1' };
const times = { startedAtMs: 1_000, createdAtMs: 0 };
const state = { id: 'c1', name: 'main', image: 'sha256:1', labels, state: 'running', ...times };
const killed = { ...state, id: 'c0', state: 'exited', oomKilled: true };
const resources = { limits: { cpu: '500m', memory: '1Gi' }, requests: { cpu: '250m' } };
const pod: KnownPod = {
  pod: {
    metadata: { name: 'p', namespace: 'n', uid: 'u', creationTimestamp: '2026-01-01T00:00:00Z' },
    spec: {
      containers: [{ name: 'main', resources }],
      volumes: [
        { name: 'data', persistentVolumeClaim: { claimName: 'files' } },
        { name: 'tmp', emptyDir: {} },
      ],
    },
  } as never,
  sandbox: { id: 's1' },
  volumePaths: new Map([['data', '/data']]),
  probeCounts: [{ container: 'main', type: 'Liveness', result: 'failure', count: 3 }],
  status: () => ({ phase: 'Running' }) as never,
  container: () => ({ current: state as never, previous: killed as never }),
};

let cpuSeconds = 2;
const counts = { bytes: 70, packets: 7, errors: 1, dropped: 2 };
const memory = { cacheBytes: 1, mappedFileBytes: 2, activeFileBytes: 3, inactiveFileBytes: 4, peakBytes: 5 };
const details: UsageDetails = {
  cpuUserSeconds: 0.3,
  cpuSystemSeconds: 0.2,
  throttling: { periods: 100, throttledPeriods: 10, throttledSeconds: 1.5 },
  memory: { ...memory, limitHits: 6, pageFaults: 7, majorPageFaults: 8, oomKills: 0 },
  processes: 2,
  threads: 9,
  disks: [{ device: '/dev/sda', readBytes: 11, writtenBytes: 12, reads: 13, writes: 14 }],
};
const small = { memoryBytes: 10, workingSetBytes: 8, rssBytes: 6, swapBytes: 0, details };
const network = [{ name: 'eth0', received: counts, sent: counts }];
const usage: UsageReader = {
  machine: async () => ({
    usage: { cpuSeconds, memoryBytes: 100, workingSetBytes: 80, rssBytes: 60, swapBytes: 0, details },
    network,
    startedAtMs: 2_000,
  }),
  pod: async () => ({ whole: { ...small, cpuSeconds: 1 }, containers: [{ ...small, cpuSeconds: 0.5 }], network }),
  disk: async (folder) => ({
    device: '/dev/sda1',
    capacityBytes: folder ? 500 : 1_000,
    availableBytes: 400,
    inodes: 10,
    inodesFree: 4,
  }),
};

function anAgent(pods = [pod]) {
  const clock = new ManualClock();
  const endpoints = new AgentEndpoints({
    nodeName: 'node-1',
    clock,
    usage,
    machine: () => ({ cgroupDriver: 'cgroupfs', cpuCores: 4, memoryBytes: 1_000, ids: { machine_id: 'm' } }),
    pods: () => pods,
    async logs(open, stream) {
      if (open.pod !== 'p') return stream.close(new BadRequestError('no such pod'));
      await stream.write(1, Buffer.from(`${JSON.stringify(open)}\n`));
      stream.close();
    },
  });
  const get = async (url: string, headers = {}) => {
    const [near, far] = createStreamPair();
    endpoints.serve(far);
    const response = await new Promise<import('node:http').IncomingMessage>((resolve, reject) => {
      request({ createConnection: () => toDuplex(near, 1), path: url, headers }, resolve)
        .on('error', reject)
        .end();
    });
    const body = response.headers['content-encoding'] === 'gzip' ? response.pipe(createGunzip()) : response;
    return { status: response.statusCode, isCompressed: body !== response, text: await text(body) };
  };
  return { clock, get };
}

test('/stats/summary has the kubelet format, and includes CPU rates from the second request on', async (t) => {
  const { clock, get } = anAgent();
  const first = JSON.parse((await get('/stats/summary')).text);
  t.like(first.node, {
    nodeName: 'node-1',
    memory: { availableBytes: 920, workingSetBytes: 80, majorPageFaults: 8 },
    network: { name: 'eth0', rxBytes: 70, txErrors: 1 },
    fs: { usedBytes: 600 },
  });
  const [seen] = first.pods;
  t.deepEqual(seen.podRef, { name: 'p', namespace: 'n', uid: 'u' });
  t.like(seen.containers[0], { name: 'main', cpu: { usageCoreNanoSeconds: 5e8 } });
  t.like(seen.volume[0], { name: 'data', pvcRef: { name: 'files', namespace: 'n' }, usedBytes: 100 });
  t.is(first.node.cpu.usageNanoCores, undefined);
  await clock.advance(10_000);
  cpuSeconds += 5;
  const second = JSON.parse((await get('/stats/summary?only_cpu_and_memory=true')).text);
  t.is(second.node.cpu.usageNanoCores, 5e8);
  t.is(second.node.fs, undefined);
  await clock.advance(10);
  t.is(
    JSON.parse((await get('/stats/summary')).text).node.cpu.usageNanoCores,
    5e8,
    'the rate is not recomputed over a very short interval',
  );
});

test('/metrics/resource uses the metric names and labels of the kubelet', async (t) => {
  const resource = (await anAgent().get('/metrics/resource')).text;
  t.regex(resource, /^container_cpu_usage_seconds_total\{container="main",namespace="n",pod="p"\} 0\.5 \d+$/m);
  t.regex(resource, /^container_start_time_seconds\{container="main",namespace="n",pod="p"\} 1$/m);
  t.regex(resource, /^pod_memory_working_set_bytes\{namespace="n",pod="p"\} 8 \d+$/m);
  t.regex(resource, /^node_memory_working_set_bytes 80 \d+$/m);
  t.regex(resource, /^resource_scrape_error 0$/m);
});

test('/metrics/cadvisor has the container metrics that dashboards and alerts use', async (t) => {
  const text = (await anAgent().get('/metrics/cadvisor')).text;
  const ids = 'id="/troupe/burstable/podu/c1",image="web:1",name="c1",namespace="n",pod="p"';
  const valueOf = (name: string, extra = '') =>
    text
      .split('\n')
      .find((line) => line.startsWith(`${name}{container="main",${ids}${extra}} `))
      ?.split(' ')[1];
  const device = ',device="/dev/sda"';
  for (const [name, value, extra] of [
    ['cpu_usage_seconds_total', '0.5', ',cpu="total"'],
    ['cpu_cfs_periods_total', '100'],
    ['cpu_cfs_throttled_periods_total', '10'],
    ['cpu_cfs_throttled_seconds_total', '1.5'],
    ['memory_working_set_bytes', '8'],
    ['memory_rss', '6'],
    ['memory_cache', '1'],
    ['memory_swap', '0'],
    ['oom_events_total', '0'],
    ['fs_reads_total', '13', device],
    ['fs_writes_total', '14', device],
    ['fs_reads_bytes_total', '11', device],
    ['fs_writes_bytes_total', '12', device],
    ['spec_memory_limit_bytes', String(1024 ** 3)],
    ['spec_cpu_quota', '50000'],
    ['spec_cpu_period', '100000'],
    ['spec_cpu_shares', '256'],
    ['start_time_seconds', '1'],
  ] as const)
    t.is(valueOf(`container_${name}`, extra), value, name);
  t.truthy(valueOf('container_last_seen'));
  t.regex(text, /^machine_cpu_cores\{machine_id="m"\} 4$/m);
});

test('/metrics/cadvisor has series for the node, pods, sandboxes and OOM-killed containers', async (t) => {
  const text = (await anAgent().get('/metrics/cadvisor')).text;
  const root = 'container="",id="/",image="",name="",namespace="",pod=""';
  t.true(text.includes(`\ncontainer_memory_working_set_bytes{${root}} 80 `));
  t.true(text.includes(`\ncontainer_fs_usage_bytes{${root},device="/dev/sda1"} 600 `));
  const own = 'container="",id="/troupe/burstable/podu",image="",name="",namespace="n",pod="p"';
  t.true(text.includes(`\ncontainer_memory_working_set_bytes{${own}} 8 `));
  const sandbox = 'container="",id="/troupe/burstable/podu/s1",image="troupe/pause",name="s1",namespace="n",pod="p"';
  for (const name of ['receive_bytes', 'transmit_bytes'])
    t.true(text.includes(`\ncontainer_network_${name}_total{${sandbox},interface="eth0"} 70 `), name);
  t.true(text.includes(`\ncontainer_network_receive_packets_dropped_total{${sandbox},interface="eth0"} 2 `));
  const victim = 'container="main",id="/troupe/burstable/podu/c0",image="web:1",name="c0",namespace="n",pod="p"';
  t.true(text.includes(`\ncontainer_oom_events_total{${victim}} 1 `));
});

test('the agent exports PVC usage and probe results', async (t) => {
  const { get } = anAgent();
  const own = (await get('/metrics')).text;
  t.regex(own, /^kubelet_running_pods 1$/m);
  t.regex(own, /^kubelet_volume_stats_used_bytes\{namespace="n",persistentvolumeclaim="files"\} 100$/m);
  const labels = 'container="main",namespace="n",pod="p",pod_uid="u",probe_type="Liveness",result="failed"';
  t.true((await get('/metrics/probes')).text.includes(`\nprober_probe_total{${labels}} 3\n`));
});

test('/pods, /healthz and /containerLogs are served, and unknown paths return 404', async (t) => {
  const { get } = anAgent();
  t.like(await get('/healthz'), { status: 200, text: 'ok' });
  t.like(JSON.parse((await get('/pods')).text), { kind: 'PodList', items: [{ status: { phase: 'Running' } }] });
  t.like(JSON.parse((await get('/containerLogs/n/p/main?tailLines=3&follow=true')).text), {
    container: 'main',
    options: { tailLines: 3, follow: true, previous: false },
  });
  t.like(await get('/containerLogs/n/q/main'), { status: 400, text: 'no such pod\n' });
  t.is((await get('/nothing')).status, 404);
  t.is((await get('//')).status, 404);
  t.is((await get('//nothing:x')).status, 404);
});

test('metrics are compressed for clients that accept gzip, with the same content', async (t) => {
  const { get } = anAgent();
  const plain = await get('/metrics/cadvisor');
  t.false(plain.isCompressed);
  t.deepEqual(await get('/metrics/cadvisor', { 'accept-encoding': 'gzip' }), { ...plain, isCompressed: true });
});

test('/runningpods lists only the pods that have a running container', async (t) => {
  const { get } = anAgent([pod, { ...pod, container: () => ({ current: killed as never }) }]);
  const spec = { containers: [{ name: 'main', resources: {} }] };
  t.deepEqual(JSON.parse((await get('/runningpods/')).text).items, [
    { metadata: { name: 'p', namespace: 'n', uid: 'u' }, spec, status: {} },
  ]);
});
