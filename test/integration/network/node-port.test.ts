/**
 * The kubelet port of a node with the Docker runtime: what Prometheus' node role and metrics-server request there, with
 * a token like theirs.
 */
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { readFileSync } from 'node:fs';
import test from 'ava';
import { WebSocket } from 'ws';
import { parse } from 'yaml';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({ runtime: 'docker' });
const withDocker = why ? test.serial.skip : test.serial;
const title = (what: string) => (why ? `${what} (skipped: ${why})` : what);

interface NodeAddress {
  readonly host: string;
  readonly port: number;
  readonly ca: Buffer;
}

async function addressOf({ kubectl, kubeconfig }: TroupeProcess): Promise<NodeAddress> {
  const { status } = (await kubectl.get('nodes')).items[0];
  const [{ cluster }] = parse(readFileSync(kubeconfig, 'utf8')).clusters;
  return {
    host: status.addresses.find(({ type }: { type: string }) => type === 'InternalIP').address,
    port: status.daemonEndpoints.kubeletEndpoint.Port,
    ca: Buffer.from(cluster['certificate-authority-data'], 'base64'),
  };
}

/** Verifies that the node's certificate is signed by the cluster's CA and valid for the node's address. */
function ask(node: NodeAddress, path: string, token?: string): Promise<{ status: number | undefined; body: string }> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return new Promise((resolve, reject) => {
    request({ ...node, path, headers, agent: false }, (answer) => {
      text(answer).then((body) => resolve({ status: answer.statusCode, body }), reject);
    })
      .on('error', reject)
      .end();
  });
}

withDocker(title('a node serves the kubelet API on its advertised port, to authorized tokens only'), async (t) => {
  const troupe = await startTroupe(t, { runtime: 'docker' });
  const { kubectl } = troupe;
  const resources = { limits: { cpu: '500m', memory: '64Mi' } };
  const command = ['sh', '-c', 'while :; do sleep 0.05; done'];
  await kubectl.apply(aPod('busy', { image: TEST_IMAGE, command, container: { resources } }));
  await kubectl.ok('wait --for=condition=Ready pod/busy --timeout=60s');
  const node = await addressOf(troupe);
  for (const path of ['/healthz', '/metrics', '/pods']) t.is((await ask(node, path)).status, 401, path);
  t.is((await ask(node, '/metrics', 'made.up.token')).status, 401);
  const token = (await kubectl.ok('create token default')).trim();
  t.is((await ask(node, '/healthz', token)).status, 403);
  await kubectl.ok(
    'create clusterrolebinding m --clusterrole=system:kubelet-api-admin --serviceaccount=default:default',
  );
  t.deepEqual(await ask(node, '/healthz', token), { status: 200, body: 'ok' });

  const used = await until(
    async () => (await ask(node, '/metrics/resource', token)).body,
    (body) => /^container_cpu_usage_seconds_total\{container="main",.*pod="busy"\} [\d.]*[1-9]/m.test(body),
  );
  t.regex(used, /^container_memory_working_set_bytes\{container="main",.*pod="busy"\} [1-9]\d* \d+$/m);
  const series = (await ask(node, '/metrics/cadvisor', token)).body;
  for (const name of ['cpu_cfs_periods_total', 'memory_rss', 'oom_events_total', 'last_seen'])
    t.regex(series, new RegExp(`^container_${name}\\{container="main",.*pod="busy"\\} \\d`, 'm'), name);
  t.regex(series, /^container_spec_memory_limit_bytes\{container="main",.*pod="busy"\} 67108864$/m);
  t.regex(series, /^container_network_receive_bytes_total\{.*pod="busy",interface="eth0"\} \d/m);
  t.regex(series, /^container_fs_usage_bytes\{.*id="\/",.*\} [1-9]/m);
  t.regex((await ask(node, '/containerLogs/default/busy/main', token)).body, /^$/);

  const socket = new WebSocket(
    `wss://${node.host}:${node.port}/exec/default/busy/main?command=echo&command=hello&output=1`,
    {
      ca: node.ca,
      headers: { authorization: `Bearer ${token}` },
      protocol: 'v5.channel.k8s.io',
    },
  );
  const said: string[] = [];
  socket.on('message', (message: Buffer) => said.push(message.subarray(1).toString()));
  await new Promise((resolve, reject) => socket.once('close', resolve).once('error', reject));
  t.true(said.includes('hello\n'));

  const other = await startTroupe(t, { runtime: 'docker' });
  const second = await addressOf(other);
  t.not(second.port, node.port, 'the port is in use, so the second node advertises another');
  t.is((await ask(second, '/healthz')).status, 401);
  t.is((await ask(second, '/healthz', token)).status, 401, 'the token is valid only in its own cluster');
});
