/**
 * `npm run check -- edge` runs clients of four protocols. Every second a pod is deleted and the routes and the
 * certificate change, and the agent is killed as soon as it has recovered. The control plane runs in separate
 * processes, so the changes continue meanwhile. TROUPE_EDGE_SECONDS sets the duration.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test from 'ava';
import { machineAddress } from '../../../server/process/machine-address.js';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { until } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { requestProxy } from '../../harness/cluster/ingress-proxy-fixture.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { Changes, firstObjects } from './changes.js';
import { IngressClients, HOSTS } from './clients.js';

const seconds = Number(process.env['TROUPE_EDGE_SECONDS'] ?? 0);
const found = findServer('haproxy');
const missing =
  (await findSkipReason({ runtime: 'docker' })) ??
  whyNoCluster() ??
  (found.binary === undefined ? found.why : undefined);
const why = seconds > 0 ? missing : 'npm run check -- edge runs it';
const check = why ? test.skip : test.serial;

const BACK_DEADLINE_MS = 90_000;

/** Returns the failed requests in the ingress proxy's access log, which shows the last pod tried and the outcome. */
function failuresIn(dataDirectory: string): string {
  const lines = readFileSync(path.join(dataDirectory, 'edge-access.log'), 'utf8').split('\n');
  return lines
    .filter((line) => !/" (200|101) /.test(line))
    .slice(0, 200)
    .join('\n');
}

check(
  `no request fails and no WebSocket drops during pod, route and certificate changes and agent kills${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    t.timeout((seconds + 300) * 1_000);
    const ports = { address: machineAddress() ?? '127.0.0.1', http: await freePort(), https: await freePort() };
    process.env['PATH'] = `${path.dirname(found.binary!)}:${process.env['PATH']}`;
    const nodeFlags = ['--edge-ports', `${ports.http},${ports.https}`];
    const cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1, nodeFlags });
    t.teardown(() => cluster.stop());
    await cluster.kubectl.apply(...firstObjects());
    await cluster.kubectl.ok('rollout status deployment/web --timeout=120s');
    const ask = () => requestProxy(ports, { host: HOSTS.web, isTls: true }).catch(() => undefined);
    await until(ask, (answer) => answer?.status === 200);

    const changes = new Changes(rawApi(cluster.kubeconfig));
    /** Resolves once the ingress proxy serves that certificate or a later one. */
    const shows = (index: number) =>
      until(ask, (answer) => changes.fingerprints.slice(index).includes(answer?.fingerprint ?? ''), BACK_DEADLINE_MS);
    const lives: string[] = [];
    const note = (what: string) => lives.push(`${new Date().toISOString()} ${what}`);
    let [kills, isOver] = [0, false];
    const change = async () => {
      for (const endMs = Date.now() + seconds * 1_000; Date.now() < endMs && !isOver;)
        await Promise.all([changes.make(), pause(1_000)]);
      isOver = true;
      await changes.make(); // An agent that was just killed needs a new certificate to prove that it has recovered.
    };
    // An agent has recovered once it has given HAProxy a certificate created after the kill, and has made a pod ready.
    // Without the second condition, no pod would ever be replaced.
    const kill = async () => {
      const [agent] = cluster.nodes;
      while (!isOver) {
        const known = changes.fingerprints.length;
        await agent!.stop('SIGKILL');
        note(`kill ${++kills}`);
        const before = await changes.readyPods();
        agent!.start();
        await shows(known);
        note('the edge follows again');
        const hasNewPod = async () => isOver || (await changes.readyPods()).some((name) => !before.includes(name));
        for (const endMs = Date.now() + BACK_DEADLINE_MS; !(await hasNewPod()); await pause(500))
          if (Date.now() > endMs) throw new Error('the agent makes no pod ready');
      }
    };
    const clients = new IngressClients(ports);
    clients.start();
    try {
      await Promise.all([change(), kill()]);
      await shows(-1);
    } finally {
      isOver = true;
      await clients.stop();
      t.log({ ...changes.counts, kills }, clients.answers);
    }
    if (clients.failures.length > 0) t.log(lives.join('\n'), failuresIn(cluster.nodes[0]!.dataDirectory));
    t.deepEqual(clients.failures, []);
    for (const kind of ['http/1.1 200', 'http/2 200', 'grpc 200', 'websocket ended by its pod'])
      t.true((clients.answers[kind] ?? 0) > 0, kind);
    const { replicas } = (await cluster.kubectl.get('deployment web')).spec;
    t.true(changes.counts.pods > replicas, 'agents have lived long enough to replace pods');
  },
);
