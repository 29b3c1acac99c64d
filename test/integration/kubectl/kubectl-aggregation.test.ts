/** Aggregated APIs, as a kubectl user sees them. */
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';
import { type RequestHandler, OtherApiServer } from '../../harness/servers/other-api-server.js';

const check = await onCluster({ nodes: 1 });

const VERSION = 'wardle.example.com/v1alpha1';
const NAME = 'v1alpha1.wardle.example.com';

/** Stores flunders, like the sample API server. */
function flunders(): RequestHandler {
  const kept = new Map<string, any>();
  const watchers = new Set<(event: object) => void>();
  const tell = (type: string, object: object) => {
    for (const watcher of watchers) watcher({ type, object });
  };
  return ({ method, url, body }, response) => {
    const [, , , , , namespace, resource, name = ''] = url.pathname.split('/');
    const verbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'watch'];
    const listed = { name: 'flunders', singularName: 'flunder', namespaced: true, kind: 'Flunder', verbs };
    if (url.pathname === `/apis/${VERSION}`)
      return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: VERSION, resources: [listed] };
    if (resource !== 'flunders') return undefined;
    if (method === 'POST') {
      const metadata = { ...body.metadata, namespace, resourceVersion: '1', uid: body.metadata.name };
      kept.set(metadata.name, { ...body, metadata });
      tell('ADDED', kept.get(metadata.name));
      return kept.get(metadata.name);
    }
    if (url.searchParams.get('watch')) {
      response.writeHead(200, { 'content-type': 'application/json' });
      response.flushHeaders();
      watchers.add((event) => response.write(`${JSON.stringify(event)}\n`));
      return null;
    }
    if (method === 'DELETE') {
      const gone = kept.get(name);
      if (name) kept.delete(name);
      else kept.clear();
      return gone ?? { kind: 'Status', apiVersion: 'v1', status: 'Success' };
    }
    if (name) return kept.get(name);
    return { kind: 'FlunderList', apiVersion: VERSION, metadata: { resourceVersion: '1' }, items: [...kept.values()] };
  };
}

const aFlunder = (name: string) => ({
  input: JSON.stringify({ apiVersion: VERSION, kind: 'Flunder', metadata: { name } }),
});

const create = (k: KubectlSession, name: string) => k.ok('create --validate=false -f -', aFlunder(name));

check('objects of an aggregated API can be created, listed, watched and deleted', async (t, { k }) => {
  const server = await OtherApiServer.start(k, 'wardle', [VERSION], flunders());
  t.teardown(() => server.stop());
  t.regex(await k.ok('api-resources'), /flunders +wardle\.example\.com\/v1alpha1 +true +Flunder/);
  await create(k, 'first');
  const watch = k.start('get flunders --watch -o name');
  await watch.prints(/flunder\.wardle\.example\.com\/first/);
  await create(k, 'second');
  await watch.prints(/flunder\.wardle\.example\.com\/second/);
  await watch.stop();
  await k.ok('delete flunder second --wait=false');
  t.regex(await k.ok('get flunders'), /^NAME +AGE\nfirst +\S+\n$/);

  const { client, headers } = server.heard.find(({ method }) => method === 'POST')!;
  t.is(client, 'front-proxy-client');
  t.like(headers, { 'x-remote-user': 'kubernetes-admin', authorization: undefined });
  t.regex(String(headers['x-remote-group']), /system:masters/);

  // Deleting a namespace also deletes its objects in the aggregated server.
  await k.ok('create namespace short-lived');
  await create(k.in('short-lived'), 'third');
  await k.ok('delete namespace short-lived --timeout=30s');
  const deletions = server.heard.filter(({ method, url }) => method === 'DELETE' && url.pathname.endsWith('/flunders'));
  t.deepEqual(
    deletions.map(({ url }) => url.pathname),
    [`/apis/${VERSION}/namespaces/short-lived/flunders`],
  );
  await k.ok(`delete apiservice ${NAME}`);
});

check(
  'an API whose server is unavailable is rejected and reported, and only terminating namespaces wait for it',
  async (t, { k, namespace }) => {
    const server = await OtherApiServer.start(k, 'wardle', [VERSION], flunders());
    t.teardown(() => server.stop());
    await k.ok('delete service wardle');
    await k.ok(`wait apiservice ${NAME} --for=condition=Available=False --timeout=30s`);
    t.regex(await k.ok(`get apiservice ${NAME}`), /False \(ServiceNotFound\)/);
    const path = `/apis/${VERSION}/namespaces/${namespace}/flunders`;
    t.regex(await k.fails(`get --raw ${path}`), /currently unable to handle the request/);
    await k.ok('get pods');
    await k.ok('create namespace doomed');
    await k.ok('delete namespace doomed --wait=false');
    await k.ok('wait namespace doomed --for=condition=NamespaceDeletionDiscoveryFailure --timeout=30s');
    await k.ok(`delete apiservice ${NAME}`);
    await k.ok('wait namespace doomed --for=delete --timeout=30s');
  },
);

check(
  'the APIService of metrics-server is accepted before its server exists, and kubectl top keeps working',
  async (t, { k }) => {
    const name = 'v1beta1.metrics.k8s.io';
    const service = { name: 'metrics-server', namespace: 'kube-system', port: 443 };
    const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
    const spec = { group: 'metrics.k8s.io', version: 'v1beta1', ...priorities, insecureSkipTLSVerify: true, service };
    await k.apply({ apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name }, spec });
    const listed = () => k.ok(`get apiservice ${name}`);
    t.regex(
      await until(listed, (text) => text.includes('False')),
      /kube-system\/metrics-server +False \(ServiceNotFound\)/,
    );
    t.deepEqual((await k.get(`apiservice ${name}`)).spec, spec);
    t.like(await k.run('api-resources'), { code: 0, stderr: '' });
    const top = await until(
      () => k.run('top nodes --no-headers'),
      ({ code }) => code === 0,
    );
    t.regex(top.stdout, /^\S+ +\d+m /);
    await k.ok(`delete apiservice ${name}`);
  },
);
