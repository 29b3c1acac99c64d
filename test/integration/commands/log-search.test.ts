/** Who finds which logs, on simulated nodes. docker-logs.test.ts covers real containers. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import type { SearchItem } from '../../../schemas/logs/log-search.js';
import { type RawApi, rawApi } from '../../harness/cluster/raw-api.js';
import {
  newDataDirectory,
  removeTroupe,
  runTroupe,
  startTroupe,
  type TroupeProcess,
} from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';

const files = newDataDirectory();
const [policy, auditLog] = [path.join(files, 'policy.json'), path.join(files, 'audit.log')];
const RBAC = '/apis/rbac.authorization.k8s.io/v1';
let troupe: TroupeProcess;
let api: RawApi;

async function create(where: string, object: object): Promise<void> {
  await until(
    () => api('POST', where, JSON.stringify(object)),
    ({ status }) => status === 201,
  );
}

async function remove(where: string): Promise<void> {
  await api('DELETE', where);
  await until(
    () => api('GET', where),
    ({ status }) => status === 404,
  );
}

async function createNamespace(name: string, pods: readonly string[]): Promise<void> {
  await create('/api/v1/namespaces', { metadata: { name } });
  for (const pod of pods) {
    const spec = { containers: [{ name: 'app', image: 'app:1' }] };
    await create(`/api/v1/namespaces/${name}/pods`, { metadata: { name: pod, labels: { app: 'shop' } }, spec });
    await until(
      () => api('GET', `/api/v1/namespaces/${name}/pods/${pod}`),
      ({ body }) => body.status.phase === 'Running',
    );
  }
}

async function grant(namespace: string, user: string, resourceNames?: readonly string[]): Promise<void> {
  const metadata = { name: user };
  const logs = { apiGroups: [''], resources: ['pods/log'], verbs: ['get'], resourceNames };
  const rules = resourceNames ? [logs] : [logs, { apiGroups: [''], resources: ['events'], verbs: ['list'] }];
  await create(`${RBAC}/namespaces/${namespace}/roles`, { metadata, rules });
  const binding = { metadata, subjects: [{ kind: 'User', name: user }], roleRef: { kind: 'Role', name: user } };
  await create(`${RBAC}/namespaces/${namespace}/rolebindings`, binding);
}

const request = (user: string | undefined, query: string, method = 'GET') =>
  api(method, `/troupe/v1/logs?${query}`, undefined, { headers: user ? { 'impersonate-user': user } : {} });

/** Returns the pods that lines, gaps or Events are about, or the status code of a rejection. */
async function find(user: string | undefined, query = ''): Promise<string[] | number> {
  const { status, body } = await request(user, query);
  if (status !== 200) return status;
  const items: SearchItem[] =
    typeof body === 'string'
      ? body
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line))
      : [body];
  const found = items.filter((item) => item.kind === 'Line' || item.kind === 'Gap');
  const names = found.map(
    (item) => `${item.namespace}/${item.pod || ('text' in item && JSON.parse(item.text).object.name)}`,
  );
  return [...new Set(names)].sort();
}

test.before(async () => {
  const rules = [{ level: 'Metadata', resources: [{ group: '', resources: ['pods/log'] }] }];
  writeFileSync(policy, JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules }));
  troupe = await startTroupe(undefined, {
    nodes: 2,
    flags: ['--audit-policy-file', policy, '--audit-log-path', auditLog],
  });
  api = rawApi(troupe.kubeconfig);
  await Promise.all([createNamespace('mine', ['web', 'db']), createNamespace('theirs', ['web', 'secret'])]);
  await Promise.all([grant('mine', 'alice'), grant('mine', 'bob', ['db'])]);
  await Promise.all(['mine/pods/db', 'theirs/pods/secret'].map((pod) => remove(`/api/v1/namespaces/${pod}`)));
});

test.after.always(async () => {
  await removeTroupe(troupe);
  rmSync(files, { recursive: true });
});

