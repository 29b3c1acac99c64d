/** Custom resources as the user of an operator sees them, with the real kubectl. */
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';

const onTroupe = await onCluster();

/**
 * Modelled on cert-manager: a group with several kinds, one of them cluster-scoped, with printer columns, a status and
 * short names.
 */
const definition = (kind: string, scope: string, more: object = {}) => {
  const singular = kind.toLowerCase();
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${singular}s.papers.example.com` },
    spec: {
      group: 'papers.example.com',
      scope,
      names: { plural: `${singular}s`, singular, kind, categories: ['papers'], ...more },
      versions: [version('v1', true), version('v1beta1', false)],
    },
  };
};

const version = (name: string, storage: boolean) => ({
  name,
  served: true,
  storage,
  subresources: { status: {}, scale: { specReplicasPath: '.spec.copies', statusReplicasPath: '.status.copies' } },
  additionalPrinterColumns: [
    { name: 'Ready', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].status' },
    { name: 'Secret', type: 'string', jsonPath: '.spec.secretName' },
    { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  ],
  schema: {
    openAPIV3Schema: {
      type: 'object',
      description: 'A paper that says who somebody is.',
      required: ['spec'],
      properties: {
        spec: {
          type: 'object',
          required: ['secretName'],
          properties: {
            secretName: { type: 'string', description: 'Where the key is kept.' },
            copies: { type: 'integer', default: 1 },
            usages: { type: 'array', items: { type: 'string', enum: ['signing', 'server auth'] } },
          },
        },
        status: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
      },
    },
  },
});

const paper = (name: string, spec: object) => ({
  apiVersion: 'papers.example.com/v1',
  kind: 'Paper',
  metadata: { name },
  spec,
});

onTroupe('kubectl can use custom resources by every name as soon as their CRD is established', async (t, { k }) => {
  await k.apply(definition('Paper', 'Namespaced', { shortNames: ['pap'] }), definition('Office', 'Cluster'));
  await k.ok(
    'wait --for condition=established --timeout=30s crd/papers.papers.example.com crd/offices.papers.example.com',
  );
  await k.apply(paper('mine', { secretName: 'key', usages: ['signing'] }));
  t.regex(await k.ok('get pap'), /^NAME +READY +SECRET +AGE\nmine +key +\d+s\n$/);
  t.regex(await k.ok('get papers'), /^paper\.papers\.example\.com\/mine|^NAME/m);
  t.regex(await k.ok('explain paper.spec.secretName'), /Where the key is kept\./);
  const explained = await k.ok('explain paper');
  t.regex(explained, /apiVersion\t<string>\n {4}APIVersion defines the versioned schema/);
  t.regex(explained, /kind\t<string>\n {4}Kind is a string value/);
  t.regex(explained, /metadata\t<ObjectMeta>\n {4}Standard object's metadata\. More info:/);
  t.regex(
    await k.fails(['patch', 'paper', 'mine', '--type=merge', '-p', '{"spec":{"usages":["eating"]}}']),
    /Unsupported value: "eating"/,
  );
  await k.ok('scale paper mine --replicas=3');
  t.is((await k.get('papers.v1beta1.papers.example.com mine')).spec.copies, 3);
  const second = { ...paper('mine', { secretName: 'other' }) };
  await k.apply(second);
  t.is((await k.get('paper mine')).spec.secretName, 'other');
  await k.ok('delete crd papers.papers.example.com offices.papers.example.com --timeout=30s');
  await until(
    () => k.run('get papers.v1.papers.example.com'),
    ({ code }) => code !== 0,
  );
});

onTroupe(
  'custom objects are deleted with their namespace and with their owner',
  async (t, { k, troupe, namespace }) => {
    await k.apply(definition('Seal', 'Namespaced'));
    await k.ok('wait --for condition=established --timeout=30s crd/seals.papers.example.com');
    const seal = (name: string, more: object = {}) => ({
      ...paper(name, { secretName: 'x' }),
      kind: 'Seal',
      metadata: { name, ...more },
    });
    await k.apply(seal('owner'));
    const { uid } = (await k.get('seal owner')).metadata;
    const ownerReferences = [{ apiVersion: 'papers.example.com/v1', kind: 'Seal', name: 'owner', uid }];
    await k.apply(seal('owned', { ownerReferences }), {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'owned', ownerReferences },
    });
    await k.ok('delete seal owner');
    await until(
      () => k.get('seals,configmaps'),
      ({ items }) => !items.some(({ metadata }: any) => metadata.name === 'owned'),
    );
    await k.apply(seal('left'));
    await troupe.kubectl.ok(`delete namespace ${namespace} --timeout=60s`);
    t.deepEqual((await troupe.kubectl.get('seals -A')).items, []);
    await troupe.kubectl.ok('delete crd seals.papers.example.com --timeout=30s');
  },
);

onTroupe('patterns that escape an underscore, as Go allows, are accepted and enforced', async (t, { k }) => {
  const properties = { key: { type: 'string', pattern: '^[a-z\\_]+$' }, other: { type: 'string', pattern: '^a\\_b$' } };
  const versions = [
    { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties } } },
  ];
  const tags = definition('Tag', 'Namespaced');
  await k.apply({ ...tags, spec: { ...tags.spec, versions } });
  await k.ok('wait --for condition=established --timeout=30s crd/tags.papers.example.com');
  const tag = { apiVersion: 'papers.example.com/v1', kind: 'Tag', metadata: { name: 't' }, key: 'a_b', other: 'a_b' };
  await k.apply(tag);
  t.like(await k.get('tag t'), { key: 'a_b', other: 'a_b' });
  const refusal = await k.fails('apply -f -', { input: JSON.stringify({ ...tag, key: 'a\\b', other: 'a\\_b' }) });
  for (const [field, { pattern }] of Object.entries(properties))
    t.true(refusal.includes(`${field} in body should match '${pattern}'`), refusal);
  await k.ok('delete crd tags.papers.example.com --timeout=30s');
});
