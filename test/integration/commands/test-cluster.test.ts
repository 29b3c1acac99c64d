/** `troupe test-cluster`: what the command gets, and how its exit and signals pass through. */
import { once } from 'node:events';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import path from 'node:path';
import test from 'ava';
import { ClusterClient } from '../../../client/cluster-client.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { waitFor } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { aDefinition, isRunning, TestClusterRun } from '../../harness/cluster/test-cluster-run.js';

const API_ONLY = ['--controllers', 'none'];
const WAITING = ['sh', '-c', 'echo "$KUBECONFIG"; read _'];

test('the command gets its arguments, input and environment, and its exit code is passed on', async (t) => {
  const script =
    'read line; echo "$line $USE_EXISTING_CLUSTER ${KUBERNETES_SERVICE_HOST-unset} $*"; test -s "$KUBECONFIG" && exit 3';
  const args = ['-v', '--config', 'a b', '--help', '--', '--nodes'];
  const run = new TestClusterRun(t, [...API_ONLY, 'sh', '-c', script, 'sh', ...args], {
    env: { KUBERNETES_SERVICE_HOST: '127.0.0.1' },
  });
  run.child.stdin.end('typed\n');
  t.deepEqual(await run.ended, { ending: 3, stdout: `typed true unset ${args.join(' ')}\n`, stderr: '' });
  t.deepEqual(readdirSync(run.temporary), []);
});

test('signals reach the command once, and a command that dies of one makes test-cluster die of it', async (t) => {
  const script = `for (const name of ['SIGINT', 'SIGQUIT', 'SIGUSR1']) process.on(name, () => console.log(name));
    console.log('ready'); process.stdin.resume();`;
  const run = new TestClusterRun(t, [...API_ONLY, process.execPath, '-e', script]);
  await run.line(0);
  for (const [index, signal] of (['SIGINT', 'SIGQUIT', 'SIGUSR1'] as const).entries()) {
    run.child.kill(signal);
    await run.line(index + 1);
  }
  run.child.kill('SIGTERM');
  t.deepEqual(await run.ended, { ending: 'SIGTERM', stdout: 'ready\nSIGINT\nSIGQUIT\nSIGUSR1\n', stderr: '' });
  t.deepEqual(readdirSync(run.temporary), []);
});

for (const [victim, entering] of Object.entries({ 'test-cluster': [], 'its parent': ['sh', '-c', '"$@"; exit', 'sh'] }))
  test(`after SIGKILL of ${victim}, the command and its descendants are killed and the directory is removed`, async (t) => {
    const script = `echo $PPID $$; sh -c 'sleep 100000 & echo $$ $!; wait'; exit`;
    const run = new TestClusterRun(t, [...API_ONLY, 'sh', '-c', script], { entering });
    const pids = `${await run.line(0)} ${await run.line(1)}`.split(' ').map(Number);
    t.deepEqual(pids.map(isRunning), [true, true, true, true]);
    t.is(readdirSync(run.temporary).length, 1);
    run.child.kill('SIGKILL');
    await waitFor(() => !pids.some(isRunning) && readdirSync(run.temporary).length === 0);
  });

for (const [program, ending, cause] of [
  ['./missing', 127, 'command not found'],
  ['/dev/null/tests', 126, 'not a directory'],
] as const)
  test(`a command that cannot be run gives ${ending}: ${cause}`, async (t) => {
    const run = new TestClusterRun(t, [...API_ONLY, program]);
    t.like(await run.ended, { ending, stderr: `troupe: failed to run "${program}": ${cause}\n` });
    t.deepEqual(readdirSync(run.temporary), []);
  });

test('without controllers nothing reacts, but pods can be created and bound, and CRDs come and go', async (t) => {
  const run = new TestClusterRun(t, [...API_ONLY, ...WAITING]);
  const api = rawApi(await run.line(0));
  const post = async (where: string, object: object) => (await api('POST', where, JSON.stringify(object))).status;
  const pods = '/api/v1/namespaces/default/pods';
  t.is((await api('GET', '/readyz')).status, 200);
  t.is(await post(pods, aPod('web')), 201);
  const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name: 'web' }, target: { name: 'absent' } };
  t.is(await post(`${pods}/web/binding`, binding), 201);
  t.is(await post(`${pods}/web/binding`, { ...binding, target: { name: 'other' } }), 409);
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  t.is(await post(definitions, aDefinition('Widget')), 201);
  await waitFor(async () => (await api('GET', '/apis/example.test/v1/widgets')).status === 200);
  await api('DELETE', `${definitions}/widgets.example.test`);
  await waitFor(async () => (await api('GET', `${definitions}/widgets.example.test`)).status === 404);
  const { spec, status } = (await api('GET', `${pods}/web`)).body;
  t.deepEqual([spec.nodeName, spec.volumes, status.phase], ['absent', undefined, 'Pending']);
  for (const type of ['nodes', 'serviceaccounts', 'events'])
    t.deepEqual((await api('GET', `/api/v1/${type}`)).body.items, [], type);
  const headers = { accept: 'application/vnd.kubernetes.protobuf,application/json' };
  const typed = await api('GET', pods, undefined, { headers });
  t.like(typed.body, { items: [{ kind: undefined, metadata: { name: 'web' } }] });
});

test('a CRD that cannot be established is reported with its file, and the command does not run', async (t) => {
  const file = path.join(TestClusterRun.newDirectory(t), 'crds.json');
  const items = [aDefinition('Widget'), aDefinition('Widget', 'gadgets')];
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const run = new TestClusterRun(t, [...API_ONLY, '--crds', file, 'echo', 'ran']);
  const { ending, stdout, stderr } = await run.ended;
  t.deepEqual([ending, stdout], [1, '']);
  t.regex(stderr, /^troupe: failed to install gadgets\.example\.test from \S+crds\.json: .* is already in use\n$/);
  t.deepEqual(readdirSync(run.temporary), []);
});

test('without a Docker Engine, --runtime docker fails with one line and leaves only the log file', async (t) => {
  const directory = TestClusterRun.newDirectory(t);
  const log = path.join(directory, 'cluster.log');
  const env = { DOCKER_HOST: `unix://${directory}/absent.sock` };
  const run = new TestClusterRun(t, ['--runtime', 'docker', '--log-file', log, 'true'], { env });
  const { ending, stderr } = await run.ended;
  t.is(ending, 1);
  t.regex(stderr, /^troupe: no Docker Engine is reachable at .*\. Start Docker, or use --runtime simulated\n$/);
  t.deepEqual(readdirSync(run.temporary), []);
  t.true(existsSync(log));
});

test('with --watch-lag, a read shows a change before a watch does, and only the token gives access', async (t) => {
  const run = new TestClusterRun(t, [...API_ONLY, '--watch-lag', '1m', ...WAITING]);
  const client = await ClusterClient.connect({ kubeconfig: await run.line(0) });
  const where = '/api/v1/namespaces/default/configmaps';
  const watch = await client.open('GET', `${where}?watch=true`);
  await client.json('POST', where, { body: { metadata: { name: 'a' } } });
  for (let read = 0; read < 20; read++) await client.get(`${where}/a`);
  t.is(watch.on('error', () => {}).read(), null);
  const [stranger] = await once(get(`${client.server}${where}`, { rejectUnauthorized: false }), 'response');
  t.true([401, 403].includes(stranger.resume().statusCode));
  client.close();
});
