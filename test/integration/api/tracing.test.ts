import { rmSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { until, waitFor } from '../../harness/deadlines.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import {
  pathsToContainers,
  type ReceivedSpan,
  startOtlpReceiver,
  stepsOfApply,
} from '../../harness/servers/otlp-receiver.js';
import { newDataDirectory, runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const deployment = (name: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name },
  spec: {
    replicas: 2,
    selector: { matchLabels: { name } },
    template: { metadata: { labels: { name } }, spec: { containers: [{ name: 'app', image: 'app' }] } },
  },
});

/** Applies two Deployments at once, and returns the path to one of their containers. */
async function traceApply(t: ExecutionContext, kubectl: KubectlSession, spans: readonly ReceivedSpan[]) {
  await until(
    () => kubectl.run('get serviceaccount default'),
    ({ code }) => code === 0,
  );
  await kubectl.apply(deployment('web'), deployment('db'));
  await waitFor(() => pathsToContainers(spans).length === 4).catch((error: unknown) => {
    t.log(spans.map(({ service, name, spanId, parentId }) => `${service} ${name} ${spanId} ${parentId}`).join('\n'));
    throw error;
  });
  const paths = pathsToContainers(spans);
  for (const path of paths) {
    t.deepEqual(
      path.map(({ name }) => name),
      stepsOfApply,
    );
    const [owner, pod] = [path[1]!.attributes['troupe.object.name'], path.at(-1)!.attributes['k8s.pod.name']];
    t.regex(String(pod), new RegExp(`^${String(owner)}-`), 'each pod is in the trace of its own Deployment');
  }
  t.is(new Set(paths.map(([root]) => root!.traceId)).size, 2);
  t.false((await kubectl.ok('get deployments,replicasets,pods -o json')).includes(paths[0]![0]!.traceId));
  return paths[0]!;
}

const found = findKubectl();
const whyNoKubectl = 'why' in found ? found.why : undefined;
const testIf = (reason: string | undefined, title: string, run: (t: ExecutionContext) => Promise<void>) =>
  reason === undefined ? test.serial(title, run) : test.serial.skip(`${title} (${reason})`, run);

testIf(whyNoKubectl, 'one trace leads from kubectl apply to each started container', async (t) => {
  const receiver = await startOtlpReceiver();
  t.teardown(receiver.close);
  const troupe = await startTroupe(t, { flags: ['--tracing-endpoint', receiver.url] });
  await traceApply(t, troupe.kubectl, receiver.spans);
});

testIf(whyNoKubectl ?? whyNoCluster(), 'a trace continues across a gateway, two hosts and an agent', async (t) => {
  const receiver = await startOtlpReceiver();
  t.teardown(receiver.close);
  const cluster = await ClusterProcesses.start({ storeFlags: ['--tracing-endpoint', receiver.url] });
  t.teardown(() => cluster.stop());
  const path = await traceApply(t, cluster.kubectl, receiver.spans);
  t.deepEqual([...new Set(path.map(({ service }) => service))], ['troupe-gateway', 'troupe-host', 'troupe-node']);
});

test('tracing flags that cannot work are refused', async (t) => {
  const data = newDataDirectory();
  t.teardown(() => rmSync(data, { recursive: true, force: true }));
  const up = (...flags: string[]) => runTroupe(['up', '--runtime', 'simulated', '--data', data, ...flags]);
  await t.throwsAsync(up('--tracing-endpoint', 'collector:4318'), { message: /Must be an HTTP URL/ });
  await t.throwsAsync(up('--tracing-sample-ratio', '0.5'), { message: /requires --tracing-endpoint/ });
});
