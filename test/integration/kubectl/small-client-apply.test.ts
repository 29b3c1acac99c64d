/** Compares `npm run k -- apply` with the real kubectl, on the same files and on each other's objects. */
import type { ExecutionContext } from 'ava';
import { aConfigMap, aDeployment } from '../../harness/fixtures/a-workload.js';
import { onCluster, type ClusterTestContext } from '../../harness/cluster/on-cluster.js';
import { runSmallClient } from '../../harness/cluster/small-client.js';

const check = await onCluster({ nodes: 2 });

type Apply = (file: string | object) => Promise<string>;

const asText = (file: string | object): string => (typeof file === 'string' ? file : JSON.stringify(file));

function appliersOf(
  t: ExecutionContext,
  { k, troupe, namespace }: ClusterTestContext,
): Record<'small' | 'kubectl', Apply> {
  return {
    small: async (file) => {
      const said = await runSmallClient(troupe.kubeconfig, `apply -n ${namespace} -f -`, asText(file));
      t.is(said.stderr, '');
      return said.stdout;
    },
    kubectl: async (file) => {
      const said = await k.run('apply -f -', { input: asText(file) });
      t.is(said.stderr, '');
      return said.stdout;
    },
  };
}

const container = (env: readonly object[]) => ({ container: { env } });
const first = aDeployment('order', {
  replicas: 0,
  ...container([{ name: 'HOST', value: 'db' }]),
  pod: { initContainers: [{ name: 'wait', image: 'x:1' }] },
});
const second = aDeployment('order', {
  replicas: 0,
  ...container([
    { name: 'PORT', value: '1' },
    { name: 'HOST', value: 'db' },
    { name: 'URL', value: 'http://$(HOST)/' },
  ]),
  pod: {
    initContainers: [
      { name: 'unpack', image: 'x:1' },
      { name: 'wait', image: 'x:1' },
      { name: 'migrate', image: 'x:1' },
    ],
  },
});

check('lists keep the order of the manifest, as with kubectl', async (t, place) => {
  for (const apply of Object.values(appliersOf(t, place))) {
    await apply(first);
    await apply(second);
    const { spec } = (await place.k.get('deploy order')).spec.template;
    const names = (list: readonly { name: string }[]) => list.map(({ name }) => name);
    t.deepEqual(names(spec.initContainers), ['unpack', 'wait', 'migrate']);
    t.deepEqual(names(spec.containers[0].env), ['PORT', 'HOST', 'URL']);
    await place.k.ok('delete deploy order');
  }
});

check(
  'a Deployment created by either client switches to Recreate and back, and a dry run reports the change',
  async (t, place) => {
    const { small, kubectl } = appliersOf(t, place);
    const recreate = (name: string) => aDeployment(name, { replicas: 0, spec: { strategy: { type: 'Recreate' } } });
    for (const [name, make] of Object.entries({ small, kubectl })) {
      await make(aDeployment(name, { replicas: 0 }));
      const line = `apply -n ${place.namespace} --dry-run=server -f -`;
      const tried = await runSmallClient(place.troupe.kubeconfig, line, JSON.stringify(recreate(name)));
      t.deepEqual([tried.stdout, tried.stderr], [`deployment.apps/${name} configured (server dry run)\n`, '']);
      t.is(await small(recreate(name)), `deployment.apps/${name} configured\n`);
      t.deepEqual((await place.k.get(`deploy ${name}`)).spec.strategy, { type: 'Recreate' });
      t.is(await small(recreate(name)), `deployment.apps/${name} unchanged\n`);
      await small(aDeployment(name, { replicas: 0, spec: { strategy: { type: 'RollingUpdate' } } }));
      t.is((await place.k.get(`deploy ${name}`)).spec.strategy.rollingUpdate.maxSurge, '25%');
    }
  },
);

check('either client removes what the other applied, and neither warns', async (t, place) => {
  const { small, kubectl } = appliersOf(t, place);
  const data = async () => (await place.k.get('cm turns')).data;
  await kubectl(aConfigMap('turns', { a: '1', b: '2', c: '3' }));
  t.is(await small(aConfigMap('turns', { a: '1', b: '2' })), 'configmap/turns configured\n');
  t.deepEqual(await data(), { a: '1', b: '2' });
  t.is(await kubectl(aConfigMap('turns', { a: '1' })), 'configmap/turns configured\n');
  t.deepEqual(await data(), { a: '1' });
  t.is(await kubectl(aConfigMap('turns', { a: '1' })), 'configmap/turns unchanged\n');
  t.is(await small(aConfigMap('turns', { a: '1' })), 'configmap/turns unchanged\n');
  await place.k.ok('apply --server-side -f -', { input: JSON.stringify(aConfigMap('turns', { d: '4' })) });
  t.deepEqual(await data(), { d: '4' });
  await small(aConfigMap('turns', { e: '5' }));
  t.deepEqual(await data(), { e: '5' });
});

