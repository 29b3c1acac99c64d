import test, { type ExecutionContext } from 'ava';
import { RbacAuthorizer } from '../../../../../gateway/access/rbac/rbac-authorizer.js';
import { authenticated, type User } from '../../../../../gateway/access/user.js';
import { sortValueFor } from '../../../../../features/dashboard/windows/sort-value.js';
import { LiveViews } from '../../../../../runtime/views/live-views.js';
import { column } from '../../../../../schemas/kinds/define-kind.js';
import { ApiStage, AS_TABLE } from '../../../../harness/stage/api-stage.js';
import { ADMIN, FakeSink, parsed } from '../../../../harness/stage/gateway-fakes.js';

const ALICE = authenticated({ name: 'alice', groups: [] });
const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const PODS = '/troupe/v1/window?resource=pods';

class WindowStage {
  constructor(readonly api: ApiStage) {}

  /** Starts with the pods default/web, kube-system/dns and shop/db, and a user who may only review her rules. */
  static async start(t: ExecutionContext, controllers: string[] = []): Promise<WindowStage> {
    const authorizer = new RbacAuthorizer();
    const stage = new WindowStage(await ApiStage.start(t, { authorizer, controllers, isOffering: true }));
    await authorizer.follow(new LiveViews(stage.api.stage.controlPlane.caches));
    await stage.api.ok('POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
    for (const key of ['default/web', 'kube-system/dns', 'shop/db']) await stage.addPod(key);
    await stage.grant('', 'selfsubjectrulesreviews', ['create']);
    return stage;
  }

  async addPod(key: string): Promise<void> {
    const [namespace, name] = key.split('/');
    const containers = [{ name: 'c', image: 'i', resources: { requests: { cpu: '250m', memory: '1Ki' } } }];
    await this.api.request('POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, {
      metadata: { name: 'default' },
    });
    const spec = { nodeName: 'node-1', containers };
    await this.api.ok('POST', `/api/v1/namespaces/${namespace}/pods`, { metadata: { name }, spec });
  }

  /** Returns the path of the binding. */
  async grant(namespace: string, resource: string, verbs = ['list', 'watch']): Promise<string> {
    const metadata = { name: `${namespace}-${resource}` };
    const rules = [{ verbs, apiGroups: ['*'], resources: [resource] }];
    await this.api.ok('POST', `${RBAC}/clusterroles`, { metadata, rules });
    const path = namespace ? `${RBAC}/namespaces/${namespace}/rolebindings` : `${RBAC}/clusterrolebindings`;
    const subjects = [{ kind: 'User', name: ALICE.name }];
    await this.api.ok('POST', path, { metadata, subjects, roleRef: { kind: 'ClusterRole', ...metadata } });
    return `${path}/${metadata.name}`;
  }

  #handle(target: string, identity: User) {
    return this.api.core.server.handle({ method: 'GET', target, headers: {}, body: undefined, identity });
  }

  async get(target: string, user = ADMIN) {
    return parsed(await this.#handle(target, user));
  }

  async watch(target: string, user = ADMIN): Promise<{ sink: FakeSink; lines: () => any[] }> {
    const [response, sink] = [
      await this.#handle(`${target}${target.includes('?') ? '&' : '?'}watch=true`, user),
      new FakeSink(),
    ];
    response.run!(sink);
    await this.api.until(() => sink.events.length > 0);
    return { sink, lines: () => sink.events };
  }
}

const keysOf = ({ rows }: { rows: { key: string }[] }) => rows.map(({ key }) => key);

test('a window has the columns and cells of a Table, with timestamps in place of ages', async (t) => {
  const stage = await WindowStage.start(t);
  const { body } = await stage.get(`${PODS}&sortBy=Name&order=descending&offset=1&limit=1`);
  const table = await stage.api.ok('GET', '/api/v1/namespaces/kube-system/pods', undefined, AS_TABLE);
  const names = (columns: { name: string }[]) => columns.map(({ name }) => name);
  t.deepEqual(names(body.columns), names(table.columnDefinitions));
  const [{ cells, object }] = table.rows;
  t.deepEqual(body.rows[0].cells, cells.with(4, { sinceMs: Date.parse(object.metadata.creationTimestamp) }));
  t.like(body, { total: 3, counts: [{ status: 'Pending', health: 'progressing', count: 3 }] });
  t.like(body.rows, [{ key: 'kube-system/dns', uid: object.metadata.uid }]);
});

test('every stored kind, in every version, has a window without placeholders in its cells', async (t) => {
  const stage = await WindowStage.start(t);
  const { kinds } = stage.api.stage.controlPlane.kinds;
  for (const { group, version, plural } of kinds.filter(({ stored }) => stored)) {
    const { status, body } = await stage.get(`/troupe/v1/window?group=${group}&version=${version}&resource=${plural}`);
    t.is(status, 200, plural);
    t.notRegex(JSON.stringify(body), /\uffff|Infinity|<invalid>/, plural);
  }
});

