/** `troupe problems` on real containers, in a cluster of separate processes. The node that fails is simulated. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import test from 'ava';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';
import { whyNotLong } from './why-not-long.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { type FaultContext, faults } from '../../harness/problems/faults.js';
import { expectQuietRollout, seedAndExpectProblem } from '../../harness/problems/problem-checks.js';

const why = whyNotLong ?? (await findSkipReason({ runtime: 'docker' })) ?? whyNoCluster();
const check = why ? test.skip : test.serial;
const note = why ? ` (skipped: ${why})` : '';
let cluster: ClusterProcesses;
let context: FaultContext;

test.before(async () => {
  if (why) return;
  cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1, hasStoreKey: true });
  const spare = cluster.role('node', 'spare', ['--runtime', 'simulated', '--nodes', '1']);
  cluster.nodes.push(spare);
  await cluster.ready();
  const { items } = await cluster.kubectl.get('nodes');
  const name = items
    .map((node: { metadata: { name: string } }) => node.metadata.name)
    .find((own: string) => own.startsWith('spare'));
  context = {
    image: TEST_IMAGE,
    kubectl: (args, input = '') => cluster.kubectl.ok(args, { input }),
    troupe: (args) =>
      runTroupe([...args, '--kubeconfig', cluster.kubeconfig]).then(
        ({ stdout }) => stdout,
        (error: Error & { stdout: string }) => error.stdout || Promise.reject(error),
      ),
    node: { name, stop: async () => void (await spare.stop('SIGKILL')), start: async () => spare.start() },
  };
});

test.after.always(() => cluster?.stop());

check(`nothing is listed during a normal rollout${note}`, async (t) => {
  await t.notThrowsAsync(expectQuietRollout(context));
});

check(`the cause of each of twelve faults is named within 30 s${note}`, async (t) => {
  const results = await Promise.allSettled(faults.map((fault) => seedAndExpectProblem(context, fault)));
  for (const [index, result] of results.entries())
    if (result.status === 'fulfilled')
      console.log(`${faults[index]!.name}: ${result.value.seconds} s: ${result.value.cause}`);
  console.log(await context.troupe(['problems']));
  t.deepEqual(
    results.flatMap((result) => (result.status === 'rejected' ? [String(result.reason)] : [])),
    [],
  );
});

check(`a webhook receives an alert for each fault, and its resolution${note}`, async (t) => {
  const received: { status: string; labels: Record<string, string> }[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      received.push(...(body as { alerts: typeof received }).alerts);
      response.end();
    });
  }).listen(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const spec = { type: 'Webhook', url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook` };
  await cluster.kubectl.apply({ apiVersion: 'troupe.dev/v1', kind: 'AlertReceiver', metadata: { name: 'chat' }, spec });
  const has = (status: string, { alert, namespace }: (typeof faults)[number]) =>
    received.some(
      (one) => one.status === status && one.labels['alertname'] === alert && one.labels['namespace'] === namespace,
    );
  await until(
    async () => faults.filter((fault) => !has('firing', fault)).map(({ name }) => name),
    (missing) => missing.length === 0,
  );
  const nodeDown = faults.at(-1)!;
  await nodeDown.undo(context);
  await until(async () => has('resolved', nodeDown), Boolean, 60_000);
  t.regex(await cluster.kubectl.ok('get alertreceivers'), /chat +Webhook +True +\d+ firing/);
  t.notRegex(JSON.stringify(received), /DATABASE_URL/, 'log lines stay in the cluster');
});
