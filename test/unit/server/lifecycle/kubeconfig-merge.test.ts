import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parse } from 'yaml';
import { mergeKubeconfig, userFile } from '../../../../server/lifecycle/kubeconfig-merge.js';
import { removeFromKubeconfig } from '../../../../server/lifecycle/kubeconfig-removal.js';
import { clusterNameOf } from '../../../../server/auth/kubeconfig-file.js';
import { kubeconfig } from '../../../../gateway/access/kubeconfig.js';

interface Config {
  readonly 'current-context': string;
  readonly clusters: { readonly name: string; readonly cluster: Record<string, string> }[];
  readonly contexts: { readonly name: string; readonly context: Record<string, string> }[];
  readonly users: { readonly name: string }[];
}

function aHome(t: ExecutionContext) {
  const HOME = mkdtempSync(path.join(tmpdir(), 'troupe-home-'));
  t.teardown(() => rmSync(HOME, { recursive: true }));
  const file = path.join(HOME, '.kube', 'config');
  const read = () => parse(readFileSync(file, 'utf8')) as Config;
  /** Writes a cluster's own kubeconfig. `ca` identifies the cluster. */
  const aCluster = (name: string, ca: string, server = 'https://127.0.0.1:6443') => {
    const own = path.join(HOME, `${name}-${ca}`);
    writeFileSync(own, kubeconfig({ name, caPem: ca, server, user: { certificatePem: 'c', keyPem: 'k' } }));
    return own;
  };
  return { HOME, file, read, aCluster };
}

const theirs = `# Mine, by hand.
apiVersion: v1
kind: Config
preferences: {colors: true}
clusters:
- name: prod     # careful
  cluster: {server: "https://prod:6443", x-note: 007}
contexts:
- context:
    cluster: prod
    user: me
  name: prod
current-context: prod
users:
- name: me
  user:
    exec:
      apiVersion: client.authentication.k8s.io/v1
      command: login
      args: [yes, 1e3, 2024-01-02]
x-mine: &anchor [a, b]
x-also: *anchor
`;

test('a user without a kubeconfig gets one that only they can read, with the cluster as the current context', async (t) => {
  const { HOME, file, read, aCluster } = aHome(t);
  t.deepEqual(await mergeKubeconfig(aCluster('troupe', 'a'), { HOME }), { file, context: 'troupe' });
  t.is(read()['current-context'], 'troupe');
  t.is(statSync(file).mode & 0o777, 0o600);
  t.deepEqual(readdirSync(path.dirname(file)), ['config'], 'no lock file or temporary file is left');
});

test('a merge preserves every line of an existing kubeconfig and its current context', async (t) => {
  const { HOME, file, read, aCluster } = aHome(t);
  mkdirSync(path.dirname(file));
  writeFileSync(file, theirs, { mode: 0o640 });
  await mergeKubeconfig(aCluster('hundred', 'a'), { HOME });
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => line.trim());
  const loose = (line: string) => line.replaceAll(/\s+/g, '');
  for (const line of theirs.split('\n')) t.true(lines.map(loose).includes(loose(line)), line);
  t.is(read()['current-context'], 'prod');
  t.deepEqual(
    read().contexts.map(({ name }) => name),
    ['prod', 'hundred'],
  );
  t.is(statSync(file).mode & 0o777, 0o640);
});

test('a cluster can be added to and removed from a UTF-16 kubeconfig written by PowerShell', async (t) => {
  const { HOME, file, read, aCluster } = aHome(t);
  mkdirSync(path.dirname(file));
  const one = aCluster('one', 'a');
  const asWindows = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
  writeFileSync(file, asWindows(theirs));
  await mergeKubeconfig(one, { HOME });
  const contexts = () => read().contexts.map(({ name }) => name);
  t.deepEqual(contexts(), ['prod', 'one']);
  writeFileSync(file, asWindows(readFileSync(file, 'utf8')));
  t.deepEqual(await removeFromKubeconfig(one, { HOME }), ['one']);
  t.deepEqual(contexts(), ['prod']);
  writeFileSync(file, Buffer.from('# Größe\n', 'latin1'));
  await t.throwsAsync(mergeKubeconfig(one, { HOME }), { message: /^failed to read [^\n]*config: [^\n]*UTF-8[^\n]*$/ });
});

test('merging the same cluster again updates it and keeps the namespace that the user chose', async (t) => {
  const { HOME, file, read, aCluster } = aHome(t);
  await mergeKubeconfig(aCluster('troupe', 'a'), { HOME });
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^( +)user: .*$/m, '$&\n$1namespace: shop'));
  await mergeKubeconfig(aCluster('troupe', 'a', 'https://127.0.0.1:7000'), { HOME });
  const { clusters, contexts, users } = read();
  t.deepEqual([clusters.length, contexts.length, users.length], [1, 1, 1]);
  t.is(clusters[0]!.cluster['server'], 'https://127.0.0.1:7000');
  t.deepEqual(contexts[0]!.context, { cluster: 'troupe', user: 'troupe-admin', namespace: 'shop' });
});

