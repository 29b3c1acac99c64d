/** Who sees which problems, on simulated nodes. The `problems` check covers real containers and the usage history. */
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import test from 'ava';
import type { ProblemList } from '../../../schemas/problems/problem.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';

const PROBLEMS = '/troupe/v1/problems';

test('a user sees only the problems of namespaces that they may read, and as plain text', async (t) => {
  const troupe = await startTroupe(t);
  const api = rawApi(troupe.kubeconfig);
  const send = (method: string, url: string, body: object, type = 'application/json') =>
    until(
      () => api(method, url, JSON.stringify(body), { type }),
      ({ status }) => status < 300,
    );
  const read = (user: string, url = PROBLEMS) => api('GET', url, undefined, { headers: { 'impersonate-user': user } });
  const ownersFor = async (user: string) =>
    ((await read(user)).body as ProblemList).problems?.map(({ owner }) => owner.name);
  const createTenant = async (namespace: string, user: string) => {
    await send('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
    const binding = {
      metadata: { name: user },
      subjects: [{ kind: 'User', name: user }],
      roleRef: { kind: 'ClusterRole', name: 'view' },
    };
    await send('POST', `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}/rolebindings`, binding);
    const pods = `/api/v1/namespaces/${namespace}/pods`;
    await send('POST', pods, {
      metadata: { name: user },
      spec: { schedulerName: 'none', containers: [{ name: 'app', image: 'app' }] },
    });
    const status = { phase: 'Failed', message: 'broken\u001b[2J\nNo problems found.' };
    await send('PATCH', `${pods}/${user}/status`, { status }, 'application/merge-patch+json');
    t.deepEqual(
      await until(
        () => ownersFor(user),
        (owners) => owners?.includes(user),
      ),
      [user],
    );
  };
  await createTenant('shop', 'ann');
  await createTenant('bank', 'bob');
  t.true((await read('ann')).body.forbidden.includes('secrets'));
  for (const url of [
    `${PROBLEMS}?namespace=bank`,
    `${PROBLEMS}?namespace=none`,
    '/troupe/v1/history/pods?namespace=bank',
    '/troupe/v1/history/nodes',
  ])
    t.is((await read('ann', url)).status, 403, url);
  for (const url of [
    `${PROBLEMS}?logLines=101`,
    '/troupe/v1/history/pods?sinceSeconds=0',
    '/troupe/v1/history/pods?sinceTime=noon',
  ])
    t.is((await read('ann', url)).status, 400, url);

  await api('DELETE', '/api/v1/namespaces/shop');
  await createTenant('shop', 'eve');
  t.is((await read('ann')).status, 403);

  const failure = await t.throwsAsync<Error & { code: number; stdout: string }>(
    runTroupe(['problems', '--kubeconfig', troupe.kubeconfig]),
  );
  t.is(failure.code, 1);
  t.regex(
    failure.stdout,
    /^Pod bob in namespace bank\n {2}PodFailed .*\n {4}Cause: The pod failed: broken.* No problems found\.\n/,
  );
  t.false(failure.stdout.includes('\u001b'));

  // A certificate whose month is 13 is a problem of its own, and hides no other.
  const der = new X509Certificate(rootCertificates[0]!).raw.toString('latin1');
  const data = { 'tls.crt': btoa(der.replace(/\d\d(?=\d{8}Z)/g, '13')), 'tls.key': '' };
  await send('POST', '/api/v1/namespaces/shop/secrets', {
    metadata: { name: 'site' },
    type: 'kubernetes.io/tls',
    data,
  });
  const { problems }: ProblemList = (
    await until(
      () => api('GET', PROBLEMS),
      ({ body }) => body.problems.length === 3,
    )
  ).body;
  t.deepEqual(
    problems.map(({ owner, reason }) => `${owner.name} ${reason}`),
    ['bob PodFailed', 'eve PodFailed', 'site CheckFailed'],
  );
});
