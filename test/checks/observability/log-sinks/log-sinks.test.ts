/** Real containers, a multi-process cluster, a real OpenSearch and the real Collector. The tests build on each other. */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import type { LogSink, LogSinkStatus } from '../../../../schemas/log-sinks/log-sink.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import { ClusterProcesses, type RoleProcess } from '../../../harness/cluster/cluster-processes.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../../harness/cluster/on-cluster.js';
import { until } from '../../../harness/deadlines.js';
import { pathsToContainers, stepsOfApply } from '../../../harness/servers/otlp-receiver.js';
import { TcpProxy } from '../../../harness/servers/tcp-proxy.js';
import { noUpstream } from '../../../harness/cluster/troupe-process.js';
import { Collector } from './collector.js';
import { OpenSearch } from './opensearch.js';
import { startSecureProxy } from './secure-proxy.js';

const { TROUPE_OPENSEARCH: prefix, TROUPE_OTEL_COLLECTOR: collectorProgram } = process.env;
const why = prefix ? await findSkipReason({ runtime: 'docker' }) : 'run npm run check -- log-sinks';
const check = (title: string, run: (t: ExecutionContext) => Promise<void>, reason = why) =>
  reason ? test.serial.skip(`${title} (${reason})`, run) : test.serial(title, run);
const whyNoCollector = why ?? (collectorProgram ? undefined : 'building the Collector requires Go');

const CONTAINERS = 'logs-troupe.container-default';
const FLOOD_LINES = 200_000;
/** `until` allows four times as long. */
const WAIT_MS = 45_000;

let engine: OpenSearch;
let collector: Collector | undefined;
let cluster: ClusterProcesses;
let k: KubectlSession;
/** The node's connection to NATS, from the test that cuts it until the end. */
let link: TcpProxy | undefined;

const sinkOf = (name: string, spec: object) => ({
  apiVersion: 'troupe.dev/v1',
  kind: 'LogSink',
  metadata: { name },
  spec,
});
const ofPod = (pod: string) => ({ term: { 'kubernetes.pod.name': pod } });

async function runPod(name: string, script: string, metadata: object = {}): Promise<void> {
  const spec = {
    restartPolicy: 'Never',
    containers: [{ name: 'app', image: TEST_IMAGE, command: ['sh', '-c', script] }],
  };
  await k.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, ...metadata }, spec });
  await until(
    () => k.get(`pod ${name}`),
    ({ status }) => status.phase !== 'Pending',
    WAIT_MS,
  );
}

/** Starts a pod that writes the numbers from 1, 200 per second. Returns their count. */
async function startWriter(name: string, seconds: number): Promise<number> {
  await runPod(name, `for s in $(seq 0 ${seconds - 1}); do seq $((s*200+1)) $((s*200+200)); sleep 1; done`);
  return seconds * 200;
}

async function deleteWhenDone(name: string): Promise<void> {
  await until(
    () => k.get(`pod ${name}`),
    ({ status }) => status.phase === 'Succeeded',
    WAIT_MS,
  );
  await k.ok(`delete pod ${name}`);
}

/** Asserts that the engines hold each of the numbers from 1 to `count`: OpenSearch once, the Collector at least once. */
async function assertDelivered(t: ExecutionContext, pod: string, count: number): Promise<void> {
  const expected = Array.from({ length: count }, (_, i) => i + 1);
  const sorted = (texts: Iterable<string>) => Array.from(texts, Number).sort((a, b) => a - b);
  for (const index of [CONTAINERS, 'logs-troupe.container-direct']) {
    await until(
      () => engine.count(index, ofPod(pod)),
      (stored) => stored >= count,
      WAIT_MS,
    );
    t.deepEqual(
      sorted((await engine.search(index, ofPod(pod), ['message'])).map(({ _source }) => _source.message)),
      expected,
      index,
    );
  }
  t.log(`OpenSearch holds each of the ${count} lines once, through hosts and directly`);
  if (!collector) return;
  const received = () =>
    collector!.logs
      .filter(({ resource }) => resource['k8s.pod.name'] === pod && resource['container.id'])
      .map(({ text }) => text);
  await until(
    async () => new Set(received()).size,
    (size) => size >= count,
    WAIT_MS,
  );
  t.deepEqual(sorted(new Set(received())), expected);
  t.log(`the Collector received all of them, and ${received().length - count} duplicates`);
}

async function statusWith(name: string, type: string, reason: string, ms = WAIT_MS): Promise<LogSinkStatus> {
  const read = async () => ((await k.get(`logsink ${name}`)) as LogSink).status ?? {};
  return until(read, ({ conditions }) => conditionOf(conditions, type)?.reason === reason, ms);
}

