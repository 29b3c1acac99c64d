import { execFile } from 'node:child_process';
import type { ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import test from 'ava';
import { type OnCluster, onCluster } from '../../../harness/cluster/on-cluster.js';
import { until } from '../../../harness/deadlines.js';
import { convertQueues, queueDefinition } from '../../../harness/fixtures/versioned-type.js';
import { webhookServer } from '../../../harness/servers/webhook-server.js';

const MIGRATOR = process.env['TROUPE_MIGRATOR'];
const TYPE = 'queues.example.com';
/** More than one page of the migrator's lists. */
const COUNT = 520;

const skip: OnCluster = (title, body) => test.skip(`${title} (skipped: the check migrator builds it)`, body as never);
const check = MIGRATOR ? await onCluster() : skip;

check(
  "Knative's migrator moves objects through a webhook, and none loses data with the old version",
  async (t, { k, namespace, troupe }) => {
    const convert = (response: ServerResponse, review: object) =>
      void response.end(JSON.stringify(convertQueues(review)));
    const { port, caBundle, asked } = await webhookServer(t, { '/': convert });
    const clientConfig = { url: `https://127.0.0.1:${port}/`, caBundle };
    const define = (options: Parameters<typeof queueDefinition>[0]) =>
      k.ok('apply -f -', { input: JSON.stringify(queueDefinition(options)) });
    const list = async (): Promise<any[]> =>
      JSON.parse(await k.ok(`get --raw /apis/example.com/v2/namespaces/${namespace}/queues`)).items;

    await define({ versions: ['v1'] });
    await k.ok(`wait crd ${TYPE} --for condition=Established`);
    const items = Array.from({ length: COUNT }, (_, size) => {
      return { apiVersion: 'example.com/v1', kind: 'Queue', metadata: { name: `q${size}` }, spec: { size } };
    });
    await k.ok('create --validate=false -f -', { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
    await define({ storage: 'v2', clientConfig });
    await until(
      () => k.ok('api-versions'),
      (versions) => versions.includes('example.com/v2'),
    );
    const before = await list();

    await promisify(execFile)(MIGRATOR!, [
      '-kubeconfig',
      troupe.kubeconfig,
      '-kube-api-qps=500',
      '-kube-api-burst=500',
      TYPE,
    ]);
    t.is(await k.ok(`get crd ${TYPE} -o jsonpath={.status.storedVersions}`), '["v2"]');
    await define({ storage: 'v2', versions: ['v2'] });
    await troupe.restartGateway();

    const calls = asked.length;
    const after = await list();
    const essentials = ({ metadata: { name, uid, generation }, spec }: any) => ({ name, uid, generation, spec });
    t.is(after.filter(({ metadata, spec }) => metadata.name === `q${spec.replicas}`).length, COUNT);
    t.deepEqual(after.map(essentials), before.map(essentials));
    t.is(asked.length, calls);
  },
);
