/** `troupe user`: users get a certificate and a role, and can be removed. */
import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

/** Returns the stderr of a command that must fail. */
async function complaint(running: Promise<{ stdout: string }>): Promise<string> {
  const said = await running.catch((error: { stderr: string }) => error.stderr);
  if (typeof said !== 'string') throw new Error(`it succeeded: ${said.stdout}`);
  return said;
}

const check = await onCluster();

check('a user is added, gets a role, and is rejected from the first request after removal', async (t, place) => {
  const { k, namespace, troupe } = place;
  const file = path.join(troupe.dataDirectory, 'jane.kubeconfig');
  const user = (...words: string[]) => runTroupe(['user', ...words, '--kubeconfig', troupe.kubeconfig]);
  const added = await user('add', 'jane', '--group', 'dev', '--days', '30', '--out', file);
  t.is(statSync(file).mode & 0o777, 0o600);
  const next = /^ {2}kubectl (create rolebinding .*)--namespace=default$/m.exec(added.stdout)?.[1];
  t.truthy(next, added.stdout);

  const jane = ['--kubeconfig', file];
  t.regex(await k.fails(['get', 'pods', ...jane]), /User "jane" cannot list resource "pods"/);
  await k.ok(next!.trim());
  t.is(await k.ok(['get', 'pods', ...jane]), '');
  await k.ok('create rolebinding jane --clusterrole=view --user=jane');
  await k.ok('create rolebinding both --clusterrole=view --user=jane --user=john');
  t.regex((await user('list')).stdout, /^jane +dev +\d{4}-\d\d-\d\d$/m);
  t.regex(await complaint(user('add', 'jane', '--out', `${file}.2`)), /user jane already exists/);
  t.false(existsSync(`${file}.2`));

  const connection = rawApi(file);
  t.is((await connection('GET', `/api/v1/namespaces/${namespace}/pods`)).status, 200);
  const removed = await user('remove', 'jane');
  t.regex(removed.stdout, new RegExp(`rolebinding jane in namespace ${namespace} deleted`), removed.stderr);
  t.is((await connection('GET', `/api/v1/namespaces/${namespace}/pods`)).status, 401);
  t.deepEqual(
    (await k.get('rolebinding both')).subjects.map(({ name }: { name: string }) => name),
    ['john'],
  );
  t.regex(await k.fails('get rolebinding jane'), /NotFound/);
  t.regex(await complaint(user('remove', 'jane')), /jane was already removed/);

  await user('add', 'jane', '--group', 'dev', '--out', `${file}.3`);
  t.is(await k.ok(['get', 'pods', '--kubeconfig', `${file}.3`]), '');
  t.is((await connection('GET', `/api/v1/namespaces/${namespace}/pods`)).status, 401);
});

check('invalid arguments are rejected with the fix', async (t, { troupe }) => {
  const add = (...words: string[]) =>
    complaint(runTroupe(['user', 'add', ...words, '--kubeconfig', troupe.kubeconfig]));
  t.regex(await add('joe', '--group', 'system:masters'), /clusterrolebinding NAME --clusterrole=cluster-admin/);
  t.regex(await add('kubernetes-admin'), /built-in administrator/);
  t.regex(await add('../joe'), /start with a letter or digit/);
  t.regex(await add('joe', '--days', '0'), /from 1 to 365/);
});
