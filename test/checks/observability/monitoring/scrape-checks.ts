/** What Prometheus must find in a healthy fleet. Each function rejects with what it saw instead. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { eventually } from '../../../harness/deadlines.js';
import { root } from '../../../harness/source-rules.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { ORDERS, SHOP } from './healthy-shop.js';
import { type MonitoredFleet, serversPath } from './monitored-fleet.js';
import type { Labels, Target } from './prometheus-api.js';

const TROUPE_JOBS = {
  apiserver: 1,
  'kube-state-metrics': 1,
  'troupe-host': 1,
  'kube-scheduler': 1,
  'kube-controller-manager': 1,
  kubelet: 9,
  'kube-proxy': 3,
};

function assertUp(targets: readonly Target[], wanted: Readonly<Record<string, number>>): void {
  const down = targets.filter(({ health }) => health !== 'up');
  assert.deepEqual(
    down.map(({ labels, lastError }) => `${labels['job']} ${labels['instance']} ${lastError}`),
    [],
  );
  const counts = Object.entries(Object.groupBy(targets, ({ labels }) => labels['job']!));
  assert.deepEqual(Object.fromEntries(counts.map(([job, found]) => [job, found!.length])), wanted);
}

export async function expectTargetsUp({ prometheus }: MonitoredFleet): Promise<string> {
  await eventually(async () =>
    assertUp(await prometheus.targets(), { ...TROUPE_JOBS, 'node-exporter': 3, 'kubernetes-pods': 1 }),
  );
  const [orders] = await prometheus.query(`shop_orders_total{namespace="${SHOP}",node="m3"}`);
  assert.equal(Number(orders?.value?.[1]), ORDERS);
  const [series] = await prometheus.query('sum(scrape_samples_scraped)');
  return `${(await prometheus.targets()).length} targets, ${series?.value?.[1]} series`;
}

/** Node exporters and pods serve what other people wrote. */
export async function expectCleanMetrics({ client, k }: MonitoredFleet): Promise<string> {
  const groups = await client.get<{ labels: Labels }[]>('/metrics/targets', {
    exclude: 'node-exporter,kubernetes-pods',
  });
  const others = ['/metrics/slis', '/metrics/nodes/m3/resource', '/api/v1/nodes/m3/proxy/metrics/slis'];
  const paths = [...groups.map(({ labels }) => labels['__metrics_path__']!), ...others];
  const complaints: string[] = [];
  for (const target of paths) {
    const input = await k.ok(['get', '--raw', target]);
    const { status, stdout, stderr } = spawnSync(path.join(serversPath, 'promtool'), ['check', 'metrics'], {
      input,
      encoding: 'utf8',
    });
    if (status !== 0) complaints.push(`${target}: ${stdout}${stderr}`);
    const series = input.split('\n').flatMap((line) => /^\w+(\{.*\})?(?= )/.exec(line)?.[0] ?? []);
    if (new Set(series).size < series.length) complaints.push(`${target} repeats a series`);
  }
  assert.equal(complaints.join('\n'), '');
  return `${paths.length} endpoints`;
}

/** Compares series with the API's objects, and looks for series of mechanisms that Troupe does not have. */
export async function expectTrueSeries({ prometheus, k }: MonitoredFleet): Promise<void> {
  const valuesOf = async (query: string, label: string) =>
    (await prometheus.query(query)).map(({ metric }) => metric[label] ?? '').sort();
  assert.deepEqual(await valuesOf('{__name__=~"go_.*|.*pleg.*|rest_client_.*|etcd_.*"}', '__name__'), []);
  for (const name of [
    'apiserver_request_total',
    'workqueue_depth',
    'scheduler_pending_pods',
    'kube_pod_info',
    'kubelet_running_pods',
  ])
    assert.equal((await valuesOf(`count by (job) (${name})`, 'job')).length, 1, `${name} belongs to one job`);
  await eventually(async () => {
    const { items } = await k.get('pods -A --field-selector status.phase=Running');
    const running = (items as { metadata: { name: string } }[]).map(({ metadata }) => metadata.name).sort();
    assert.deepEqual(await valuesOf('kube_pod_status_phase{phase="Running"} == 1', 'pod'), running);
    assert.equal(Number((await prometheus.query('sum(kubelet_running_pods)'))[0]?.value?.[1]), running.length);
  });
}

/** Runs a second Prometheus with the scrape job and the permissions in the values file for kube-prometheus-stack. */
export async function expectChartValuesWork({ hub, k, write }: MonitoredFleet): Promise<void> {
  const values = parse(readFileSync(path.join(root, 'deploy/examples/kube-prometheus-stack.yaml'), 'utf8')).prometheus;
  const rules = [{ nonResourceURLs: ['/metrics'], verbs: ['get'] }, ...values.additionalRulesForClusterRole];
  await k.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name: 'chart' },
    rules,
  });
  await k.ok('create serviceaccount chart');
  await k.ok('create clusterrolebinding chart --clusterrole=chart --serviceaccount=default:chart');
  write('token', await k.ok('create token chart'));
  write('ca.crt', (await k.get('configmap kube-root-ca.crt')).data['ca.crt']);
  const config = JSON.stringify({
    global: { scrape_interval: '10s' },
    scrape_configs: values.prometheusSpec.additionalScrapeConfigs,
  })
    .replaceAll('/var/run/secrets/kubernetes.io/serviceaccount', hub.fileIn('var/lib'))
    .replace('kubernetes.default.svc', `${hub.plan.address}:6443`);
  const flags = [
    `--config.file=${hub.fileIn(write('chart.yaml', config))}`,
    `--storage.tsdb.path=${hub.fileIn('var/lib/chart')}`,
    '--web.listen-address=127.0.0.1:9190',
  ];
  // Only in the hub's network namespace, so that nsenter becomes the server and the signal reaches it.
  const server = spawn('nsenter', ['-n', '-t', hub.pid!, path.join(serversPath, 'prometheus'), ...flags], {
    stdio: 'ignore',
  });
  const exited = once(server, 'exit');
  try {
    const read = () => shell(hub, 'busybox wget -qO- http://127.0.0.1:9190/api/v1/targets 2> /dev/null');
    await eventually(() => assertUp(JSON.parse(read()).data.activeTargets, TROUPE_JOBS));
  } finally {
    server.kill();
    await exited;
  }
}
