/** The manifests directory, against a real Troupe. */
import { closeSync, mkdirSync, openSync, rmSync, symlinkSync, writeFileSync, writeSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { until, waitFor } from '../../harness/deadlines.js';
import { ManifestsDirectory } from '../../harness/stage/manifests-directory.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { newDataDirectory, removeTroupe, runTroupe, TroupeProcess } from '../../harness/cluster/troupe-process.js';

/** Six lines each, and one for the separator. */
const configMaps = (namespace: string, ...names: readonly string[]): string =>
  names
    .map(
      (name) =>
        `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  namespace: ${namespace}\ndata: {a: b}\n`,
    )
    .join('---\n');

const data = newDataDirectory();
const ownFile = path.join(data, 'manifests', 'start.yaml');
const START_NAMESPACE = '---\n{apiVersion: v1, kind: Namespace, metadata: {name: start}}\n';
let troupe: TroupeProcess;

test.before(async () => {
  mkdirSync(path.dirname(ownFile));
  writeFileSync(ownFile, configMaps('start', 'one', 'two') + START_NAMESPACE);
  troupe = new TroupeProcess({ data });
  await troupe.ready();
});
test.after.always(() => removeTroupe(troupe));

async function namesIn(namespace: string, resource = 'configmaps'): Promise<string> {
  const { body } = await rawApi(troupe.kubeconfig)('GET', `/api/v1/namespaces/${namespace}/${resource}`);
  const names = (body.items as { metadata: { name: string } }[]).map(({ metadata }) => metadata.name);
  return names.filter((name) => name !== 'kube-root-ca.crt').join(' ');
}

/** The node is named after the namespace. File names must differ between tests. */
async function directoryFor(t: ExecutionContext, namespace: string): Promise<ManifestsDirectory> {
  const directory = new ManifestsDirectory(t, troupe.kubeconfig, namespace);
  await directory.api('POST', '/api/v1/namespaces', JSON.stringify({ metadata: { name: namespace } }));
  return directory;
}

test.serial('troupe up applies the directory at start and on change, and reports a broken file', async (t) => {
  await waitFor(() => troupe.output.includes('manifests: start.yaml: applied 3 objects'));
  t.is(await namesIn('start'), 'one two');
  writeFileSync(ownFile, `${configMaps('start', 'one')}\tb: c\n`);
  await waitFor(() => /manifests: start\.yaml:7: /.test(troupe.output));
  const problems = () => runTroupe(['problems', '--data', data]).catch((error: { stdout: string }) => error);
  await until(problems, ({ stdout }) => stdout.includes('start.yaml:7: '));
  t.is(await namesIn('start'), 'one two');
  await troupe.crash(async () => writeFileSync(ownFile, configMaps('start', 'one', 'three') + START_NAMESPACE));
  await waitFor(() => troupe.output.includes('pruned ConfigMap start/two'));
  t.is(await namesIn('start'), 'one three');
});

test.serial('a disabled bundle that stops the directory is a problem until the directory is empty', async (t) => {
  const own = newDataDirectory();
  const file = path.join(own, 'manifests', 'start.yaml');
  mkdirSync(path.dirname(file));
  writeFileSync(file, configMaps('default', 'one'));
  const cluster = new TroupeProcess({ data: own, flags: ['--disable-crd-bundles', 'troupe'] });
  t.teardown(() => removeTroupe(cluster));
  await cluster.ready();
  const problems = async () => JSON.stringify((await rawApi(cluster.kubeconfig)('GET', '/troupe/v1/problems')).body);
  await until(problems, (text) => text.includes('ManifestFailed'));
  t.regex(await problems(), /No file of the manifests directory is applied.*disables the bundle troupe/);
  rmSync(file);
  await until(problems, (text) => !text.includes('ManifestFailed'));
});

test.serial('a broken file is reported with its line, and prunes nothing', async (t) => {
  const directory = await directoryFor(t, 'broken');
  const one = configMaps('broken', 'one');
  const then = (text: string) => `${one}---\n${text}`;
  await directory.save({ 'broken.yaml': configMaps('broken', 'one', 'two') });
  const faults: readonly (readonly [content: string | Buffer, report: RegExp])[] = [
    [`${one}\tb: c\n`, /^Invalid: broken\.yaml:7: /],
    [then('kind: ConfigMap\nmetadata:\n  name: a\n name: b\n'), /^Invalid: broken\.yaml:11: /],
    [then('kind: ConfigMap\nmetadata:\n  name: a\n name: b\n').replaceAll('\n', '\r\n'), /^Invalid: broken\.yaml:11: /],
    [then('kind: "ConfigMap\nmetadata:\n  name: a\n'), /^Invalid: broken\.yaml:8: /],
    [then('# a comment\napiVersion: v1\n'), /^Invalid: broken\.yaml:9: each object needs apiVersion and kind$/],
    [then('apiVersion: v1\nkind: ConfigMap\nmetadata: {}\n'), /^Invalid: broken\.yaml:10: .*needs metadata\.name$/],
    [configMaps('broken', 'two') + one, /^Invalid: broken\.yaml:7: .*is a --- missing\?$/],
    [`${one}<<<<<<< HEAD\na: b\n=======\n`, /^Invalid: broken\.yaml:[78]: /],
    [Buffer.concat([Buffer.from(`${one}# caf`), Buffer.from([0xe9, 0x0a])]), /^Invalid: broken\.yaml:7: /],
    ['', /^Invalid: broken\.yaml:1: the file is empty/],
    [then(configMaps('broken', 'two').replace('data: {', 'dta: {')), /^Failed: broken\.yaml:13: ConfigMap two: .*dta/],
    [then(configMaps('broken', 'Two')), /^Failed: broken\.yaml:11: ConfigMap Two: .*metadata\.name/],
    [then(configMaps('broken', 'two').replace('Map', 'map')), /^Waiting: broken\.yaml:9: .*no matches for kind/],
  ];
  for (const [content, report] of faults) {
    await directory.save({ 'broken.yaml': content });
    t.regex(await directory.condition('broken.yaml'), report);
    t.is(await namesIn('broken'), 'one two', String(report));
  }
  directory.restart();
  await directory.save();
  t.is(await namesIn('broken'), 'one two');
  await directory.save({ 'broken.yaml': one });
  t.is(await directory.condition('broken.yaml'), 'Applied: applied 1 object');
  t.is(await namesIn('broken'), 'one');
});

test.serial('an object that moves to a broken file is kept, while other files are still applied', async (t) => {
  const directory = await directoryFor(t, 'moves');
  const uid = async () => (await directory.api('GET', '/api/v1/namespaces/moves/configmaps/two')).body.metadata.uid;
  await directory.save({ 'from.yaml': configMaps('moves', 'one', 'two') });
  const before = await uid();
  await directory.save({ 'from.yaml': configMaps('moves', 'three'), 'to.yaml': `${configMaps('moves', 'two')}[` });
  t.is(await namesIn('moves'), 'one three two');
  await directory.save({ 'to.yaml': configMaps('moves', 'two') });
  t.is(await namesIn('moves'), 'three two');
  t.is(await uid(), before);
});

test.serial('a deleted or half-written file prunes nothing, and a claim is never pruned', async (t) => {
  const directory = await directoryFor(t, 'kept');
  const spec = '{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}';
  const claim = `---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: kept}, spec: ${spec}}`;
  await directory.save({ 'kept.yaml': configMaps('kept', 'one', 'two') + claim });
  await directory.save({ 'kept.yaml': null });
  t.is(await directory.condition('kept.yaml'), 'FileRemoved: the file was removed or skipped; kept 3 objects');
  const writer = openSync(path.join(directory.path, 'kept.yaml'), 'w');
  writeSync(writer, configMaps('kept', 'one'));
  await directory.save();
  closeSync(writer);
  t.regex(await directory.condition('kept.yaml'), /^Waiting: .*is still writing it$/);
  t.is(await namesIn('kept'), 'one two');
  await directory.save({ 'kept.yaml': '# Nothing.\n' });
  t.deepEqual([await namesIn('kept'), await namesIn('kept', 'persistentvolumeclaims')], ['', 'data']);
});

test.serial('linked directories are followed, and backups and skipped files are ignored', async (t) => {
  const [directory, linked] = [await directoryFor(t, 'links'), new ManifestsDirectory(t, troupe.kubeconfig, 'unused')];
  writeFileSync(path.join(linked.path, 'App.YML'), configMaps('links', 'linked'));
  symlinkSync(linked.path, path.join(directory.path, 'linked'));
  symlinkSync(directory.path, path.join(linked.path, 'loop'));
  const ignored = ['.hidden.yaml', 'old.yaml~', 'old.yaml.bak', 'off.yaml', 'off.yaml.skip', 'notes.txt'];
  await directory.save(Object.fromEntries(ignored.map((name) => [name, configMaps('links', 'ignored')])));
  t.is(await namesIn('links'), 'linked');
  t.true(directory.lines.some((line) => line.includes('notes.txt: ignored')));
});

test.serial('files with any name are applied, and files with similar names stay apart', async (t) => {
  const directory = await directoryFor(t, 'names');
  const files = ['a/app.yaml', 'z/app.yaml', 'a-app.yaml', 'my_app.v2.yaml', 'Über uns (1).yaml', '日本.yaml'];
  await directory.save(Object.fromEntries(files.map((file, at) => [file, configMaps('names', `c${at}`)])));
  t.is(await namesIn('names'), 'c0 c1 c2 c3 c4 c5');
  for (const file of files) t.is(await directory.condition(file), 'Applied: applied 1 object');
});

test.serial('a custom resource may precede its CRD', async (t) => {
  const directory = await directoryFor(t, 'custom');
  const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'toys.example.com' },
    spec: { group: 'example.com', scope: 'Cluster', names: { kind: 'Toy', plural: 'toys' }, versions: [version] },
  };
  const toy = '{apiVersion: example.com/v1, kind: Toy, metadata: {name: ball}}';
  await directory.save({ 'a-toy.yaml': toy, 'z-crd.json': JSON.stringify(definition) });
  const applied = () => directory.save().then(() => directory.condition('a-toy.yaml'));
  await until(applied, (condition) => condition.startsWith('Applied'));
  t.is((await directory.api('GET', '/apis/example.com/v1/toys/ball')).status, 200);
});

