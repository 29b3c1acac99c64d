/** `@kubernetes/client-node`, as programs use it: informers, the object API, exec, logs and port-forward. */
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import {
  CoreV1Api,
  Exec,
  KubeConfig,
  KubernetesObjectApi,
  Log,
  makeInformer,
  PortForward,
  type V1ConfigMap,
  type V1Status,
} from '@kubernetes/client-node';
import { until } from '../../../harness/deadlines.js';
import { aConfigMap, aPod } from '../../../harness/fixtures/a-workload.js';
import { onCluster, type ClusterTestContext } from '../../../harness/cluster/on-cluster.js';

const check = await onCluster();

function configOf({ troupe }: ClusterTestContext): KubeConfig {
  const config = new KubeConfig();
  config.loadFromFile(troupe.kubeconfig);
  return config;
}

check('an informer sees each change once, also across a gateway restart', async (t, place) => {
  const { namespace, troupe } = place;
  const config = configOf(place);
  const core = config.makeApiClient(CoreV1Api);
  const list = () => core.listNamespacedConfigMap({ namespace, labelSelector: 'seen=yes' });
  const informer = makeInformer(config, `/api/v1/namespaces/${namespace}/configmaps`, list, 'seen=yes');
  const events: string[] = [];
  for (const verb of ['add', 'update', 'delete'] as const)
    informer.on(verb, ({ metadata, data }: V1ConfigMap) => events.push(`${verb} ${metadata?.name} ${data?.['color']}`));
  let isOver = false;
  // As its documentation recommends.
  informer.on('error', () => isOver || setTimeout(() => void informer.start(), 100));
  const write = (name: string, color: string) => {
    const body = { metadata: { name, labels: { seen: 'yes' } }, data: { color } };
    return core.createNamespacedConfigMap({ namespace, body });
  };
  await write('before', 'red');
  await informer.start();
  await write('one', 'red');
  await until(
    async () => events.length,
    (count) => count === 2,
  );
  await troupe.restartGateway();
  await write('two', 'blue');
  const body = [{ op: 'replace', path: '/data/color', value: 'green' }];
  await core.patchNamespacedConfigMap({ name: 'one', namespace, body });
  await core.deleteNamespacedConfigMap({ name: 'before', namespace });
  await until(
    async () => events.length,
    (count) => count >= 5,
  );
  isOver = true;
  await informer.stop();
  t.deepEqual(events, ['add before red', 'add one red', 'add two blue', 'update one green', 'delete before red']);
});

check('KubernetesObjectApi discovers kinds and manages objects, and lists can be paged', async (t, place) => {
  const { namespace } = place;
  const api = KubernetesObjectApi.makeApiClient(configOf(place));
  const named = (name: string) => ({ ...aConfigMap(name), metadata: { name, namespace } }) as V1ConfigMap;
  for (const name of ['a', 'b', 'c']) await api.create(named(name));
  const header = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace } };
  const read = await api.read<V1ConfigMap>(header);
  t.deepEqual(read.data, { color: 'red' });
  const version = read.metadata?.resourceVersion;
  const replaced = await api.replace(Object.assign(read, { data: { color: 'blue' } }));
  t.not(replaced.metadata?.resourceVersion, version);
  t.deepEqual((await api.patch({ ...header, data: { size: 'l' } } as V1ConfigMap)).data, { color: 'blue', size: 'l' });
  const core = configOf(place).makeApiClient(CoreV1Api);
  const names: (string | undefined)[] = [];
  for (let next: string | undefined = ''; next !== undefined;) {
    const page = await core.listNamespacedConfigMap({ namespace, limit: 2, ...(next ? { _continue: next } : {}) });
    names.push(...page.items.map(({ metadata }) => metadata?.name));
    next = page.metadata?._continue;
  }
  t.deepEqual(
    names.filter((name) => name !== 'kube-root-ca.crt'),
    ['a', 'b', 'c'],
  );
  t.is((await api.delete(header)).status, 'Success');
  await t.throwsAsync(api.read(header), { code: 404 });
});

check('exec, logs and port-forward reach a pod', async (t, place) => {
  const { k, namespace } = place;
  await k.apply(aPod('p'));
  await k.ok('wait --for=condition=Ready pod/p --timeout=30s');
  const config = configOf(place);
  const output = new PassThrough();
  const status = await new Promise<V1Status>((resolve, reject) => {
    const said = new Exec(config).exec(namespace, 'p', 'main', ['echo', 'hello'], output, null, null, false, resolve);
    said.catch(reject);
  });
  t.is(status.status, 'Success');
  t.is(await text(output.end()), 'hello\n');
  const log = new PassThrough();
  await new Log(config).log(namespace, 'p', 'main', log, { tailLines: 1 });
  t.regex(await text(log), /\S/);
  const [input, answer] = [new PassThrough(), new PassThrough()];
  const socket = await new PortForward(config).portForward(namespace, 'p', [8080], answer, null, input);
  input.write('GET / HTTP/1.1\r\nHost: p\r\n\r\n');
  const [first] = await answer.take(1).toArray();
  t.regex(String(first), /^HTTP\/1\.1 200 OK/);
  if ('close' in socket) socket.close();
});
