/** Autoscaling without an adapter, usage history, and who sees which problems and history, on real containers. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'ava';
import type { UsageHistoryList } from '../../../schemas/monitoring/usage-history.js';
import type { ProblemList } from '../../../schemas/problems/problem.js';
import { until } from '../../harness/deadlines.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { requestProxy } from '../../harness/cluster/ingress-proxy-fixture.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { whyNotLong } from './why-not-long.js';
import { removeTroupe, runTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';

const haproxy = findServer('haproxy');
const why =
  whyNotLong ??
  (await findSkipReason({ runtime: 'docker' })) ??
  (haproxy.binary === undefined ? haproxy.why : undefined);
const check = why ? test.skip : test;
const note = why ? ` (skipped: ${why})` : '';
const ports = { http: await freePort(), https: await freePort() };
const SERVE =
  'mkdir /www; echo "queue_length 0" > /www/metrics; httpd -p 8080 -h /www; trap "exit 0" TERM; sleep 100000 & wait';
let troupe: TroupeProcess;

test.before(async () => {
  if (why) return;
  const env = { PATH: `${path.dirname(haproxy.binary!)}:${process.env['PATH']}` };
  troupe = await startTroupe(undefined, {
    runtime: 'docker',
    flags: ['--edge-ports', `${ports.http},${ports.https}`],
    as: { env },
  });
});

test.after.always(() => troupe && removeTroupe(troupe));

const read = (url: string, user?: string) =>
  rawApi(troupe.kubeconfig)('GET', url, undefined, { headers: user ? { 'impersonate-user': user } : {} });

async function autoscale(namespace: string, metric: object): Promise<KubectlSession> {
  await troupe.kubectl.ok(`create namespace ${namespace}`);
  const k = troupe.kubectl.in(namespace);
  const container = { ports: [{ containerPort: 8_080 }] };
  await k.apply(aDeployment('web', { image: TEST_IMAGE, command: ['sh', '-c', SERVE], container, replicas: 1 }));
  await k.ok('rollout status deployment/web --timeout=60s');
  const spec = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
    maxReplicas: 3,
    metrics: [metric],
    behavior: { scaleDown: { stabilizationWindowSeconds: 0 } },
  };
  await k.apply({ apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name: 'web' }, spec });
  return k;
}

/** Waits until the autoscaler works, and the Deployment has exactly that many pods, all ready. */
async function expectReplicas(namespace: string, count: number): Promise<void> {
  const stateOf = async () => ({
    pods: (await read(`/apis/apps/v1/namespaces/${namespace}/deployments/web`)).body.status,
    autoscaler: (await read(`/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers/web`)).body.status,
  });
  const isActive = ({ type, status }: { type: string; status: string }) =>
    type === 'ScalingActive' && status === 'True';
  const startedMs = performance.now();
  await until(
    stateOf,
    ({ pods, autoscaler }) =>
      pods.replicas === count && pods.readyReplicas === count && autoscaler?.conditions?.some(isActive),
    45_000,
  );
  console.log(`${namespace}: ${count} ready after ${Math.round((performance.now() - startedMs) / 1_000)} s`);
}

const average = (averageValue: string) => ({ type: 'AverageValue', averageValue });

check(`an autoscaler scales up and down on a pod's own metric${note}`, async (t) => {
  const k = await autoscale('own', { type: 'Pods', pods: { metric: { name: 'queue_length' }, target: average('10') } });
  await expectReplicas('own', 1);
  const pod = (await k.get('pods')).items[0].metadata.name;
  const setQueue = (length: number) =>
    k.ok(['exec', pod, '--', 'sh', '-c', `echo queue_length ${length} > /www/metrics`]);
  await setQueue(30);
  await expectReplicas('own', 3);
  await setQueue(0);
  await t.notThrowsAsync(expectReplicas('own', 1));
});

check(`an autoscaler scales up and down on the requests of an Ingress${note}`, async (t) => {
  const describedObject = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', name: 'web' };
  const object = { describedObject, metric: { name: 'requests-per-second' }, target: average('1') };
  const k = await autoscale('requests', { type: 'Object', object });
  await k.ok('expose deployment web --port 80 --target-port 8080');
  await k.ok('create ingress web --rule web.example/*=web:80');
  await expectReplicas('requests', 1);
  const load = setInterval(() => void requestProxy(ports, { host: 'web.example' }).catch(() => {}), 100);
  t.teardown(() => clearInterval(load));
  await expectReplicas('requests', 3);
  console.log(await k.ok('get hpa'));
  clearInterval(load);
  await t.notThrowsAsync(expectReplicas('requests', 1));
});

