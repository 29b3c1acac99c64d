/** The API server's guards for the Helm controller, with the requests that Helm makes. test/integration/helm has the real Helm. */
import test from 'ava';
import { HELM_ATTEMPT } from '../../../schemas/helm/helm-attempt.js';
import { HELM_KEEPS_DATA } from '../../../schemas/helm/kept-objects.js';
import { HELM_WRITERS, UNTRUSTED } from '../../../schemas/helm/record-writers.js';
import { waitFor } from '../../harness/deadlines.js';
import { removeTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';
import { HelmNamespace } from './helm-cluster.js';

const INSTALLER = 'system:serviceaccount:team:installer';
let troupe: TroupeProcess;
let ns: HelmNamespace;

test.before(async () => {
  troupe = await startTroupe(undefined);
  ns = await HelmNamespace.create(troupe.kubeconfig, 'team');
  const roles = { jane: 'edit', bob: 'edit', both: 'edit', owner: 'admin', root: 'cluster-admin' };
  for (const [user, role] of Object.entries(roles)) await ns.bind(user, role);
  await (await HelmNamespace.create(troupe.kubeconfig, 'other')).bind('both', 'edit');
});
test.after.always(() => removeTroupe(troupe));

const as = (user: string, extra?: string) => ({
  headers: { 'impersonate-user': user, ...(extra && { [`impersonate-extra-${encodeURIComponent(extra)}`]: '1' }) },
});
const recordOf = (name: string, annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: `sh.helm.release.v1.${name}.v1`, labels: { owner: 'helm', name }, annotations },
  data: { release: btoa('first') },
});
const pathOf = (name: string) => ns.path(`secrets/${recordOf(name).metadata.name}`);
const create = (user: string, record: object) => ns.send('POST', ns.path('secrets'), record, as(user));
const patch = (user: string, name: string, body: object, type = 'merge-patch+json', query = '') =>
  ns.send('PATCH', pathOf(name) + query, body, { ...as(user), type: `application/${type}` });
const apply = (name: string, body: object) =>
  patch('jane', name, body, 'apply-patch+yaml', '?fieldManager=a&force=true');

/** What a Helm of this user gets when it reads the record by name, and by label. */
async function readAs(user: string, name: string): Promise<string> {
  const paths = [pathOf(name), ns.path(`secrets?labelSelector=${encodeURIComponent(`name=${name},owner=helm`)}`)];
  const answers = await Promise.all(paths.map((path) => ns.api('GET', path, undefined, as(user, HELM_ATTEMPT))));
  return [
    ...new Set(answers.map(({ status, body }) => (body.message?.includes(UNTRUSTED) ? 'refused' : status))),
  ].join();
}

test('Helm reads a record only as a user whose permissions its writer has', async (t) => {
  for (const user of ['jane', 'owner', 'root']) await create(user, recordOf(user));
  for (const user of ['jane', 'bob', INSTALLER]) t.is(await readAs(user, 'jane'), '200', user);
  for (const user of ['owner', 'both', 'root']) t.is(await readAs(user, 'jane'), 'refused', user);
  for (const name of ['owner', 'root']) t.is(await readAs('jane', name), '200', name);
  t.is((await ns.api('GET', pathOf('jane'), undefined, as('root'))).status, 200);
  t.is((await ns.api('GET', ns.path('secrets'), undefined, as('root', HELM_ATTEMPT))).status, 200);
});

const [data, forged] = [{ release: btoa('second') }, { [HELM_WRITERS]: '[{"name":"root","groups":[]}]' }];
const writersSetTo = (value: string | null) => ({ metadata: { annotations: { [HELM_WRITERS]: value } } });
const changes: Record<string, (name: string) => Promise<unknown>> = {
  patch: (name) => patch('jane', name, { data }),
  'string-data': (name) => patch('jane', name, { stringData: data }),
  label: (name) => patch('jane', name, { metadata: { labels: { status: 'superseded' } } }),
  update: (name) => ns.send('PUT', pathOf(name), { ...recordOf(name, forged), data }, as('jane')),
  apply: (name) => apply(name, { ...recordOf(name, forged), data }),
  create: (name) => ns.send('DELETE', pathOf(name)).then(() => create('jane', recordOf(name, forged))),
  'first-apply': (name) => ns.send('DELETE', pathOf(name)).then(() => apply(name, recordOf(name, forged))),
};

