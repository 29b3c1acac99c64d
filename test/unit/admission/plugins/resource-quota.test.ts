import test from 'ava';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { quota as limits } from '../../../../schemas/limits.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const CORE = '/api/v1/namespaces/default';
const merge = { 'content-type': 'application/merge-patch+json' };
const aQuota = (name: string, hard: object, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name, namespace: 'default' },
  spec: { hard, ...more },
});
const aConfig = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: {} });
const aPod = (name: string, resources: object = {}, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { automountServiceAccountToken: false, containers: [{ name: 'c', image: 'app:1', resources }], ...spec },
});

/** A cluster whose quotas have their initial usage. */
class Quotas {
  constructor(readonly api: ApiStage) {}

  static async start(
    t: Parameters<typeof ApiStage.start>[0],
    quotas: readonly object[],
    plugins: readonly AdmissionPlugin[] = [],
  ): Promise<Quotas> {
    const controllers = ['resourcequota-controller', 'service-account-controller'];
    const api = await ApiStage.start(t, { controllers, plugins });
    await api.until(async () => (await api.request('GET', `${CORE}/serviceaccounts/default`)).status === 200);
    const all = new Quotas(api);
    for (const quota of quotas) await all.add(quota);
    return all;
  }

  async add(quota: any): Promise<void> {
    await this.api.ok('POST', `${CORE}/resourcequotas`, quota);
    await this.api.until(async () => (await this.read(quota.metadata.name)).status.used !== undefined);
  }

  read(name: string): Promise<any> {
    return this.api.ok('GET', `${CORE}/resourcequotas/${name}`);
  }

  async used(name: string): Promise<any> {
    return (await this.read(name)).status.used;
  }

  /** Returns the status code and message of the response. */
  async post(plural: string, object: object, query = ''): Promise<[number, string | undefined]> {
    const { status, body } = await this.api.request('POST', `${CORE}/${plural}${query}`, object);
    return [status, body.message];
  }
}

test('concurrent creates never exceed the quota, even while its usage is being recounted', async (t) => {
  const quotas = await Quotas.start(t, [aQuota('q', { 'count/configmaps': '25' })]);
  const answers: number[] = [];
  const creates = Array.from({ length: 400 }, async (_, i) => {
    answers.push((await quotas.post('configmaps', aConfig(`c${i}`)))[0]);
  });
  await quotas.api.until(() => answers.length === creates.length);
  const created = answers.filter((status) => status === 201).length;
  const { items } = await quotas.api.ok('GET', `${CORE}/configmaps`);
  t.deepEqual([created, items.length], [25, 25]);
  t.deepEqual(await quotas.used('q'), { 'count/configmaps': '25' });
  await quotas.api.ok('DELETE', `${CORE}/configmaps/${items[0].metadata.name}`);
  await quotas.api.until(async () => (await quotas.used('q'))['count/configmaps'] === '24');
  t.is((await quotas.read('q')).metadata.annotations, undefined, 'no pending charges remain');
  t.is((await quotas.post('configmaps', aConfig('new')))[0], 201);
});

const small = { requests: { cpu: '1', memory: '1Gi' }, limits: { cpu: '2', memory: '2Gi' } };

for (const [title, hard, more, plural, object, why] of [
  [
    'a pod that exceeds the quota is denied',
    { cpu: '3', 'limits.memory': '1Gi', pods: '0' },
    {},
    'pods',
    aPod('x', small),
    'pods "x" is forbidden: exceeded quota: q, requested: limits.memory=2Gi,pods=1, used: limits.memory=0,pods=0, limited: limits.memory=1Gi,pods=0',
  ],
  [
    'a pod without the required requests and limits is denied',
    { 'limits.cpu': '3', 'requests.memory': '1Gi' },
    {},
    'pods',
    aPod('x'),
    'pods "x" is forbidden: failed quota: q: must specify limits.cpu for: c; requests.memory for: c',
  ],
  [
    'pod-level resources satisfy the required limits',
    { 'limits.cpu': '3' },
    {},
    'pods',
    aPod('x', {}, { resources: small }),
  ],
  ['a pod outside the scope is allowed', { pods: '0' }, { scopes: ['BestEffort'] }, 'pods', aPod('x', small)],
  [
    'a pod within the scope is denied',
    { pods: '0' },
    { scopes: ['BestEffort'] },
    'pods',
    aPod('x'),
    'pods "x" is forbidden: exceeded quota: q, requested: pods=1, used: pods=0, limited: pods=0',
  ],
  [
    'a kind that the quota does not limit is allowed',
    { secrets: '0', 'requests.storage': '0' },
    {},
    'configmaps',
    aConfig('x'),
  ],
  [
    'the node ports of a LoadBalancer Service count',
    { 'services.nodeports': '1' },
    {},
    'services',
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'x' },
      spec: {
        type: 'LoadBalancer',
        ports: [
          { name: 'a', port: 1 },
          { name: 'b', port: 2 },
        ],
      },
    },
    'services "x" is forbidden: exceeded quota: q, requested: services.nodeports=2, used: services.nodeports=0, limited: services.nodeports=1',
  ],
] as const) {
  test(`quota on create: ${title}`, async (t) => {
    const quotas = await Quotas.start(t, [aQuota('q', hard, more)]);
    for (const query of ['?dryRun=All', '']) {
      t.deepEqual(await quotas.post(plural, object, query), [why ? 403 : 201, why]);
    }
  });
}

