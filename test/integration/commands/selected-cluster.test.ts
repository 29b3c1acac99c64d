/** Commands stay with the cluster that their flags select, and their watches end, on simulated nodes. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import test, { type ExecutionContext } from 'ava';
import { assertOwnCluster } from '../../../fleet/state/cluster-access.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { commandOf, startTroupe } from '../../harness/cluster/troupe-process.js';

/** Only `--context NAME` selects this cluster. */
async function aCluster(t: ExecutionContext) {
  const troupe = await startTroupe(t);
  const cwd = path.dirname(troupe.kubeconfig);
  const write = (name: string, content: object | string): string => {
    writeFileSync(path.join(cwd, name), typeof content === 'string' ? content : JSON.stringify(content));
    return path.join(cwd, name);
  };
  const text = readFileSync(troupe.kubeconfig, 'utf8');
  const [line, context] = /current-context: (.*)/.exec(text)!;
  const kubeconfig = write('config', text.replace(line, ''));
  const env = { ...process.env, KUBECONFIG: kubeconfig, DOCKER_HOST: `unix://${cwd}/no-engine.sock` };
  const runAsIs = (words: string) => promisify(execFile)(...commandOf(words.split(' ')), { cwd, env });
  const run = (words: string) => runAsIs(`${words} --context ${context}`);
  const api = rawApi(troupe.kubeconfig);
  const create = async (url: string, body: object) => t.is((await api('POST', url, JSON.stringify(body))).status, 201);
  return { cwd, kubeconfig, context, write, run, runAsIs, create };
}

test.serial('a suggested command deletes the volumes of the same cluster', async (t) => {
  const { write, run, runAsIs } = await aCluster(t);
  write('compose.yaml', { services: { db: { image: 'db', volumes: ['data:/data'] } }, volumes: { data: {} } });
  await run('stack deploy -c compose.yaml shop');
  const [suggested] = /stack rm [^`]+/.exec((await run('stack rm shop')).stdout)!;
  t.regex((await runAsIs(suggested)).stdout, /^Deleted volumes: /m);
});

test.serial('a support bundle is about the selected context', async (t) => {
  const { cwd, run, create } = await aCluster(t);
  await create('/api/v1/nodes', { metadata: { name: 'only-in-this-cluster' } });
  await run('support-bundle bundle.tar.gz');
  t.true(gunzipSync(readFileSync(path.join(cwd, 'bundle.tar.gz'))).includes('only-in-this-cluster'));
});

test.serial("commands that use this machine's fleet file refuse another cluster", async (t) => {
  const { kubeconfig, context, write, run, create } = await aCluster(t);
  const own = { name: 'm1', address: '127.0.0.1' };
  const names = { cluster: 'troupe', clusterId: 'id', machine: 'm1', data: 'fleet-data' };
  const fleet = write('fleet.json', { format: 1, ...names, ports: {}, controlMachines: [own] });
  for (const words of [
    'settings unset edge-hsts',
    'machines token',
    'machines replace m2',
    'machines expose',
    'enrolment create --site shop',
    'upgrade workers start',
  ])
    await t.throwsAsync(run(`${words} --fleet ${fleet} --kubeconfig config`), {
      message: /is not this machine's cluster/,
    });
  await create('/api/v1/namespaces/kube-system/secrets', {
    metadata: { name: 'machine.m1', labels: { 'fleet.troupe.dev/record': 'machine' } },
    stringData: {
      record: JSON.stringify({ ...own, since: '2026-01-01T00:00:00Z', keys: { agent: { bus: `U${'A'.repeat(55)}` } } }),
    },
  });
  await t.notThrowsAsync(assertOwnCluster({ fleet, kubeconfig, context }));
});

test.serial('`get -w` prints objects without a version, and ends when its type is deleted', async (t) => {
  const { run, create } = await aCluster(t);
  t.regex((await run('k get componentstatuses -w').catch((error: { stdout: string }) => error)).stdout, /^scheduler /m);
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  await create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'toys.example.dev' },
    spec: { group: 'example.dev', scope: 'Cluster', names: { kind: 'Toy', plural: 'toys' }, versions },
  });
  await run('k wait crd/toys.example.dev --for condition=Established');
  const watch = run('k get toys -w');
  t.teardown(() => void watch.child.kill());
  await once(watch.child.stdout!, 'data');
  await run('k delete crd/toys.example.dev');
  t.regex((await watch).stderr, /no longer has the resource type "toys"/);
});
