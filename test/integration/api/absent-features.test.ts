/** Runs the compiler's output with one feature taken off the server's list. */
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { features } from '../../../server/features.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { newDataDirectory, type ProcessOwner, runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';

function without(name: string): ProcessOwner {
  const preload = `import { features } from ${JSON.stringify(import.meta.resolve('../../../server/features.js'))};
    features.splice(features.findIndex(({ name }) => name === '${name}'), 1);`;
  const main = fileURLToPath(import.meta.resolve('../../../cli/main.js'));
  return { program: ['--import', `data:text/javascript,${encodeURIComponent(preload)}`, main] };
}

/** A path that each feature serves. */
const PATHS: Readonly<Record<string, string>> = {
  logs: '/troupe/v1/logs',
  problems: '/troupe/v1/problems',
  monitoring: '/metrics/state',
  manifests: '/apis/troupe.dev/v1/manifestfiles',
  backups: '/apis/backup.troupe.dev/v1/backupruns',
  helm: '/apis/helm.troupe.dev/v1/helmcharts',
  federation: '/apis/troupe.dev/v1/placements',
  dashboard: '/troupe/v1/namespaces',
};

/** One has only a controller, and the other serves no GET. */
const serving = features.filter(({ name }) => name !== 'extensions' && name !== 'pod-faults');

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
const deployment = { metadata: { name: 'web' }, spec: { replicas: 2, selector: { matchLabels: labels }, template } };

for (const { name: absent } of features)
  test.serial(`without ${absent}, a server runs a Deployment and serves only the other features`, async (t) => {
    const troupe = await startTroupe(t, { as: without(absent) });
    const api = rawApi(troupe.kubeconfig);
    t.is((await api('POST', DEPLOYMENTS, JSON.stringify(deployment))).status, 201);
    const countReady = async () => (await api('GET', `${DEPLOYMENTS}/web`)).body.status?.readyReplicas;
    t.is(await until(countReady, (count) => count === 2), 2);
    for (const { name } of serving) t.is((await api('GET', PATHS[name]!)).status, name === absent ? 404 : 200, name);
    t.is((await api('POST', '/troupe/v1/pod-faults')).status, absent === 'pod-faults' ? 404 : 400);
    t.is((await troupe.stop()).code, 0);
  });

const BUS = ['--bus', 'nats://127.0.0.1:9'];
const CLUSTER = [...BUS, '--store', 'redis://127.0.0.1:9'];

for (const [absent, ...args] of [
  ['helm', 'up', '--helm', 'helm', '--runtime', 'simulated'],
  ['helm', 'host', '--helm', 'helm', ...CLUSTER],
  ['logs', 'node', '--log-retention', '1d', '--runtime', 'simulated', ...BUS],
  ['dashboard', 'gateway', '--dashboard-url', 'https://localhost', ...CLUSTER],
] as const)
  test.serial(`without ${absent}, ${args[0]} refuses ${args[1]}`, async (t) => {
    const data = newDataDirectory();
    t.teardown(() => rmSync(data, { recursive: true, force: true }));
    const message = new RegExp(`troupe: ${args[1]} requires the feature "${absent}"`);
    await t.throwsAsync(runTroupe([...args, '--data', data], without(absent)), { message });
  });
