/** Obstacles at startup: a port in use, a corrupt or unrelated data directory, a cluster that is already running. */
import { createHash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { deletionOrder } from '../../../server/node/data-directory.js';
import { aConfigMap, aDeployment } from '../../harness/fixtures/a-workload.js';
import { RoleProcess } from '../../harness/cluster/cluster-processes.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import {
  newDataDirectory,
  removeTroupe,
  runTroupe,
  startTroupe,
  TroupeProcess,
} from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({});
const check: typeof test.serial = why ? (test.skip as never) : test.serial;

function aFolder(t: ExecutionContext): string {
  const folder = newDataDirectory();
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The hash of every file, except for the lock and the log, which any start attempt writes. */
function contentOf(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => path.join(parentPath, name));
  const theirs = paths.filter((file) => !/\/(lock|lock\.pid|troupe\.log)$/.test(file)).sort();
  const hash = (file: string) => createHash('sha256').update(readFileSync(file)).digest('hex');
  return Object.fromEntries(theirs.map((file) => [path.relative(folder, file), hash(file)]));
}

/** Runs a start that must exit with code 1, and returns its output. */
async function refusal(data: string, api = '127.0.0.1:0'): Promise<string> {
  const { code, output } = await new TroupeProcess({ data, api }).ended();
  if (code !== 1) throw new Error(`exit code ${code}: ${output}`);
  return output;
}

check('acknowledged writes and the CA certificate survive a restart', async (t) => {
  const data = aFolder(t);
  const first = await startTroupe(t, { data });
  await first.kubectl.apply(aConfigMap('one', { a: '1' }), aDeployment('web', { replicas: 2 }));
  await first.kubectl.ok('rollout status deploy/web --timeout=30s');
  const kept = await first.kubectl.get('cm one');
  const pods = await first.kubectl.ok('get pods -o name');
  const authority = () => /certificate-authority-data: (\S+)/.exec(readFileSync(first.kubeconfig, 'utf8'))![1];
  const ca = authority();
  const stopped = await first.stop('SIGINT');
  t.is(stopped.code, 0);
  t.regex(stopped.output, /SIGINT: stopping; the data is kept in .*\n$/);
  const second = await startTroupe(t, { data });
  t.deepEqual(await second.kubectl.get('cm one'), kept);
  t.is(authority(), ca);
  await second.kubectl.ok('rollout status deploy/web --timeout=30s');
  t.is(await second.kubectl.ok('get pods -o name'), pods);
});

check(
  'a start without a port reuses the last one, so that copied kubeconfigs keep working, and keeps the chosen namespace',
  async (t) => {
    const data = aFolder(t);
    const first = await startTroupe(t, { data });
    await first.kubectl.ok('config set-context --current --namespace=shop');
    await first.stop('SIGINT');
    const second = await startTroupe(t, { data, api: '' });
    t.is(second.url, first.url);
    t.notRegex(second.output, /in use/);
    t.is(await second.kubectl.ok('config view --minify -o jsonpath={..namespace}'), 'shop');
    await second.stop();
    const elsewhere = await startTroupe(t, { data });
    t.not(elsewhere.url, first.url);
    t.is(await elsewhere.kubectl.ok('get --raw /readyz'), 'ok', 'a kubeconfig with a stale address is rewritten');
  },
);

check('status --data reports only the cluster of that directory', async (t) => {
  const [one, other] = [await startTroupe(t, { data: aFolder(t) }), await startTroupe(t, { data: aFolder(t) })];
  const status = async (data: string) => (await runTroupe(['status', '--data', data])).stdout;
  const said = await status(one.dataDirectory);
  t.true(said.includes(one.url));
  t.false(said.includes(other.url));
  await one.stop('SIGINT');
  t.regex(
    await status(one.dataDirectory),
    /^No cluster is running in \S+\. The cluster in \S+ is stopped; start it with: .*--data \S+\n$/,
  );
});

check('a corrupt data file is reported by name in one line and left unchanged', async (t) => {
  const data = aFolder(t);
  const troupe = await startTroupe(undefined, { data });
  await troupe.kubectl.apply(aConfigMap('one'));
  await troupe.stop();
  await runTroupe(['backup', 'snapshot', '--data', data]);
  const file = path.join(data, 'store', 'data.mdb');
  const sound = readFileSync(file);
  const damages: [string, Buffer][] = [
    ['cut short', sound.subarray(0, 10_000)],
    ['zeroed', Buffer.alloc(sound.length)],
    ['scrambled', Buffer.from(sound).fill('scrambled', 0, 8_192)],
    ['empty', Buffer.alloc(0)],
  ];
  for (const [how, bytes] of damages) {
    writeFileSync(file, bytes);
    const before = contentOf(data);
    const said = await refusal(data);
    t.true(said.includes(file) || said.includes(path.relative(process.cwd(), file)), `${how}: ${said}`);
    t.regex(said, /^troupe: [^\n]+\n$/, how);
    t.regex(said, /restore the newest snapshot with .*store-snapshots/, how);
    t.deepEqual(contentOf(data), before, `${how}: the directory is unchanged`);
  }
  writeFileSync(file, sound);
  const mended = await startTroupe(t, { data });
  t.deepEqual((await mended.kubectl.get('cm one')).data, { color: 'red' });
});