test('a stream sends only what has changed, at most every 250 ms, and ends at shutdown', async (t) => {
  const stage = await WindowStage.start(t);
  const { sink, lines } = await stage.watch(`${PODS}&limit=2`);
  await stage.addPod('default/api');
  await stage.addPod('shop/cart');
  await stage.api.stage.clock.advance(200);
  t.is(lines().length, 1);
  await stage.api.until(() => lines().length === 2);
  t.like(lines()[1], { kind: 'WindowChange', total: 5, keys: ['default/api', 'default/web'] });
  t.deepEqual(keysOf(lines()[1]), ['default/api']);
  stage.api.core.beginShutdown();
  t.is(sink.ending, 'end');
});

test('a window of UIDs has only those objects, and loses one that another object replaces', async (t) => {
  const stage = await WindowStage.start(t);
  const [web, dns] = (await stage.get(PODS)).body.rows;
  const path = `${PODS}&uids=${web.uid},${dns.uid}`;
  t.deepEqual(keysOf((await stage.get(`${path}&search=dns`)).body), ['kube-system/dns']);
  const { lines } = await stage.watch(path);
  t.deepEqual(keysOf(lines()[0]), ['default/web', 'kube-system/dns']);
  await stage.api.ok('DELETE', '/api/v1/namespaces/default/pods/web?gracePeriodSeconds=0');
  await stage.addPod('default/web');
  await stage.api.until(() => lines().length === 2);
  t.like(lines()[1], { total: 1, keys: ['kube-system/dns'] });
});

test('rows and counts cover only the namespaces in which the user may list', async (t) => {
  const stage = await WindowStage.start(t);
  const denied = await stage.get(PODS, ALICE);
  t.is(denied.status, 403);
  t.regex(denied.body.message, /cannot list resource "pods" .*: it is not allowed in any single namespace either$/);
  await stage.grant('shop', 'pods', ['list']);
  const own = { total: 1, counts: [{ count: 1 }], rows: [{ key: 'shop/db' }] };
  t.like((await stage.get(PODS, ALICE)).body, { ...own, scope: { namespaces: ['shop'] } });
  t.like((await stage.get(`${PODS}&namespaces=default,shop`, ALICE)).body, {
    ...own,
    scope: { forbidden: ['default'] },
  });
  t.is((await stage.get(`${PODS}&fieldSelector=metadata.namespace=default`, ALICE)).body.total, 0);
  for (const query of ['&namespace=default', '&namespaces=default,kube-system', '&watch=true'])
    t.is((await stage.get(PODS + query, ALICE)).status, 403, query);
  await stage.grant('shop', 'nodes');
  t.is((await stage.get('/troupe/v1/window?resource=nodes&namespace=shop', ALICE)).status, 403);
  t.is((await stage.get('/troupe/v1/window?resource=secrets&namespace=shop', ALICE)).status, 403);
});

test('after a role is revoked, a stream sends 403 and nothing else', async (t) => {
  const stage = await WindowStage.start(t);
  const binding = await stage.grant('shop', 'pods');
  const { sink, lines } = await stage.watch(PODS, ALICE);
  await stage.api.ok('DELETE', binding);
  await stage.addPod('shop/secret');
  await stage.api.until(() => sink.ending !== undefined);
  t.like(lines(), [
    { kind: 'Window', total: 1 },
    { kind: 'Status', code: 403 },
  ]);
  t.is(lines().length, 2);
});

test('invalid parameters are rejected with their cause', async (t) => {
  const stage = await WindowStage.start(t);
  const cases: [string, number, RegExp][] = [
    ['', 400, /resource is required/],
    ['resource=nothing', 404, /does not store a resource "nothing.v1"/],
    ['resource=componentstatuses', 404, /does not store/],
    ['resource=nodes&namespace=shop', 400, /not namespaced/],
    ['resource=pods&limit=201', 400, /between 0 and 200/],
    ['resource=pods&offset=-1', 400, /negative/],
    ['resource=pods&order=up', 400, /ascending or descending/],
    ['resource=pods&sortBy=Size', 400, /use one of Name, Ready/],
    ['resource=pods&sort=Name', 400, /unknown parameter "sort"/],
    ['resource=pods&namespace=shop&namespace=default', 400, /at most once/],
    ['resource=pods&namespace=shop&namespaces=default', 400, /not both/],
    ['resource=pods&labelSelector=%3D%3D', 400, /expected: !, identifier/],
    [`resource=pods&search=${'a+'.repeat(17)}`, 400, /16 words/],
    [`resource=pods&uids=${'a,'.repeat(200)}a`, 400, /at most 200 UIDs/],
  ];
  for (const [query, code, message] of cases) {
    const { status, body } = await stage.get(`/troupe/v1/window?${query}`);
    t.is(status, code, query);
    t.regex(body.message, message);
  }
  t.is((await stage.get(`${PODS}&search=${encodeURIComponent('.* ([')}`)).body.total, 0);
});