test('if one of several quotas denies a write the others are refunded, and a dry run charges nothing', async (t) => {
  const quotas = await Quotas.start(t, [aQuota('a', { configmaps: '5' }), aQuota('b', { 'count/configmaps': '1' })]);
  t.deepEqual(await quotas.post('configmaps', aConfig('x'), '?dryRun=All'), [201, undefined]);
  t.deepEqual(await quotas.used('a'), { configmaps: '0' });
  t.deepEqual(await quotas.post('configmaps', aConfig('x')), [201, undefined]);
  const why = 'exceeded quota: b, requested: count/configmaps=1, used: count/configmaps=1, limited: count/configmaps=1';
  t.deepEqual(await quotas.post('configmaps', aConfig('y')), [403, `configmaps "y" is forbidden: ${why}`]);
  t.deepEqual([await quotas.used('a'), await quotas.used('b')], [{ configmaps: '1' }, { 'count/configmaps': '1' }]);
});

test('the charge of a failed write is refunded immediately', async (t) => {
  const quotas = await Quotas.start(t, [aQuota('q', { configmaps: '2' })]);
  t.is((await quotas.post('configmaps', aConfig('x')))[0], 201);
  t.is((await quotas.post('configmaps', aConfig('x')))[0], 409);
  t.deepEqual(await quotas.used('q'), { configmaps: '1' });
});

test('an update is charged for the usage that it adds, and is never denied if it adds none', async (t) => {
  const quotas = await Quotas.start(t, []);
  const { api } = quotas;
  const ports = [
    { name: 'a', port: 1 },
    { name: 'b', port: 2 },
  ];
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 's' }, spec: { type: 'NodePort', ports } };
  await quotas.post('services', service);
  await quotas.add(aQuota('q', { 'services.nodeports': '1' }));
  const patch = async (body: object) => {
    const answer = await api.request('PATCH', `${CORE}/services/s`, body, merge);
    return [answer.status, answer.body.message];
  };
  t.deepEqual(await patch({ metadata: { labels: { a: 'b' } } }), [200, undefined]);
  const used = 'used: services.nodeports=2, limited: services.nodeports=1';
  const why = `exceeded quota: q, requested: services.nodeports=1, ${used}`;
  const more = [...ports, { name: 'c', port: 3 }];
  t.deepEqual(await patch({ spec: { ports: more } }), [403, `services "s" is forbidden: ${why}`]);
  t.deepEqual(await patch({ spec: { type: 'ClusterIP', ports: more.map((port) => ({ ...port, nodePort: null })) } }), [
    200,
    undefined,
  ]);
  await api.until(async () => (await quotas.used('q'))['services.nodeports'] === '0');
  t.deepEqual(await patch({ spec: { type: 'NodePort', ports: [{ name: 'a', port: 1 }] } }), [200, undefined]);
  t.deepEqual(await quotas.used('q'), { 'services.nodeports': '1' });
});

test('a pending charge stays until its write is observed or the charge expires', async (t) => {
  const ends: (() => void)[] = [];
  const slow: AdmissionPlugin = {
    name: 'Slow',
    handles: ({ definition, operation }) => definition.type === 'configmaps' && operation === 'CREATE',
    reserve: () => ({
      acquire: () => new Promise((resolve) => ends.push(() => resolve(undefined))),
      settle: async () => {},
    }),
  };
  const quotas = await Quotas.start(t, [aQuota('q', { configmaps: '2' })], [slow]);
  const { api } = quotas;
  const isUsed = async (configmaps: string) => (await quotas.used('q')).configmaps === configmaps;
  const creates = ['a', 'lost'].map((name) => quotas.post('configmaps', aConfig(name)));
  await api.until(() => ends.length === 2);
  await api.ok('POST', `${CORE}/secrets`, { ...aConfig('s'), kind: 'Secret' });
  await api.stage.clock.advance(limits.chargeMs / 2);
  t.true(await isUsed('2'), 'the charges survive several recounts');
  t.is((await quotas.post('configmaps', aConfig('c')))[0], 403);
  ends[0]!();
  t.is((await creates[0])![0], 201);
  await api.stage.clock.advance(limits.chargeMs / 2 + 2_000);
  await api.until(() => isUsed('1'));
  t.is((await quotas.read('q')).metadata.annotations, undefined);
});

test('allocatedResources in a PVC status is charged, and denied if it exceeds the quota', async (t) => {
  const quotas = await Quotas.start(t, [aQuota('q', { 'requests.storage': '3Gi' })]);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await quotas.api.ok('POST', `${CORE}/persistentvolumeclaims`, { metadata: { name: 'c' }, spec });
  const report = async (status: object) => {
    const answer = await quotas.api.request('PATCH', `${CORE}/persistentvolumeclaims/c/status`, { status }, merge);
    return [answer.status, answer.body.message];
  };
  t.deepEqual(await report({ allocatedResources: { storage: '2Gi' } }), [200, undefined]);
  t.deepEqual(await quotas.used('q'), { 'requests.storage': '2Gi' });
  const amounts = 'requested: requests.storage=2Gi, used: requests.storage=2Gi, limited: requests.storage=3Gi';
  t.deepEqual(await report({ allocatedResources: { storage: '4Gi' } }), [
    403,
    `persistentvolumeclaims "c" is forbidden: exceeded quota: q, ${amounts}`,
  ]);
  await quotas.add(aQuota('exceeded', { 'requests.storage': '1Gi' }));
  t.deepEqual(await report({ phase: 'Lost' }), [200, undefined], 'a status update that adds no usage is allowed');
});