check(`an autoscaler follows a PromQL query, and reports an empty result as an error${note}`, async (t) => {
  let result: object[] = [{ metric: {}, value: [0, '20'] }];
  const queries = new Set<string | null>();
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      queries.add(new URLSearchParams(body).get('query'));
      response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
    });
  }).listen(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const spec = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    query: 'sum(jobs{namespace="$namespace",$selector})',
  };
  await troupe.kubectl.apply({
    apiVersion: 'troupe.dev/v1',
    kind: 'PrometheusMetric',
    metadata: { name: 'waiting-jobs' },
    spec,
  });
  const metric = { name: 'waiting_jobs', selector: { matchLabels: { queue: 'mail' } } };
  const k = await autoscale('promql', { type: 'External', external: { metric, target: average('10') } });
  await expectReplicas('promql', 2);
  result = [];
  await until(
    () => read('/apis/autoscaling/v2/namespaces/promql/horizontalpodautoscalers/web'),
    ({ body }) => JSON.stringify(body.status).includes('the query returned no series'),
  );
  t.is((await k.get('deployment web')).spec.replicas, 2);
  t.deepEqual([...queries], ['sum(jobs{namespace="promql",queue="mail"})']);
});

/** Creates a namespace that `user` may view, with a busy pod and a crashing one. */
async function createTenant(namespace: string, user: string, prefix: string): Promise<void> {
  await troupe.kubectl.ok(`create namespace ${namespace}`);
  const pod = (name: string, script: string) => {
    const container = {
      name: 'app',
      image: TEST_IMAGE,
      command: ['sh', '-c', script],
      resources: { limits: { cpu: '20m' } },
    };
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `${prefix}-${name}` },
      spec: { terminationGracePeriodSeconds: 1, containers: [container] },
    };
  };
  const k = troupe.kubectl.in(namespace);
  await k.ok(`create rolebinding view --clusterrole view --user ${user}`);
  await k.apply(pod('busy', 'while :; do :; done'), pod('crash', `echo ${prefix}-secret; exit 1`));
  await until(
    () => findings(user),
    (found) => found.includes(`${prefix}-secret`) && found.includes(`${prefix}-busy`),
    45_000,
  );
}

const PATHS = ['/troupe/v1/problems', '/troupe/v1/history/pods'];

async function findings(user: string | undefined, query = ''): Promise<string> {
  return JSON.stringify(await Promise.all(PATHS.map(async (url) => (await read(url + query, user)).body)));
}

check(
  `a user finds no problem or history of another namespace, nor of an earlier one with the same name${note}`,
  async (t) => {
    await Promise.all([createTenant('shop', 'ann', 'earlier'), createTenant('bank', 'bob', 'other')]);
    t.notRegex(await findings('ann'), /other-|bank/);
    for (const url of [...PATHS.map((own) => `${own}?namespace=bank`), '/troupe/v1/history/nodes'])
      t.is((await read(url, 'ann')).status, 403, url);
    await troupe.kubectl.ok('delete namespace shop');
    await createTenant('shop', 'eve', 'later');
    for (const query of ['', '?namespace=shop', '?namespace=shop&pod=earlier-busy'])
      t.notRegex(await findings('eve', query), /earlier-|other-/);
    for (const url of PATHS) t.is((await read(url, 'ann')).status, 403);
    t.regex(await findings(undefined, '?namespace=shop'), /earlier-busy/, 'an administrator still has the history');
    const { problems }: ProblemList = (await read(PATHS[0]!, 'eve')).body;
    t.deepEqual(
      problems.map(({ owner, reason }) => `${owner.name} ${reason}`),
      ['later-crash CrashLoop'],
    );
    const { items }: UsageHistoryList = (await read(`${PATHS[1]}?namespace=bank&pod=other-busy`, 'bob')).body;
    const { cpuCores, throttledFraction = 0 } = items[0]!.total!;
    t.true(cpuCores > 0.005 && cpuCores < 0.04 && throttledFraction > 0.2, JSON.stringify(items[0]));
    for (const args of [
      ['-A', '--since', '3m'],
      ['nodes', '--since', '7d'],
      ['deploy/web', '-n', 'own', '--containers'],
    ])
      console.log((await runTroupe(['top', ...args, '--kubeconfig', troupe.kubeconfig])).stdout);
  },
);
