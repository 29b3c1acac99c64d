/** In a multi-process cluster, each process audits the requests that originate in it. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { root } from '../../harness/source-rules.js';

const why = whyNoCluster();
const check = why ? (title: string) => test.skip(`${title} (skipped: ${why})`, () => {}) : test.serial;

/** Skips the last line, which may be only partly written. */
const loggedIn = ({ dataDirectory }: { readonly dataDirectory: string }): string[] =>
  readFileSync(path.join(dataDirectory, 'audit.log'), 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))
    .filter(({ objectRef }) => objectRef?.namespace === 'shop' || objectRef?.name === 'shop')
    .map(({ user, verb, objectRef }) => `${user.username.split(':').at(-1)} ${verb} ${objectRef.resource}`);

check('a gateway audits the requests of users, and a host the writes of its controllers', async (t) => {
  t.timeout(deadlineFor(240_000));
  const policy = path.join(root, 'deploy', 'examples', 'audit-policy.yaml');
  const cluster = await ClusterProcesses.start({ hosts: 1, storeFlags: ['--audit-policy', policy] });
  t.teardown(() => cluster.stop());
  await rawApi(cluster.kubeconfig)('POST', '/api/v1/namespaces', JSON.stringify({ metadata: { name: 'shop' } }));
  const ofHosts = async () => cluster.hosts.flatMap(loggedIn);
  await until(ofHosts, (events) => events.includes('service-account-controller create serviceaccounts'));
  t.false((await ofHosts()).some((event) => event.startsWith('kubernetes-admin')));
  t.deepEqual(loggedIn(cluster.gateway), ['kubernetes-admin create namespaces']);
});