check('a damaged record of settings is refused, so that no setting is reset', async (t) => {
  const data = aFolder(t);
  await (await startTroupe(undefined, { data })).stop();
  writeFileSync(path.join(data, 'machine.json'), '');
  t.regex(await refusal(data), /^troupe: [^\n]*machine\.json, which has the cluster's settings, is damaged[^\n]*\n$/);
});

check('an unrelated directory is rejected and left unchanged by up and down', async (t) => {
  const data = aFolder(t);
  mkdirSync(path.join(data, 'store'));
  writeFileSync(path.join(data, 'store', 'data.mdb'), 'my own diary\n'.repeat(1_000));
  const before = contentOf(data);
  t.regex(await refusal(data), /^troupe: [^\n]*data\.mdb[^\n]*\n$/);
  t.deepEqual(contentOf(data), before);
  const refused = await t.throwsAsync(runTroupe(['down', '--purge', '--data', data]));
  t.regex(refused!.message, /is not a Troupe data directory; nothing was changed/);
  t.deepEqual(contentOf(data), before);
});

check('a copied data directory runs as a cluster of its own', async (t) => {
  const data = aFolder(t);
  const troupe = await startTroupe(undefined, { data });
  await troupe.kubectl.apply(aConfigMap('one'));
  await troupe.stop();
  const copy = aFolder(t);
  cpSync(data, copy, { recursive: true });
  const [first, second] = await Promise.all([startTroupe(t, { data }), startTroupe(t, { data: copy })]);
  await first.kubectl.ok('delete cm one');
  t.deepEqual((await second.kubectl.get('cm one')).data, { color: 'red' });
});

check('a port in use is reported in one line, and the failed start leaves no directory behind', async (t) => {
  const server = createServer();
  const port = await new Promise<number>((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve((server.address() as { port: number }).port)),
  );
  t.teardown(() => void server.close());
  const [folder, api] = [aFolder(t), `127.0.0.1:${port}`];
  const line = new RegExp(`^troupe: [^\\n]*127\\.0\\.0\\.1:${port}[^\\n]*in use[^\\n]*\\n$`);
  t.regex(await refusal(path.join(folder, 'new'), api), line);
  const flags = ['--runtime', 'simulated', '--api', api, '--data', path.join(folder, 'detached')];
  const refused = await t.throwsAsync<Error & { stderr: string }>(runTroupe(['up', '--detach', ...flags]));
  t.regex(refused!.stderr, line);
  t.deepEqual(readdirSync(folder), []);
});

check('a file at the path of the data directory is reported in one line and left unchanged', async (t) => {
  const file = path.join(aFolder(t), 'web.yaml');
  writeFileSync(file, 'kind: Pod\n');
  for (const data of [file, path.join(file, 'data')])
    t.is(
      await refusal(data),
      `troupe: failed to create data directory ${data}: the path, or one of its parents, is a file\n`,
    );
  t.is(readFileSync(file, 'utf8'), 'kind: Pod\n');
});

check(
  'a data directory that cannot be created is reported in one line by every command that creates one',
  async (t) => {
    const line =
      'troupe: failed to create data directory /proc/x: cannot create directories in /proc. Choose another directory with --data\n';
    t.is(await refusal('/proc/x'), line);
    const host = ['host', '--bus', 'nats://127.0.0.1:1', '--store', 'redis://127.0.0.1:1', '--data', '/proc/x'];
    for (const command of [['up', '--detach', '--data', '/proc/x'], host])
      t.is((await t.throwsAsync<Error & { stderr: string }>(runTroupe(command)))!.stderr, line);
  },
);

check('up and down report an unwritable data directory with the fix', async (t) => {
  const data = aFolder(t);
  chmodSync(data, 0o500);
  const nobody = process.getuid!() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
  const line = `troupe: no write permission for data directory ${data}: run as its owner, or choose another directory with --data\n`;
  for (const command of [['up'], ['up', '--detach'], ['down'], ['down', '--purge', '--yes']]) {
    const refused = await t.throwsAsync<Error & { stderr: string }>(runTroupe([...command, '--data', data], nobody));
    t.is(refused!.stderr, line, command.join(' '));
  }
});

check('a second start attaches to the running cluster, and its exit does not stop the first', async (t) => {
  const troupe = await startTroupe(t, { data: aFolder(t) });
  const second = new TroupeProcess({ data: troupe.dataDirectory });
  await second.ready();
  t.regex(second.output, new RegExp(`^Troupe is already running \\(process ${troupe.pid}, simulated runtime\\)`));
  t.true(second.output.includes(troupe.url));
  t.notRegex(second.output, /different version/);
  await second.stop('SIGINT');
  t.is(await troupe.kubectl.ok('get --raw /readyz'), 'ok');
});

check('after an upgrade, a second start reports that the running process has a different version', async (t) => {
  const troupe = await startTroupe(t, { data: aFolder(t) });
  const file = path.join(troupe.dataDirectory, 'run.json');
  const run = JSON.parse(readFileSync(file, 'utf8')) as object;
  writeFileSync(file, JSON.stringify({ ...run, build: 'of an earlier version' }));
  const second = await new TroupeProcess({ data: troupe.dataDirectory }).ready();
  t.regex(
    second.output,
    new RegExp(`^That process runs a different version [^\\n]*kill ${troupe.pid}, then npm start`, 'm'),
  );
  await second.stop('SIGINT');
});

check('a data directory that another process has locked is rejected, even without run.json', async (t) => {
  const troupe = await startTroupe(undefined, { data: aFolder(t) });
  rmSync(path.join(troupe.dataDirectory, 'run.json'));
  t.regex(await refusal(troupe.dataDirectory), /^troupe: [^\n]*(in use|is used|holds|another process)[^\n]*\n$/);
  t.is(await troupe.kubectl.ok('get --raw /readyz'), 'ok');
  await removeTroupe(troupe);
});

check('down --purge stops a running cluster and deletes its data directory', async (t) => {
  const troupe = await startTroupe(undefined, { data: aFolder(t) });
  const { stderr } = await runTroupe(['down', '--purge', '--yes', '--data', troupe.dataDirectory]);
  t.regex(stderr, /Stopping Troupe \(process \d+\)/);
  t.is((await troupe.ended()).code, 0);
  t.throws(() => readdirSync(troupe.dataDirectory), { code: 'ENOENT' });
});

check(
  'with two clusters, the command that down suggests deletes the stopped one; a running one requires --yes',
  async (t) => {
    const [first, second] = [await startTroupe(t, { data: aFolder(t) }), await startTroupe(t, { data: aFolder(t) })];
    const { stderr } = await runTroupe(['down', '--data', second.dataDirectory]);
    const advice = /`npm run down -- (--data [^`]*--purge)`/.exec(stderr)?.[1]?.split(' ') ?? [];
    t.deepEqual(advice, ['--data', second.dataDirectory, '--purge']);
    await runTroupe(['down', ...advice]);
    t.false(existsSync(second.dataDirectory));
    // A running cluster changes the bytes of its store by itself, so compare the files' identities and an object.
    const store = path.join(first.dataDirectory, 'store');
    const files = () => readdirSync(store).map((name) => [name, statSync(path.join(store, name)).ino]);
    const before = [files(), await first.kubectl.ok('create configmap kept -o jsonpath={.metadata.uid}')];
    const refused = await t.throwsAsync(runTroupe(['down', '--purge', '--data', first.dataDirectory]));
    t.regex(
      refused!.message,
      /the cluster in \S+ is running \(process \d+, https:\S+\): .*--yes; nothing was changed$/m,
    );
    t.deepEqual([files(), await first.kubectl.ok('get configmap kept -o jsonpath={.metadata.uid}')], before);
    t.is(await first.kubectl.ok('get --raw /readyz'), 'ok');
  },
);

check('a purge that stopped halfway can be repeated: the id of the cluster is deleted last', async (t) => {
  const troupe = await startTroupe(undefined, { data: aFolder(t) });
  await troupe.stop();
  const names = readdirSync(troupe.dataDirectory);
  t.true(names.includes('.gitignore'));
  t.is(deletionOrder(names).at(-1), 'cluster-id');
  for (const name of names.filter((name) => name !== 'cluster-id'))
    rmSync(path.join(troupe.dataDirectory, name), { recursive: true });
  await runTroupe(['down', '--purge', '--data', troupe.dataDirectory]);
  t.false(existsSync(troupe.dataDirectory));
});

check('a start without flags keeps the nodes that the cluster had', async (t) => {
  const data = aFolder(t);
  const shapes = path.join(data, 'shapes.yaml');
  writeFileSync(shapes, 'shapes: [{ name: big, count: 2, cpu: 64 }, { name: small, count: 1, cpu: 2 }]\n');
  const nodes = async (troupe: TroupeProcess) =>
    (await troupe.kubectl.ok('get nodes -o custom-columns=:.status.capacity.cpu --no-headers')).trim().split(/\s+/);
  const first = await startTroupe(undefined, { data, asBefore: true, flags: ['--node-shapes', shapes] });
  const before = await nodes(first);
  await first.stop();
  rmSync(shapes);
  t.deepEqual(before.toSorted(), ['2', '64', '64']);
  const second = await startTroupe(undefined, { data, asBefore: true });
  t.deepEqual(await nodes(second), before);
  await second.stop();
  const third = await startTroupe(t, { data, asBefore: true, flags: ['--nodes', '2'] });
  t.is((await nodes(third)).length, 2);
  t.regex(third.output, /^--nodes 2 creates simulated nodes, which run no real containers\.$/m);
});

check("a start without flags keeps the API's address and RBAC, until the address is unset", async (t) => {
  const data = aFolder(t);
  const flags = ['--runtime', 'simulated'];
  const first = await startTroupe(undefined, {
    data,
    asBefore: true,
    api: '127.0.0.2:0',
    flags: [...flags, '--authorization-mode', 'RBAC'],
  });
  const { port } = new URL(first.url);
  await first.stop();
  const second = await startTroupe(t, { data, asBefore: true, api: '', flags });
  t.is(second.url, `https://127.0.0.2:${port}`);
  t.regex(second.output, new RegExp(`^Kept settings: --api 127.0.0.2:${port} --authorization-mode RBAC`, 'm'));
  t.is((await second.kubectl.run('auth can-i get secrets --as jane')).stdout, 'no\n');
  await second.stop();
  await runTroupe(['settings', 'unset', 'api', '--data', data]);
  t.is(new URL((await startTroupe(t, { data, asBefore: true, api: '' })).url).hostname, '127.0.0.1');
});

