/**
 * A revoked permission is denied from the next request on. The bus of this multi-process cluster drops every event, so
 * a gateway can learn of the change only from the store.
 */
import path from 'node:path';
import test from 'ava';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { type RawApi, rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const why = whyNoCluster();
const check = why ? (title: string) => test.skip(`${title} (skipped: ${why})`, () => {}) : test.serial;

const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const HOME = 'namespaces/default';
const ACCOUNTS = `/api/v1/${HOME}/serviceaccounts`;
const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }];

/** A write that revokes the permission of a service account, and the status that the account gets afterwards. */
interface Revocation {
  readonly method: 'DELETE' | 'PATCH';
  readonly collection: string;
  readonly patch?: object;
  readonly status?: number;
}

const REVOCATIONS: readonly Revocation[] = [
  { method: 'DELETE', collection: `${RBAC}/${HOME}/rolebindings` },
  { method: 'PATCH', collection: `${RBAC}/${HOME}/rolebindings`, patch: { subjects: [] } },
  { method: 'DELETE', collection: `${RBAC}/${HOME}/roles` },
  { method: 'PATCH', collection: `${RBAC}/${HOME}/roles`, patch: { rules: [] } },
  { method: 'DELETE', collection: `${RBAC}/clusterrolebindings` },
  { method: 'PATCH', collection: `${RBAC}/clusterroles`, patch: { rules: [] } },
  { method: 'DELETE', collection: ACCOUNTS, status: 401 },
];

async function ok(api: RawApi, method: string, target: string, body?: object) {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const answer = await api(method, target, body && JSON.stringify(body), { type });
  if (answer.status >= 300) throw new Error(`${method} ${target}: ${answer.status} ${JSON.stringify(answer.body)}`);
  return answer.body;
}

/**
 * Creates a service account, a role and a binding with the same name. Returns a function that lists pods at a gateway
 * as that account and returns the status.
 */
async function grant(api: RawApi, name: string, { collection }: Revocation) {
  const [place, kind] = collection.includes(HOME) ? [`${HOME}/`, 'Role'] : ['cluster', 'ClusterRole'];
  const metadata = { name };
  const subjects = [{ kind: 'ServiceAccount', namespace: 'default', name }];
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind, name };
  await ok(api, 'POST', ACCOUNTS, { metadata });
  await ok(api, 'POST', `${RBAC}/${place}roles`, { metadata, rules });
  await ok(api, 'POST', `${RBAC}/${place}rolebindings`, { metadata, subjects, roleRef });
  const { token } = (await ok(api, 'POST', `${ACCOUNTS}/${name}/token`, { spec: {} })).status;
  const options = { anonymous: true, headers: { authorization: `Bearer ${token}` } };
  return async (at: RawApi) => (await at('GET', `/api/v1/${HOME}/pods`, undefined, options)).status;
}

check('a revoked permission is denied from the next request on, at the same gateway and at another', async (t) => {
  t.timeout(deadlineFor(240_000));
  const cluster = await ClusterProcesses.start({ flags: ['--allow-chaos'] });
  t.teardown(() => cluster.stop());
  const second = cluster.role('gateway', 'second', ['--api', `127.0.0.1:${await freePort()}`]);
  t.teardown(() => second.stop());
  await second.prints(/kubeconfig +\S+/);
  const [here, there] = [rawApi(cluster.kubeconfig), rawApi(path.join(second.dataDirectory, 'admin.kubeconfig'))];
  const granted = await Promise.all(REVOCATIONS.map((one, i) => grant(here, `ci-${i}`, one)));
  for (const lists of granted)
    await until(
      async () => [await lists(here), await lists(there)].join(),
      (told) => told === '200,200',
    );

  for (const subject of ['changes.>', 'heads'])
    await runTroupe(['chaos', 'drop', subject, '--rate', '1', '--for', '4m', '--bus', cluster.nats.url]);
  for (const [i, { method, collection, patch, status = 403 }] of REVOCATIONS.entries()) {
    const [lists, what] = [granted[i]!, `${method} ${collection}`];
    t.deepEqual([await lists(here), await lists(there)], [200, 200], `before ${what}`);
    await ok(here, method, `${collection}/ci-${i}`, patch);
    t.deepEqual(await Promise.all([lists(here), lists(there)]), [status, status], what);
  }
  await runTroupe(['chaos', 'calm', '--bus', cluster.nats.url]);
});