for (const [name, change] of Object.entries(changes))
  test(`a weaker user's ${name} makes a record untrusted until a stronger user accepts it`, async (t) => {
    await create('root', recordOf(name));
    await patch('jane', name, { metadata: { labels: { backup: 'done' } } });
    t.is(await readAs('root', name), '200');
    await change(name);
    t.is(await readAs('root', name), 'refused');
    for (const value of [null, forged[HELM_WRITERS]!, 'accept']) {
      await patch('jane', name, writersSetTo(value));
      await patch('root', name, { data: { release: btoa(String(value)) } });
      t.is(await readAs('root', name), 'refused');
    }
    await patch('root', name, writersSetTo('accept'));
    t.is(await readAs('root', name), '200');
  });

test('a Helm that upgrades deletes a claim only if it is a hook', async (t) => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const remove = async (name: string, annotations: object) => {
    await ns.send('POST', ns.path('persistentvolumeclaims'), { metadata: { name, annotations }, spec });
    return (await ns.api('DELETE', ns.path(`persistentvolumeclaims/${name}`), undefined, as('root', HELM_KEEPS_DATA)))
      .status;
  };
  t.deepEqual([await remove('data', {}), await remove('hook', { 'helm.sh/hook': 'pre-upgrade' })], [404, 200]);
  t.is((await ns.get('persistentvolumeclaims/data')).metadata.deletionTimestamp, undefined);
});

test('a refusal offers a weaker writer only to a user who has all its permissions', async (t) => {
  for (const user of ['bob', 'both']) {
    await create(user, recordOf(user));
    const { status, body } = await ns.api('GET', pathOf(user), undefined, as('owner', HELM_ATTEMPT));
    t.deepEqual([status, body.message.includes('who has all those of')], [403, user === 'bob']);
  }
});

test('a record with a generated name gets its writer', async (t) => {
  const { metadata } = await create('jane', {
    metadata: { generateName: 'sh.helm.release.v1.a.v', annotations: forged },
  });
  t.like(JSON.parse(metadata.annotations[HELM_WRITERS]), [{ name: 'jane' }]);
});

test('a Helm that upgrades keeps the direct and indirect owners of a claim', async (t) => {
  const schema = { openAPIV3Schema: { type: 'object' } };
  await ns.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'databases.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Database', plural: 'databases' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  const databases = '/apis/example.com/v1/namespaces/team/databases';
  const sets = '/apis/apps/v1/namespaces/team/statefulsets';
  await waitFor(async () => (await ns.api('GET', databases)).status === 200);
  const add = async (path: string, name: string, body: object, ownerReferences: object[] = []) => {
    const { apiVersion, kind, metadata } = await ns.send('POST', path, {
      ...body,
      metadata: { name, ownerReferences },
    });
    return { apiVersion, kind, name, uid: metadata.uid };
  };
  const labels = { app: 'db' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'db', image: 'db' }] } };
  const set = { spec: { replicas: 0, selector: { matchLabels: labels }, template } };
  const database = await add(databases, 'db', { apiVersion: 'example.com/v1', kind: 'Database' });
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await add(ns.path('persistentvolumeclaims'), 'owned', { spec }, [await add(sets, 'db', set, [database])]);
  await add(sets, 'cache', set);
  for (const path of [`${databases}/db`, `${sets}/db`, `${sets}/cache`]) {
    await ns.api('DELETE', path, undefined, as('root', HELM_KEEPS_DATA));
    t.is((await ns.api('GET', path)).status, path.endsWith('db') ? 200 : 404, path);
  }
});

test('a Secret that becomes a record loses the writers that it has claimed', async (t) => {
  const claimed = writersSetTo('[{"name":"jane","groups":["system:masters"]}]');
  await create('jane', { metadata: { name: 'plain', ...claimed.metadata } });
  const options = { ...as('jane'), type: 'application/merge-patch+json' };
  const { metadata } = await ns.send(
    'PATCH',
    ns.path('secrets/plain'),
    { metadata: { labels: { owner: 'helm' } } },
    options,
  );
  t.deepEqual(JSON.parse(metadata.annotations[HELM_WRITERS]), [{ name: 'jane', groups: ['system:authenticated'] }]);
});

test('a record that a cluster administrator restores keeps its writers', async (t) => {
  const { metadata } = await create('jane', recordOf('restored'));
  await ns.send('DELETE', pathOf('restored'));
  await ns.send('POST', ns.path('secrets'), recordOf('restored', metadata.annotations));
  t.deepEqual([await readAs('root', 'restored'), await readAs('jane', 'restored')], ['refused', '200']);
});