check('a second start reports which of its flags do not apply to the running cluster', async (t) => {
  const troupe = await startTroupe(t, { data: aFolder(t), nodes: 2 });
  const second = await new TroupeProcess({ data: troupe.dataDirectory, nodes: 5, flags: ['--rebalance'] }).ready();
  t.regex(second.output, /^The running cluster ignores --nodes 5, --rebalance\. .*npm run down -- --data/m);
  await second.stop('SIGINT');
  const third = await new TroupeProcess({ data: troupe.dataDirectory, nodes: 2 }).ready();
  t.notRegex(third.output, /running cluster ignores/);
  await third.stop('SIGINT');
  const detached = ['up', '--detach', '--data', troupe.dataDirectory];
  await t.throwsAsync(runTroupe([...detached, '--rebalance']), { message: /running cluster ignores --rebalance/ });
  await t.notThrowsAsync(runTroupe(detached));
});

check(
  '--purge keeps the data of other processes: the directory of a running node and the files of a Redis',
  async (t) => {
    const data = aFolder(t);
    writeFileSync(path.join(data, 'cluster-id'), 'one\n');
    const own = path.join(data, 'node');
    const node = new RoleProcess('node', own, ['--bus', 'nats://127.0.0.1:1', '--runtime', 'simulated']);
    t.teardown(() => node.stop('SIGKILL'));
    await node.prints(/^Waiting: failed to connect to NATS/m);
    mkdirSync(path.join(own, 'pods'));
    writeFileSync(path.join(own, 'pods', 'volume'), 'precious');
    mkdirSync(path.join(data, 'redis'));
    const { stderr } = await runTroupe(['down', '--purge', '--data', data]);
    t.regex(stderr, /Kept unrelated files in \S+: node, redis\.$/m);
    t.deepEqual(readdirSync(data).sort(), ['node', 'redis']);
    t.regex((await runTroupe(['down', '--purge', '--data', data])).stderr, /^No cluster found/m);
    t.is(readFileSync(path.join(own, 'pods', 'volume'), 'utf8'), 'precious');
    await runTroupe(['down', '--purge', '--yes', '--data', own]);
    t.is(await node.ended(), 0, 'the node was stopped before its directory was deleted');
    t.false(existsSync(own));
  },
);

check("a start without the log archive's flags keeps the limits of the last start", async (t) => {
  const first = await startTroupe(t, { flags: ['--log-retention', '90d', '--log-archive-size', '2Gi'] });
  await first.stop();
  const { dataDirectory } = await startTroupe(t, { data: first.dataDirectory, flags: ['--log-archive-size', '3Gi'] });
  const { flags } = JSON.parse(readFileSync(path.join(dataDirectory, 'run.json'), 'utf8'));
  t.like(flags, { '--log-retention': '90d', '--log-archive-size': '3Gi' });
});
