/** Node, pod and Service proxies, and watches over WebSocket, as used by browsers, Prometheus and metrics-server. */
import { readFileSync } from 'node:fs';
import { WebSocket } from 'ws';
import { parse } from 'yaml';
import { until } from '../../../harness/deadlines.js';
import { aConfigMap, aDeployment } from '../../../harness/fixtures/a-workload.js';
import { onCluster } from '../../../harness/cluster/on-cluster.js';
import { rawApi } from '../../../harness/cluster/raw-api.js';

const check = await onCluster();

check('pods, Services and nodes respond through the proxy subresource', async (t, { k, namespace, troupe }) => {
  const ports = [{ name: 'http', containerPort: 8080 }];
  await k.apply(aDeployment('web', { replicas: 1, container: { ports } }));
  await k.ok('rollout status deploy/web --timeout=30s');
  await k.ok('expose deploy web --port=80 --target-port=http');
  const [pod] = (await k.get('pods -l app=web')).items;
  const { name } = pod.metadata;
  const api = rawApi(troupe.kubeconfig);
  const base = `/api/v1/namespaces/${namespace}`;
  for (const path of [`pods/${name}/proxy/`, `pods/http:${name}:8080/proxy/a/b?c=d`, 'services/web:80/proxy/']) {
    const { status, body } = await api('GET', `${base}/${path}`);
    t.deepEqual([status, body], [200, `simulated pod ${name} port 8080\n`], path);
  }
  t.is(
    (await api('POST', `${base}/pods/${name}/proxy/`, 'x'.repeat(4_000_000))).status,
    200,
    'proxied request bodies have no size limit',
  );
  t.is((await api('GET', `${base}/services/web:81/proxy/`)).status, 503);
  const { nodeName } = pod.spec;
  const node = (path: string) => k.ok(`get --raw /api/v1/nodes/${nodeName}/proxy/${path}`);
  t.is(await node('healthz'), 'ok');
  const pods = JSON.parse(await node('pods')).items.map(
    ({ metadata }: { metadata: { name: string } }) => metadata.name,
  );
  t.true(pods.includes(name));
  t.regex(await node('metrics/resource'), new RegExp(`container_cpu_usage_seconds_total\\{.*pod="${name}"\\}`));
  t.is(JSON.parse(await node('stats/summary')).node.nodeName, nodeName);
  const { daemonEndpoints } = (await k.get(`node ${nodeName}`)).status;
  t.is(daemonEndpoints.kubeletEndpoint.Port, 0, 'a simulated node has no kubelet server, so it reports no port');
  const series = await node('metrics/cadvisor');
  for (const name of ['cpu_usage_seconds_total', 'memory_working_set_bytes', 'fs_reads_bytes_total', 'last_seen'])
    t.regex(
      series,
      new RegExp(`^container_${name}\\{container="main",.*pod="${pod.metadata.name}".*\\} \\d`, 'm'),
      name,
    );
  t.regex(await node(`containerLogs/${namespace}/${name}/main`), /\S/);
});

check('a watch over a WebSocket sends each event as one message', async (t, { k, namespace, troupe }) => {
  const { clusters, users } = parse(readFileSync(troupe.kubeconfig, 'utf8'));
  const bytes = (data: string) => Buffer.from(data, 'base64');
  const socket = new WebSocket(`${troupe.url}/api/v1/namespaces/${namespace}/configmaps?watch=1&labelSelector=ws`, {
    ca: bytes(clusters[0].cluster['certificate-authority-data']),
    cert: bytes(users[0].user['client-certificate-data']),
    key: bytes(users[0].user['client-key-data']),
  });
  const events: string[] = [];
  socket.on('message', (message: Buffer) => {
    const { type, object } = JSON.parse(message.toString());
    events.push(`${type} ${object.metadata.name}`);
  });
  await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject));
  for (const name of ['a', 'b']) await k.apply({ ...aConfigMap(name), metadata: { name, labels: { ws: '' } } });
  await until(
    async () => events.length,
    (count) => count === 2,
  );
  socket.close();
  t.deepEqual(events, ['ADDED a', 'ADDED b']);
});