test.serial('the error of a rejected Secret does not contain its data', async (t) => {
  const directory = await directoryFor(t, 'secrets');
  for (const field of ['data: {a: "hunter2!"}', 'stringData: {a: 20240229}', 'stringData: {a: [hunter2]}']) {
    await directory.save({ 'secret.yaml': `apiVersion: v1\nkind: Secret\nmetadata: {name: a}\n${field}\n` });
    t.regex(await directory.condition('secret.yaml'), /^Failed: secret\.yaml:\d: Secret a: /);
  }
  t.notRegex(directory.lines.join('\n'), /hunter2|20240229/);
});

test.serial("a node's differing copy is reported instead of applied, even after the owner has left", async (t) => {
  const first = await directoryFor(t, 'copies');
  const members = new Set(['copies', 'second']);
  const second = new ManifestsDirectory(t, troupe.kubeconfig, 'second', (node) => members.has(node));
  await first.save({ 'copies.yaml': configMaps('copies', 'one') });
  await second.save({ 'copies.yaml': configMaps('copies', 'old') });
  t.regex(await first.condition('copies.yaml', 'Consistent'), /^CopyDiffers: the copy on second differs/);
  members.delete('copies');
  second.restart();
  await second.save();
  t.is(await namesIn('copies'), 'one');
  await second.save({ 'copies.yaml': configMaps('copies', 'new') });
  t.is(await namesIn('copies'), 'new');
});