test('a different cluster with the same name gets a suffixed context', async (t) => {
  const { HOME, read, aCluster } = aHome(t);
  await mergeKubeconfig(aCluster('troupe', 'a'), { HOME });
  t.is((await mergeKubeconfig(aCluster('troupe', 'b'), { HOME })).context, 'troupe-2');
  t.is((await mergeKubeconfig(aCluster('troupe', 'b'), { HOME })).context, 'troupe-2');
  t.deepEqual(
    read().contexts.map(({ context }) => context),
    [
      { cluster: 'troupe', user: 'troupe-admin' },
      { cluster: 'troupe-2', user: 'troupe-2-admin' },
    ],
  );
});

test('a symlink is preserved, and an invalid kubeconfig is left unchanged', async (t) => {
  const { HOME, file, aCluster } = aHome(t);
  mkdirSync(path.dirname(file));
  const real = path.join(HOME, 'dotfiles');
  writeFileSync(real, 'clusters: null\n');
  symlinkSync(real, file);
  await mergeKubeconfig(aCluster('troupe', 'a'), { HOME });
  t.true(lstatSync(file).isSymbolicLink());
  t.regex(readFileSync(real, 'utf8'), /name: troupe/);
  for (const text of ['a: [', '- one\n', 'just text', 'a: 1\n---\nb: 2\n']) {
    writeFileSync(real, text);
    await t.throwsAsync(
      mergeKubeconfig(aCluster('troupe', 'a'), { HOME }),
      { message: /^(failed to parse \S+config: [^\n]*|\S+config is not a valid kubeconfig)$/ },
      text,
    );
    t.is(readFileSync(real, 'utf8'), text);
  }
  t.false(existsSync(`${file}.lock`));
});

test('the first file in KUBECONFIG is used, unless it is the admin kubeconfig of a cluster', (t) => {
  const HOME = '/home/one';
  t.is(userFile({ HOME }), '/home/one/.kube/config');
  t.is(userFile({ HOME, KUBECONFIG: '/nowhere/a:/nowhere/b' }), '/nowhere/a');
  t.is(userFile({ HOME, KUBECONFIG: '.troupe/admin.kubeconfig' }), '/home/one/.kube/config');
});

test('a context is named after its data directory, so ./.troupe becomes troupe', (t) => {
  const names = ['/home/one/.troupe', '/tmp/hundred', '/srv/my cluster #2', '/srv/2026', '/', '/srv/...'];
  t.deepEqual(names.map(clusterNameOf), ['troupe', 'hundred', 'my-cluster-2', '2026', 'troupe', 'troupe']);
  for (const name of ['2026', 'no', '1e3', 'a.b', 'über']) {
    const user = { certificatePem: 'c', keyPem: 'k' };
    const config = parse(kubeconfig({ name, caPem: 'a', server: 's', user }), { version: '1.1' }) as Config;
    t.is(config['current-context'], name);
    t.is(config.users[0]!.name, `${name}-admin`);
  }
});

test('removing a cluster restores the previous kubeconfig, even if its entry was renamed', async (t) => {
  const { HOME, file, aCluster } = aHome(t);
  mkdirSync(path.dirname(file));
  writeFileSync(file, theirs);
  const [one, two] = [aCluster('one', 'a'), aCluster('two', 'b')];
  await mergeKubeconfig(two, { HOME });
  const before = readFileSync(file, 'utf8');
  await mergeKubeconfig(one, { HOME });
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace('name: one\n', 'name: mine\n').replace('cluster: one\n', 'cluster: mine\n'),
  );
  t.deepEqual(await removeFromKubeconfig(one, { HOME }), ['one']);
  t.is(readFileSync(file, 'utf8'), before);
  t.deepEqual(await removeFromKubeconfig(one, { HOME }), []);
  t.is(readFileSync(file, 'utf8'), before);
});

test('removing the current cluster unsets current-context, and the next merged cluster becomes current', async (t) => {
  const { HOME, read, aCluster } = aHome(t);
  await mergeKubeconfig(aCluster('one', 'a'), { HOME });
  await removeFromKubeconfig(aCluster('one', 'a'), { HOME });
  t.deepEqual(read(), { apiVersion: 'v1', kind: 'Config', clusters: [], contexts: [], users: [] } as never);
  await mergeKubeconfig(aCluster('two', 'b'), { HOME });
  t.is(read()['current-context'], 'two');
});