check('apply keeps fields that others added, even on an object that was not created by apply', async (t, place) => {
  const { small } = appliersOf(t, place);
  const { k } = place;
  const sidecar = (name: string) => ({ name, image: 'x:1' });
  const web = aDeployment('web', { replicas: 0, pod: { containers: [sidecar('main'), sidecar('old')] } });
  await k.ok('create -f -', { input: JSON.stringify(web) });
  await small(web);
  await k.ok('label deploy web team=shop');
  await k.ok('scale deploy web --replicas=3');
  await k.ok([
    'patch',
    'deploy',
    'web',
    '-p',
    JSON.stringify({ spec: { template: { spec: { containers: [sidecar('extra')] } } } }),
  ]);
  const { spec, ...rest } = aDeployment('web', { pod: { containers: [sidecar('main')] } }) as {
    spec: Record<string, unknown>;
  };
  const { replicas: _, ...unscaled } = spec;
  await small({ ...rest, spec: unscaled });
  const after = await k.get('deploy web');
  t.deepEqual(after.metadata.labels, { app: 'web', team: 'shop' });
  t.is(after.spec.replicas, 3);
  t.deepEqual(after.spec.template.spec.containers.map(({ name }: { name: string }) => name).sort(), ['extra', 'main']);
});

check('apply removes list items that the manifest of a custom resource no longer has', async (t, place) => {
  const { small, kubectl } = appliersOf(t, place);
  const item = {
    type: 'object',
    properties: { name: { type: 'string' }, value: { type: 'integer' } },
    required: ['name'],
  };
  const list = { type: 'array', items: item, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] };
  const schema = { type: 'object', properties: { spec: { type: 'object', properties: { parts: list } } } };
  await kubectl({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'toys.shop.test' },
    spec: {
      group: 'shop.test',
      scope: 'Namespaced',
      names: { plural: 'toys', singular: 'toy', kind: 'Toy' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }],
    },
  });
  await place.k.ok('wait --for=condition=Established crd/toys.shop.test --timeout=30s');
  const toy = (...names: readonly string[]) => ({
    apiVersion: 'shop.test/v1',
    kind: 'Toy',
    metadata: { name: 'car' },
    spec: { parts: names.map((name) => ({ name, value: 9007199254740993n.toString().length })) },
  });
  await kubectl(toy('wheel', 'door'));
  await small(toy('roof', 'wheel'));
  const parts = (await place.k.get('toy car')).spec.parts as { name: string }[];
  t.deepEqual(
    parts.map(({ name }) => name),
    ['roof', 'wheel'],
  );
  await place.k.ok('delete crd toys.shop.test');
});

const configMap = 'apiVersion: v1\nkind: ConfigMap\n';
const files: Readonly<Record<string, (name: string) => string>> = {
  'dates, times and points': (name) =>
    `${configMap}metadata:\n  name: ${name}\n  annotations: {built: 2024-05-01}\ndata:\n  opened: 2026-03-04\n  at: 03:30\n  folder: .\n`,
  'a typed list': (name) =>
    `apiVersion: v1\nkind: ConfigMapList\nitems:\n- metadata: {name: ${name}}\n  data: {x: "1"}\n`,
  'CR line endings': (name) =>
    `${configMap}metadata:\n  name: ${name}\ndata:\n  german: Schöne Grüße\n  app.properties: |\n    color=blue\n    title=Café\n`.replaceAll(
      '\n',
      '\r',
    ),
  'a byte-order mark in the second document': (name) =>
    `${configMap}metadata: {name: first}\n---\n\ufeff${configMap}metadata: {name: ${name}}\ndata: {a: "1"}\n`,
  'a duplicate key': (name) =>
    `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"${name}"},"data":{"a":"1","a":"2"}}`,
};

for (const [what, fileOf] of Object.entries(files))
  check(`a file with ${what} produces the same object with either client`, async (t, { k, troupe, namespace }) => {
    await k.ok('apply -f -', { input: fileOf('theirs') });
    t.is((await runSmallClient(troupe.kubeconfig, `apply -n ${namespace} -f -`, fileOf('ours'))).code, 0);
    const kept = async (name: string) => {
      const { data, metadata } = await k.get(`cm ${name}`);
      return { data, built: metadata.annotations.built };
    };
    t.deepEqual(await kept('ours'), await kept('theirs'));
  });

check('an object whose namespace differs from -n is rejected, and the others are applied', async (t, place) => {
  const text = `${JSON.stringify({ ...aConfigMap('far'), metadata: { name: 'far', namespace: 'default' } })}\n${JSON.stringify(aConfigMap('near'))}`;
  const run = (command: string) =>
    runSmallClient(place.troupe.kubeconfig, `${command} -n ${place.namespace} -f -`, text);
  const refused = `error: the namespace from the provided object "default" does not match the namespace "${place.namespace}". You must pass '--namespace=default' to perform this operation.\n`;
  t.deepEqual(await run('apply'), { code: 1, stdout: 'configmap/near created\n', stderr: refused });
  t.deepEqual(await run('delete'), { code: 1, stdout: '', stderr: refused });
});