async function restart(process: RoleProcess): Promise<void> {
  await process.stop('SIGKILL');
  process.start();
  await process.prints(/ ready after/);
}

function cpuSeconds({ pid }: RoleProcess): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

if (!why) {
  test.before(async () => {
    collector = collectorProgram ? await Collector.start(collectorProgram) : undefined;
    engine = await OpenSearch.start(prefix!);
    cluster = await ClusterProcesses.start({
      runtime: 'docker',
      storeFlags: collector ? ['--tracing-endpoint', collector.url] : [],
    });
    k = cluster.kubectl;
    await until(
      () => k.run('get serviceaccount default'),
      ({ code }) => code === 0,
    );
    const selection = { podSelector: { matchExpressions: [{ key: 'flood', operator: 'DoesNotExist' }] } };
    await k.apply(
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'engine' },
        spec: { type: 'ExternalName', externalName: '127.0.0.1' },
      },
      sinkOf('main', {
        type: 'OpenSearch',
        url: engine.url.replace('127.0.0.1', 'engine.default.svc'),
        sources: ['Containers', 'Events', 'System'],
        ...selection,
      }),
      sinkOf('direct', {
        type: 'OpenSearch',
        url: engine.url,
        clusterName: 'direct',
        delivery: 'Direct',
        ...selection,
      }),
      ...(collector ? [sinkOf('otlp', { type: 'OTLP', url: collector.url, ...selection })] : []),
    );
  });

  test.after.always(async () => {
    await cluster?.stop();
    await Promise.all([engine?.stop(), collector?.stop(), link?.end()]);
  });
}

check('lines and Events arrive with ECS fields, and hostile lines add nothing to the mapping', async (t) => {
  await statusWith('main', 'Ready', 'Connected');
  const script = String.raw`echo '{"status":200,"user":{"id":7}}'; echo '{"status":"ok","user":"ann"}'; echo '{"":{".":1},"a..b":[{},[]]}'
    echo "{$(seq -s, 600 | sed 's/[0-9][0-9]*/"k&":1/g')}"; printf 'escape \033[2J \000 \377\n'; head -c 3000000 /dev/zero | tr '\0' x; echo
    printf 'Exception: boom\n\tat a\n\tat b\n'; echo last >&2`;
  const labels = { app: 'shop', 'app.kubernetes.io/name': 'shop' };
  await runPod('hostile', script, { labels, annotations: { 'logs.troupe.dev/multiline': 'true' } });
  await deleteWhenDone('hostile');
  const isWhole = (all: string[]) => all.includes('last') && all.some((text) => text.startsWith('Exception'));
  const texts = await until(
    async () => (await engine.search(CONTAINERS, ofPod('hostile'))).map(({ _source }) => _source.message),
    isWhole,
    WAIT_MS,
  );
  t.true(texts.includes('Exception: boom\n\tat a\n\tat b'));
  t.true(texts.includes('escape \u001b[2J \u0000 \ufffd'));
  t.is(texts.filter((text) => text.startsWith('{')).length, 4);
  t.is(texts.filter((text) => text.startsWith('x')).join('').length, 3_000_000);
  const [hit] = await engine.search(CONTAINERS, {
    bool: { must: [{ term: { 'json.status': 'ok' } }, { term: { 'kubernetes.labels.app': 'shop' } }] },
  });
  t.like(hit?._source, {
    stream: 'stdout',
    host: { name: 'node' },
    container: { image: { name: TEST_IMAGE } },
    kubernetes: { namespace: 'default', container: { name: 'app' }, labels },
  });
  t.notRegex(JSON.stringify(await engine.request('GET', `/${CONTAINERS}/_mapping`)), /k600|status/);
  const started = { bool: { must: [ofPod('hostile'), { term: { 'kubernetes.event.reason': 'Started' } }] } };
  await until(
    () => engine.count('logs-troupe.event-default', started),
    (count) => count === 1,
  );
  await until(
    () => engine.count('logs-troupe.system-default', { term: { 'host.name': 'node' } }),
    (count) => count > 0,
  );
  t.log(await k.ok('get logsinks'));
});

