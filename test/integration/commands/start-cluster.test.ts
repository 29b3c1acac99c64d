/** `startCluster()` with real processes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { type ClusterOptions, startCluster } from '../../../sdk/start-cluster.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { waitFor } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { root } from '../../harness/source-rules.js';
import { aDefinition, TestClusterRun } from '../../harness/cluster/test-cluster-run.js';

test('a cluster is usable at once, cleans up a deleted namespace, and stops while a watch is open', async (t) => {
  const crds = TestClusterRun.newDirectory(t);
  writeFileSync(path.join(crds, 'widgets.json'), JSON.stringify(aDefinition('Widget')));
  await using cluster = await startCluster({ nodes: 2, crds: [crds] });
  const api = rawApi(cluster.kubeconfig);
  const post = async (where: string, object: object) => (await api('POST', where, JSON.stringify(object))).status;
  const widget = { apiVersion: 'example.test/v1', kind: 'Widget', metadata: { name: 'a' } };
  t.is(await post('/apis/example.test/v1/namespaces/default/widgets', widget), 201);
  const nodes: { spec: { taints?: unknown } }[] = (await api('GET', '/api/v1/nodes')).body.items;
  t.deepEqual(
    nodes.map(({ spec }) => spec.taints ?? []),
    [[], []],
  );
  const watch = api('GET', '/api/v1/pods?watch=true').catch(() => undefined);
  t.is(await post('/api/v1/namespaces', { metadata: { name: 'one' } }), 201);
  t.is(await post('/api/v1/namespaces/one/pods', aPod('web')), 201);
  await waitFor(async () => (await api('GET', '/api/v1/namespaces/one/pods/web')).body.status.phase === 'Running');
  await api('DELETE', '/api/v1/namespaces/one');
  await waitFor(async () => (await api('GET', '/api/v1/namespaces/one')).status === 404);
  await Promise.all([cluster.stop(), watch]);
  t.false(existsSync(path.dirname(cluster.kubeconfig)));
  await t.throwsAsync(api('GET', '/version'), { code: 'ECONNREFUSED' });
});

for (const [format, load, isKilled] of [
  ['ESM', "import('troupe/sdk')", false],
  ['CommonJS', "Promise.resolve(require('troupe/sdk'))", true],
] as const)
  test(`a cluster is removed when its ${format} parent ${isKilled ? 'is killed' : 'ends without stopping it'}`, async (t) => {
    const TMPDIR = TestClusterRun.newDirectory(t);
    const script = `${load}.then((sdk) => sdk.startCluster({ controllers: 'none' }))
      .then(({ kubeconfig }) => { console.log(kubeconfig); process.stdin.resume(); });`;
    // Like Jest, it cannot require an ES module.
    const parent = spawn(process.execPath, ['--no-experimental-require-module', '-e', script], {
      cwd: root,
      env: { ...process.env, TMPDIR },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    t.teardown(() => void parent.kill());
    const api = rawApi(String((await once(parent.stdout, 'data'))[0]).trim());
    if (isKilled) parent.kill('SIGKILL');
    else parent.stdin.end();
    await once(parent, 'exit');
    await waitFor(() => readdirSync(TMPDIR).length === 0);
    await t.throwsAsync(api('GET', '/version'), { code: 'ECONNREFUSED' });
  });

test('bad options are rejected with their cause', async (t) => {
  await t.throwsAsync(startCluster({ node: 2 } as ClusterOptions), { message: /^startCluster has no option node;/ });
  await t.throwsAsync(startCluster({ nodes: -1 }), {
    message: /^failed to start the test cluster: .*'-1' is invalid\. Must be an integer from 0 to 10000\.$/,
  });
});

test("the package contains startCluster, and the runner in an extension's pod does not", (t) => {
  const contains = (name: string) =>
    readFileSync(new URL(`../../../sdk-package/${name}`, import.meta.url), 'utf8').includes('--until-stdin-closes');
  t.deepEqual(['sdk.js', 'runner.mjs'].map(contains), [true, false]);
});