test('a custom resource has a window in each version, which ends when its columns change', async (t) => {
  const stage = await WindowStage.start(t, ['customresourcedefinition-names-controller']);
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const additionalPrinterColumns = [{ name: 'Size', type: 'string', jsonPath: '.size' }];
  const versions = ['v1', 'v2'].map((name) => ({
    name,
    served: true,
    storage: name === 'v1',
    schema,
    additionalPrinterColumns,
  }));
  const spec = { group: 'example.com', scope: 'Cluster', names: { plural: 'disks', kind: 'Disk' }, versions };
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  await stage.api.ok('POST', definitions, { metadata: { name: 'disks.example.com' }, spec });
  const disks = '/troupe/v1/window?group=example.com&version=v2&resource=disks&sortBy=Size';
  await stage.api.until(async () => (await stage.get(disks)).status === 200);
  for (const [name, size] of Object.entries({ a: '1Gi', b: '512Mi' })) {
    const status = { conditions: [{ type: 'Ready', status: name === 'a' ? 'True' : 'False' }] };
    const disk = { apiVersion: 'example.com/v1', kind: 'Disk', metadata: { name }, size, status };
    await stage.api.ok('POST', '/apis/example.com/v1/disks', disk);
  }
  const { sink, lines } = await stage.watch(disks);
  t.like(lines()[0].rows, [
    { key: 'b', status: 'NotReady', health: 'error' },
    { key: 'a', status: 'Ready' },
  ]);
  const patch = [{ op: 'replace', path: '/spec/versions/1/additionalPrinterColumns/0/name', value: 'Capacity' }];
  await stage.api.ok('PATCH', `${definitions}/disks.example.com`, patch, {
    'content-type': 'application/json-patch+json',
  });
  await stage.api.until(() => sink.ending === 'end');
});

test('a window of a bundled type is empty and does not install it, and ends when something else does', async (t) => {
  const stage = await WindowStage.start(t, ['customresourcedefinition-names-controller']);
  const { sink, lines } = await stage.watch('/troupe/v1/window?group=troupe.dev&resource=sites');
  t.like(lines()[0], { kind: 'Window', total: 0 });
  t.is(stage.api.stage.controlPlane.kinds.customTypes.size, 0);
  const listed = stage.get('/apis/troupe.dev/v1/sites');
  await stage.api.until(() => sink.ending === 'end');
  await stage.api.stage.clock.advance(1_000);
  t.is((await listed).status, 200);
});

test('node sums count only the pods that the user may list, and describe nodes only to those who may list them', async (t) => {
  const stage = await WindowStage.start(t);
  const node = {
    metadata: { name: 'node-1', labels: { zone: 'a', rack: '7' } },
    status: { allocatable: { cpu: '2' } },
  };
  await stage.api.ok('POST', '/api/v1/nodes', node);
  await stage.grant('shop', 'pods');
  const requests = { cpuMillis: 250, memoryBytes: 1024 };
  const own = [{ name: 'node-1', pods: 1, requests, health: { progressing: 1 } }];
  t.deepEqual((await stage.get('/troupe/v1/node-sums', ALICE)).body.nodes, own);
  const { lines } = await stage.watch('/troupe/v1/node-sums?label=zone');
  t.like(lines()[0].nodes, [{ pods: 3, node: { allocatable: { cpuMillis: 2000 } } }]);
  t.deepEqual(lines()[0].nodes[0].node.labels, { zone: 'a' });
  await stage.addPod('shop/cart');
  await stage.api.until(() => lines().length === 2);
  t.like(lines()[1], { kind: 'NodeSumsChange', nodes: [{ pods: 4, requests: { cpuMillis: 1000 } }], removed: [] });
});

test("a user's namespaces follow her RoleBindings, and an administrator gets all", async (t) => {
  const stage = await WindowStage.start(t);
  const { lines } = await stage.watch('/troupe/v1/namespaces', ALICE);
  t.deepEqual([lines()[0].namespaces, lines()[0].isComplete], [[], false]);
  await stage.grant('shop', 'pods');
  await stage.api.until(() => lines().length === 2);
  t.deepEqual(lines()[1].namespaces, ['shop']);
  t.not(lines()[1].rulesDigest, lines()[0].rulesDigest);
  t.deepEqual((await stage.get('/troupe/v1/namespaces')).body.namespaces, ['default', 'kube-system', 'shop']);
});

test('cells sort by their meaning', (t) => {
  const valueOf = (name: string, cell: string) => sortValueFor([column(name, '')], name)!({ cells: [cell] } as never);
  const values = ['10', '1/4', '0/0', '10.0.0.2', '1Ki', '500m', '<none>', '1.2.3'].map((cell) => valueOf('Any', cell));
  t.deepEqual(values, [10, 0.25, 1, 167_772_162, 1024, 0.5, null, '1.2.3']);
  t.is(valueOf('Duration', '2m5s'), 125);
});