check(
  'the Collector decodes logs, Events, and one trace from kubectl apply to a started container',
  async (t) => {
    const { logs, spans } = collector!;
    const last = await until(async () => logs.find(({ text }) => text === 'last'), Boolean);
    t.like(last, {
      attributes: { 'log.iostream': 'stderr' },
      resource: { 'service.name': 'shop', 'k8s.pod.name': 'hostile', 'k8s.node.name': 'node' },
    });
    t.true(Math.abs(last!.timeMs - Date.now()) < 3_600_000);
    await until(async () => logs.some(({ attributes }) => attributes['k8s.event.reason'] === 'Started'), Boolean);
    const template = {
      metadata: { labels: { name: 'web' } },
      spec: {
        terminationGracePeriodSeconds: 0,
        containers: [{ name: 'app', image: TEST_IMAGE, command: ['sleep', '1000'] }],
      },
    };
    await k.apply({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'web' },
      spec: { selector: { matchLabels: { name: 'web' } }, template },
    });
    const path = await until(
      async () => pathsToContainers(spans).find(([root]) => root!.name === stepsOfApply[0]),
      Boolean,
      WAIT_MS,
    );
    t.deepEqual(
      path!.map(({ name }) => name),
      stepsOfApply,
    );
    t.deepEqual([...new Set(path!.map(({ service }) => service))], ['troupe-gateway', 'troupe-host', 'troupe-node']);
    await k.ok('delete deployment web');
  },
  whyNoCollector,
);

check('no line is lost when agents, hosts and the Collector are killed', async (t) => {
  const count = await startWriter('kills', 40);
  for (const process of [cluster.nodes[0]!, cluster.hosts[0]!, cluster.nodes[0]!, cluster.hosts[1]!]) {
    await pause(4_000);
    await restart(process);
  }
  await collector?.kill();
  await deleteWhenDone('kills');
  await restart(cluster.nodes[0]!);
  await collector?.resume();
  await assertDelivered(t, 'kills', count);
});

check('no line is lost when whole requests, and then single items, are answered with 429', async (t) => {
  const breaker = (limit: string | null) =>
    engine.request('PUT', '/_cluster/settings', { transient: { 'network.breaker.inflight_requests.limit': limit } });
  const block = (isOn: true | null) =>
    engine.request('PUT', '/logs-troupe.container-*/_settings', { 'index.blocks.read_only_allow_delete': isOn });
  const messageOf = async () =>
    conditionOf((await statusWith('main', 'Ready', 'Throttled')).conditions, 'Ready')!.message;
  await breaker('1b');
  const count = await startWriter('throttled', 15);
  t.regex(await messageOf(), /status 429.*circuit_breaking_exception/);
  await breaker(null);
  await block(true);
  await runPod('blocked', 'seq 1000');
  t.regex(
    await until(messageOf, (message) => message.includes('storing a document'), WAIT_MS),
    /status 429.*cluster_block_exception/,
  );
  await block(null);
  await assertDelivered(t, 'throttled', count);
  await assertDelivered(t, 'blocked', 1_000);
});

check("no line is lost when an administrator's template causes mapping conflicts", async (t) => {
  await engine.request('PUT', '/_index_template/troupe-dynamic', {
    index_patterns: ['logs-troupe.*-dynamic'],
    data_stream: {},
  });
  await runPod('conflict', `echo '{"status":200}'; echo '{"status":"ok"}'; echo '{"status":{"a":1}}'`, {
    labels: { conflict: 'yes' },
  });
  await k.apply(
    sinkOf('dynamic', {
      type: 'OpenSearch',
      url: engine.url,
      clusterName: 'dynamic',
      sources: ['Containers'],
      podSelector: { matchLabels: { conflict: 'yes' } },
    }),
  );
  const { status } = (await until(
    () => k.get('logsink dynamic'),
    (sink: LogSink) => sink.status?.deliveredLines === 3,
    WAIT_MS,
  )) as LogSink;
  t.like(status, { simplifiedLines: 2, rejectedLines: 0 });
  t.regex(status!.lastRejection!, /mapper_parsing_exception/);
  t.is(await engine.count('logs-troupe.container-dynamic', ofPod('conflict')), 3);
  await k.ok('delete logsink dynamic');
});

check(
  'lines wait while the password is wrong or the mapping fits none of them, and arrive after the fix',
  async (t) => {
    const proxy = await startSecureProxy(engine.url, 'troupe:right');
    t.teardown(proxy.close);
    const secretWith = (password: string) => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'engine', namespace: 'kube-system' },
      stringData: { username: 'troupe', password, 'ca.crt': proxy.caPem },
    });
    const template = { index_patterns: ['logs-troupe.*-strict'], data_stream: {} };
    const mappings = { properties: { host: { type: 'keyword' } } };
    await engine.request('PUT', '/_index_template/troupe-strict', { ...template, template: { mappings } });
    const selection = { sources: ['Containers'], podSelector: { matchLabels: { conflict: 'yes' } } };
    const spec = { type: 'OpenSearch', url: proxy.url, secretName: 'engine', clusterName: 'strict', ...selection };
    await k.apply(secretWith('wrong'), sinkOf('strict', spec));
    await statusWith('strict', 'Ready', 'Unauthorized');
    await k.apply(secretWith('right\n'));
    const { conditions } = await statusWith('strict', 'Ready', 'EngineError');
    t.regex(conditionOf(conditions, 'Ready')!.message, /failed to parse field \[host\]/);
    await engine.request('PUT', '/_index_template/troupe-strict', template);
    await engine.request('POST', '/logs-troupe.container-strict/_rollover');
    t.like(await statusWith('strict', 'Ready', 'Connected'), { rejectedLines: 0 });
    t.is(await engine.count('logs-troupe.container-strict', ofPod('conflict')), 3);
    await k.ok('delete logsink strict');
  },
);