test.serial("the API accepts the translation of k3s' HelmChart, whose values survive a deleted config", async (t) => {
  const directory = await directoryFor(t, 'k3s');
  const head = (kind: string) =>
    `apiVersion: helm.cattle.io/v1\nkind: ${kind}\nmetadata: {name: web, namespace: k3s}\n`;
  await directory.save({
    'chart.yaml': `${head('HelmChart')}spec: {chart: web, repo: "http://127.0.0.1:9", set: {image.tag: "2"}}`,
    'config.yaml': `${head('HelmChartConfig')}spec: {valuesContent: "replicas: 3"}`,
  });
  t.regex(await directory.condition('chart.yaml'), /^Applied: applied 3 objects/);
  await directory.save({ 'config.yaml': null });
  t.regex(await directory.condition('chart.yaml'), /^Failed: .*its HelmChartConfig was in config\.yaml/);
  const { spec } = (await directory.api('GET', '/apis/helm.troupe.dev/v1/namespaces/k3s/helmcharts/web')).body;
  t.is(spec.serviceAccountName, 'helm-web');
  t.deepEqual(JSON.parse(spec.valuesContent), { replicas: 3, image: { tag: '2' } });
});

test.serial('an object that existed before its file, or that owns a claim, is not pruned', async (t) => {
  const directory = await directoryFor(t, 'spared');
  const base = '/api/v1/namespaces/spared';
  const create = (resource: string, object: object) =>
    directory.api('POST', `${base}/${resource}`, JSON.stringify(object));
  const ownedBy = async (name: string) => {
    const { uid } = (await directory.api('GET', `${base}/configmaps/${name}`)).body.metadata;
    return [{ apiVersion: 'v1', kind: 'ConfigMap', name, uid }];
  };
  await create('configmaps', { metadata: { name: 'earlier' } });
  await directory.save({ 'spared.yaml': configMaps('spared', 'earlier', 'owner', 'plain') });
  await create('configmaps', { metadata: { name: 'child', ownerReferences: await ownedBy('owner') } });
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await create('persistentvolumeclaims', { metadata: { name: 'db', ownerReferences: await ownedBy('child') }, spec });
  directory.restart();
  await directory.save();
  await directory.save({ 'spared.yaml': '# nothing\n' });
  t.is(await namesIn('spared'), 'child earlier owner');
  t.is(await namesIn('spared', 'persistentvolumeclaims'), 'db');
});