test.serial('a user with access to one namespace finds its deleted pods, and nothing of another', async (t) => {
  t.deepEqual(await find(undefined), ['mine/db', 'mine/web', 'theirs/secret', 'theirs/web']);
  for (const query of [
    '',
    'namespace=mine',
    'tail=-1',
    'labelSelector=app%3Dshop',
    'pattern=image',
    'pod=db&pod=web&pod=secret',
  ])
    t.deepEqual(await find('alice', query), ['mine/db', 'mine/web'], query);
  t.deepEqual(await find('alice', 'pattern=theirs'), []);
  t.is(await find('alice', 'namespace=theirs'), 403);
  t.is(await find('alice', 'source=system'), 403);
  t.is(await find('mallory'), 403);
  t.is((await api('GET', '/troupe/v1/logs', undefined, { anonymous: true })).status, 401);
});

test.serial('resourceNames restrict a search to the named pods', async (t) => {
  t.deepEqual(await find('bob'), ['mine/db']);
  t.deepEqual(await find('bob', 'namespace=mine&pod=db&pod=web'), ['mine/db']);
  t.is(await find('bob', 'namespace=mine&pod=web'), 403);
});

test.serial('archived Events need list on events, and are limited to the same namespaces', async (t) => {
  await until(
    () => find(undefined, 'source=events'),
    (found) => String(found).includes('theirs/secret') && String(found).includes('mine/db,mine/web'),
  );
  t.deepEqual(await find('alice', 'source=events'), ['mine/db', 'mine/web']);
  t.is(await find('bob', 'source=events'), 403);
});

test.serial('searches are audited as requests for pods/log', async (t) => {
  const events = readFileSync(auditLog, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const denied = events.find(
    ({ requestURI, responseStatus }) => requestURI.endsWith('namespace=theirs') && responseStatus,
  );
  t.like(denied, {
    verb: 'get',
    impersonatedUser: { username: 'alice' },
    objectRef: { resource: 'pods', subresource: 'log', namespace: 'theirs' },
    annotations: { 'authorization.k8s.io/decision': 'forbid' },
  });
});

test.serial('the owner of a namespace finds nothing of an earlier one with the same name', async (t) => {
  await remove('/api/v1/namespaces/theirs');
  await createNamespace('theirs', ['new']);
  await grant('theirs', 'carol');
  for (const query of ['', 'namespace=theirs', 'namespace=theirs&tail=-1'])
    t.deepEqual(await find('carol', query), ['theirs/new']);
  t.deepEqual(await find('carol', 'namespace=theirs&pod=secret'), []);
  t.deepEqual(
    await until(
      () => find('carol', 'source=events'),
      (found) => String(found) !== '',
    ),
    ['theirs/new'],
  );
  t.deepEqual(await find(undefined, 'namespace=theirs'), ['theirs/new', 'theirs/secret', 'theirs/web']);
});

test.serial('invalid and unknown parameters are rejected with a Status', async (t) => {
  const queries = [
    'pattern=(',
    `pattern=${'a'.repeat(1_001)}`,
    'tail=x',
    'tail=100001',
    'sinceTime=soon',
    'labelSelector=a%20b',
    'owner=web',
    'source=x',
    'grep=a',
    'follow=1&untilTime=2026-01-01T00:00:00Z',
  ];
  for (const query of queries) t.like((await request(undefined, query)).body, { kind: 'Status', code: 400 }, query);
  t.is(await find(undefined, 'node=absent'), 404);
});

test.serial('only an administrator can purge, and the command shows the gap', async (t) => {
  const logs = (...args: string[]) => runTroupe(['logs', '--data', troupe.dataDirectory, '-n', 'mine', ...args]);
  t.is((await request('alice', 'namespace=mine', 'DELETE')).status, 403);
  for (const query of ['', 'namespace=mine&pod=', 'namespace=mine&pattern=a'])
    t.is((await request(undefined, query, 'DELETE')).status, 400);
  t.is((await logs('db', '--purge', '--yes')).stdout, 'Purged 3 lines of 1 log.\n');
  const { stdout, stderr } = await logs('--grep', 'IMAGE', '-i', '--since', '1d');
  t.is(stdout, '[web app] image app:1, attempt 0\n');
  t.regex(stderr, /^Gap: \[db app\] 3 lines from \S+ to \S+: purged by an administrator\n$/);
});