check(
  'an engine that hangs for minutes delays neither pods, heartbeats nor another sink, and then gets every line',
  async (t) => {
    engine.signal('SIGSTOP');
    const startedMs = Date.now();
    const count = await startWriter('outage', 15);
    await deleteWhenDone('outage');
    if (collector)
      await until(
        async () =>
          collector!.logs.some(({ text, resource }) => text === String(count) && resource['k8s.pod.name'] === 'outage'),
        Boolean,
      );
    await statusWith('main', 'Ready', 'Unreachable');
    await pause(Math.max(0, startedMs + 125_000 - Date.now()));
    const status = await statusWith('main', 'CaughtUp', 'Lagging');
    t.true(status.pendingBytes! > 0);
    t.log(await k.ok('get logsinks'));
    t.is(
      conditionOf((await k.get('node node')).status.conditions as { type: string; status: string }[], 'Ready')?.status,
      'True',
    );
    engine.signal('SIGCONT');
    t.log(`the outage lasted ${Math.round((Date.now() - startedMs) / 1_000)} s`);
    await assertDelivered(t, 'outage', count);
    await statusWith('main', 'CaughtUp', 'CaughtUp');
    t.like(await statusWith('main', 'Ready', 'Connected'), { rejectedLines: 0, gaps: 0 });
  },
);

check('a node that is cut off keeps sending directly, and sends the rest when it is back', async (t) => {
  const countEarlier = () => collector?.logs.filter(({ resource }) => resource['k8s.pod.name'] === 'outage').length;
  const earlier = countEarlier();
  link = await TcpProxy.start(cluster.nats.port);
  await cluster.nodes[0]!.stop();
  const flags = ['--bus', `nats://127.0.0.1:${link.port}`, '--runtime', 'docker', ...noUpstream];
  cluster.nodes[0] = cluster.role('node', 'node', flags);
  await cluster.ready();
  const count = await startWriter('offline', 40);
  const countIn = (index: string) => engine.count(index, ofPod('offline'));
  await until(() => countIn(CONTAINERS), Boolean);
  link.hold();
  try {
    await until(
      () => countIn('logs-troupe.container-direct'),
      (stored) => stored === count,
      WAIT_MS,
    );
    const relayed = await countIn(CONTAINERS);
    t.true(relayed < count);
    t.log(`${count - relayed} lines waited on the node`);
  } finally {
    link.leadTo(cluster.nats.port);
  }
  await assertDelivered(t, 'offline', count);
  t.is(countEarlier(), earlier, 'the restarted agent continues from its cursors');
});

check('an archived flood is shipped whole, and its cost is reported', async (t) => {
  const line =
    'level=info method=GET path=/api/v1/orders/& status=200 duration=&us trace=4bf92f3577b34da6& msg="request served"';
  await runPod(
    'flood',
    `for s in $(seq 0 9); do seq $((s*${FLOOD_LINES / 10}+1)) $(((s+1)*${FLOOD_LINES / 10})) | sed 's|.*|${line}|'; sleep 1; done`,
    { labels: { flood: 'yes' } },
  );
  await deleteWhenDone('flood');
  const processes = [cluster.nodes[0]!, ...cluster.hosts];
  const before = processes.map(cpuSeconds);
  await k.apply(
    sinkOf('flood', {
      type: 'OpenSearch',
      url: engine.url,
      clusterName: 'flood',
      sources: ['Containers'],
      podSelector: { matchLabels: { flood: 'yes' } },
    }),
  );
  const countStored = async () => {
    await pause(1_000);
    return engine.count('logs-troupe.container-flood', ofPod('flood')).catch(() => 0);
  };
  await until(countStored, (stored) => stored >= FLOOD_LINES, WAIT_MS);
  const [agent = 0, ...hosts] = processes.map((process, i) => cpuSeconds(process) - before[i]!);
  const total = hosts.reduce((sum, seconds) => sum + seconds, agent);
  t.log(
    `${FLOOD_LINES} lines: agent ${agent.toFixed(2)} CPU-s, hosts ${(total - agent).toFixed(2)} CPU-s, ${Math.round(FLOOD_LINES / total)} lines per CPU-second`,
  );
  t.is(await engine.count('logs-troupe.container-flood', ofPod('flood')), FLOOD_LINES);
});
