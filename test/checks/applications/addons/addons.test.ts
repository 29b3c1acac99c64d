/**
 * The `addons` check installs, changes and removes each of `simulatedAddons` from its published archive, with the real
 * Helm. The nodes are simulated, so the add-ons' images do not run.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import test from 'ava';
import { addonObjects } from '../../../../cli/commands/addon/addon-chart.js';
import { type Addon, findAddon } from '../../../../cli/commands/addon/catalogue.js';
import { findHelm } from '../../../../features/helm/runner/find-helm.js';
import { newDataDirectory, removeTroupe, runTroupe, TroupeProcess } from '../../../harness/cluster/troupe-process.js';
import { until } from '../../../harness/deadlines.js';
import { simulatedAddons } from './simulated-addons.js';

const archives = process.env['TROUPE_ADDON_CHARTS'];
const check = archives ? test.serial : test.skip;
const why = archives ? '' : ' (skipped: npm run check -- addons runs it)';
const fileOf = ({ name, version }: Addon) => `${name}-${version}.tgz`;

/** By add-on: a value that sets a Deployment's replicas, and an object that depends on the add-on. */
const cases: Readonly<Record<string, { values: string; deployment: string; dependent: object }>> = {
  'csi-driver-nfs': {
    values: 'controller:\r\n  replicas: 2\r\n',
    deployment: 'csi-nfs-controller',
    dependent: {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'user' },
      spec: {
        accessModes: ['ReadWriteMany'],
        capacity: { storage: '1Gi' },
        csi: { driver: 'nfs.csi.k8s.io', volumeHandle: 'a' },
      },
    },
  },
  keda: {
    values: '\ufeffoperator:\n  replicaCount: 2\n',
    deployment: 'keda-operator',
    dependent: {
      apiVersion: 'keda.sh/v1alpha1',
      kind: 'ScaledObject',
      metadata: { name: 'user', namespace: 'default' },
      spec: { scaleTargetRef: { name: 'web' }, triggers: [{ type: 'cpu', metadata: { value: '50' } }] },
    },
  },
};

let troupe: TroupeProcess;
let mirror: string;
const repository = archives ? newDataDirectory() : '';
const server = createServer(({ url }, response) => {
  const file = path.join(repository, path.basename(url!));
  if (existsSync(file)) response.end(readFileSync(file));
  else response.writeHead(404).end();
});

const run = async (command: string, ...args: readonly string[]) =>
  (await runTroupe([command, ...args, '--data', troupe.dataDirectory])).stdout;

if (archives) {
  test.before(async () => {
    const helm = await findHelm();
    if ('reason' in helm) throw new Error(helm.reason);
    for (const addon of simulatedAddons)
      cpSync(path.join(archives, fileOf(addon)), path.join(repository, fileOf(addon)));
    execFileSync(helm.path, ['repo', 'index', repository]);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    mirror = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    troupe = new TroupeProcess({ nodes: 2 });
    await troupe.ready();
  });
  test.after.always(async () => {
    server.close();
    rmSync(repository, { recursive: true });
    await removeTroupe(troupe);
  });
}

for (const addon of simulatedAddons)
  check(`${addon.name} is installed, changed and removed, and its users' objects stay${why}`, async (t) => {
    const { name, namespace, digest } = addon;
    const { values, deployment, dependent } = cases[name]!;
    const k = troupe.kubectl;
    const replicas = async () => (await k.in(namespace).get(`deployment ${deployment}`)).status.readyReplicas;
    t.regex(await run('addon', 'enable', name, '--repo', mirror), /is ready/);
    t.is(await replicas(), 1);
    t.is((await k.get(`helmchart ${name} -n kube-system`)).status.chartDigest, digest);
    t.like(JSON.parse(await run('addon', 'status', name, '-o', 'json')), [{ status: 'Ready', version: addon.version }]);

    const file = path.join(repository, 'values.yaml');
    writeFileSync(file, values);
    await run('addon', 'enable', name, '--values', file, '--archive', path.join(repository, fileOf(addon)));
    await run('addon', 'enable', name);
    t.is(await replicas(), 2);
    t.is(JSON.parse(await run('helm', 'history', name, '-n', namespace, '-o', 'json')).length, 2);

    await k.apply(dependent);
    await t.throwsAsync(run('addon', 'disable', name), { message: /it is used by \w+ (default\/)?user;/ });
    await run('addon', 'disable', name, '--force');
    t.is((await run('helm', 'list', '-A', '-q')).trim(), '');
    t.regex(await k.in(namespace).fails(`get deployment ${deployment}`), /NotFound/);
    t.regex(await k.fails(`get clusterrolebinding troupe:helm:kube-system:${name}`), /NotFound/);
    t.regex(await k.ok('get -f -', { input: JSON.stringify(dependent) }), /user/);
  });

check(`an add-on is installed from the URL of its archive, and keeps that URL when it is changed${why}`, async (t) => {
  const addon = findAddon('csi-driver-nfs');
  const archiveUrl = `${mirror}/commit/${fileOf(addon)}`;
  for (const object of addonObjects({ ...addon, archiveUrl }, undefined, {}))
    await troupe.kubectl.ok('apply --server-side --field-manager troupe-addon -f -', { input: JSON.stringify(object) });
  t.regex(await run('addon', 'enable', addon.name), new RegExp(`${addon.version} is ready`));
  const { spec, status } = await troupe.kubectl.get(`helmchart ${addon.name} -n kube-system`);
  t.deepEqual([spec.chart, status.chartDigest], [archiveUrl, addon.digest]);
  await run('addon', 'disable', addon.name, '--force');
});

check(`a mirror with another archive installs nothing, and the add-on can still be disabled${why}`, async (t) => {
  const addon = findAddon('keda');
  const file = path.join(repository, fileOf(addon));
  const original = readFileSync(file);
  t.teardown(() => writeFileSync(file, original));
  writeFileSync(file, Buffer.from(original).fill(1, 4, 8)); // The time in the gzip header.
  await t.throwsAsync(run('addon', 'enable', 'keda', '--repo', mirror), { message: /keda failed: .*sha256/ });
  await run('addon', 'disable', 'keda', '--force');
  t.is((await run('helm', 'list', '-A', '-q')).trim(), '');
});

check(`k3s' HelmChart in the manifests directory installs its chart, which no add-on takes over${why}`, async (t) => {
  const addon = findAddon('keda');
  const directory = path.join(troupe.dataDirectory, 'manifests');
  mkdirSync(directory, { recursive: true });
  cpSync(path.join(repository, fileOf(addon)), path.join(directory, fileOf(addon)));
  const spec = `{chart: ${fileOf(addon)}, targetNamespace: keda, createNamespace: true, set: {operator.replicaCount: 3}}`;
  const head = 'apiVersion: helm.cattle.io/v1\nkind: HelmChart\nmetadata: {name: keda, namespace: kube-system}';
  writeFileSync(path.join(directory, 'keda.yaml'), `${head}\nspec: ${spec}\n`);
  const replicas = () => troupe.kubectl.run('get -n keda deployment keda-operator -o jsonpath={.spec.replicas}');
  await until(replicas, ({ stdout }) => stdout === '3');
  for (const verb of ['enable', 'disable'])
    await t.throwsAsync(run('addon', verb, 'keda'), { message: /was not created as an add-on/ });
});
