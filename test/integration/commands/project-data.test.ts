/** The default data directory is outside the project, which has only a link to it. */
import { execFile, execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  globSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { findHostPathHold } from '../../../server/node/host-path-holds.js';
import { identityOf, writeProjectData } from '../../../client/project-data.js';
import { ensureInstallation } from '../../../features/backups/cluster/local-cluster.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { troupeEntryPoint } from '../../harness/cluster/troupe-process.js';
import { asRoot, skipIf } from '../../harness/skip-if.js';

const UP = 'up --detach --runtime simulated --api 127.0.0.1:0';

/** `parents` are those of the project and of the state directory. */
function aMachine(t: ExecutionContext, parents = [tmpdir(), tmpdir()]) {
  const [root, state] = parents.map((parent) => realpathSync(mkdtempSync(path.join(parent, 'troupe-test-')))) as [
    string,
    string,
  ];
  const project = path.join(root, 'shop');
  mkdirSync(project);
  const homes = () => globSync(path.join(state, 'troupe', '*')).map((home) => path.join(home, '.troupe'));
  const env = { ...process.env, XDG_STATE_HOME: state, npm_lifecycle_event: undefined, INIT_CWD: undefined };
  const troupe = async (line: string, cwd = project, variables: NodeJS.ProcessEnv = {}) => {
    const args = [troupeEntryPoint, ...line.split(' ')];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, args, {
      cwd,
      env: { ...env, ...variables },
    });
    return stdout + stderr;
  };
  t.teardown(async () => {
    for (const data of [...homes(), path.join(project, '.troupe')])
      if (runningCluster(data)) await troupe(`down --data ${data}`, root);
    for (const directory of [root, state]) rmSync(directory, { recursive: true, force: true });
  });
  return { root, state, project, link: path.join(project, '.troupe'), homes, troupe };
}

test.serial('a cluster survives the deletion of its link, and a purge removes link and home', async (t) => {
  const { project, link, homes, troupe } = aMachine(t);
  mkdirSync(path.join(project, 'src'));
  await troupe(UP);
  t.deepEqual(homes(), [realpathSync(link)]);
  await troupe('k create job orders --image=app:1');
  rmSync(link);
  t.regex(await troupe('k get jobs', path.join(project, 'src')), /orders/);
  t.true(existsSync(path.join(link, 'admin.kubeconfig')));
  rmSync(link);
  t.regex(await troupe('status'), /^\.troupe +https/m);
  t.regex(await troupe('down --purge --yes'), /Deleted \.troupe/);
  t.deepEqual([readdirSync(project), homes()], [['src'], []]);
});

test.serial('a start that fails leaves neither a link nor a home', async (t) => {
  const { project, homes, troupe } = aMachine(t);
  await t.throwsAsync(troupe(`${UP} --audit-policy missing.yaml`));
  t.deepEqual([readdirSync(project), homes()], [[], []]);
});

test.serial('a moved project keeps its cluster, and neither a copy nor a successor gets it', async (t) => {
  const { root, project, homes, troupe } = aMachine(t);
  const [moved, copy] = [path.join(root, 'moved'), path.join(root, 'copy')];
  await troupe(UP);
  await troupe('k create job orders --image=app:1');
  await troupe('down');
  cpSync(project, copy, { recursive: true, verbatimSymlinks: true });
  await t.throwsAsync(troupe('down --purge --yes', copy), { message: /is a copied link to the cluster of/ });
  rmSync(path.join(project, '.troupe'));
  mkdirSync(path.join(copy, 'src'));
  for (const cwd of [copy, path.join(copy, 'src')])
    await t.throwsAsync(troupe('down --purge --yes', cwd), { message: /is a copied link to the cluster of/ });
  await troupe('status');

  renameSync(project, moved);
  mkdirSync(project);
  await t.throwsAsync(troupe('k get jobs'), { message: /no cluster found/ });
  await troupe('up --detach', moved);
  t.regex(await troupe('k get jobs', moved), /orders/);
  t.notRegex(await troupe('status', root), /are gone/);

  await troupe('down', moved);
  rmSync(moved, { recursive: true });
  const [, purge] = /moved: `.*down.* (--purge --data \S+)` deletes/.exec(await troupe('status', root))!;
  await troupe(`down ${purge}`, root);
  t.deepEqual(homes(), []);
});

test.serial('kept files follow a moved project, and any command there records its new place', async (t) => {
  const { root, project, homes, troupe } = aMachine(t);
  const moved = path.join(root, 'moved');
  writeFileSync(path.join(project, 'troupe.yaml'), 'enable-admission-plugins: AlwaysPullImages\n');
  writeFileSync(
    path.join(project, 'audit.yaml'),
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n',
  );
  await troupe(`${UP} --config troupe.yaml --audit-policy ${project}/audit.yaml`);
  await troupe('down');
  renameSync(project, moved);
  t.notRegex(await troupe('status', moved), /are gone/);
  t.notRegex(await troupe('status', root), /are gone/);
  const started = await troupe('up --detach', moved);
  for (const file of ['troupe.yaml', 'audit.yaml']) t.true(started.includes(path.join(moved, file)), started);
  const holdOf = (hostPath: string) => findHostPathHold(homes()[0]!, ['shop', hostPath]);
  t.regex(holdOf(path.join(project, 'state'))!, /state has moved with its project to .*moved: /);
  t.is(holdOf(path.join(moved, 'state')), null);
});

test.serial(
  'a new clone gets a new cluster, and the output names the data directory of the deleted project',
  async (t) => {
    const { project, homes, troupe } = aMachine(t);
    await troupe(UP);
    await troupe('down');
    const [earlier] = homes();
    rmSync(project, { recursive: true });
    mkdirSync(project);
    t.true((await troupe(UP)).includes(`has its cluster in ${earlier}. To use that one`));
  },
);

test.serial('a link whose home is missing does not become a new cluster', async (t) => {
  const { homes, troupe } = aMachine(t);
  await troupe(UP);
  await troupe('down');
  rmSync(path.dirname(homes()[0]!), { recursive: true });
  await t.throwsAsync(troupe(UP), { message: /which is missing.*delete the link to create a new cluster/ });
  await t.throwsAsync(troupe('k get pods'), { message: /which is missing/ });
});

test.serial('a project finds its cluster in a state directory that has moved', async (t) => {
  const { root, project, link, homes, state, troupe } = aMachine(t);
  const former = { XDG_STATE_HOME: path.join(root, 'former') };
  await troupe(UP, project, former);
  await troupe('k create job orders --image=app:1', project, former);
  await troupe('down', project, former);
  renameSync(path.join(root, 'former', 'troupe'), path.join(state, 'troupe'));
  await t.throwsAsync(troupe(UP, project, former), { message: /set XDG_STATE_HOME if you have moved it/ });
  t.notRegex(await troupe('status', root), /are gone/);
  await troupe('up --detach');
  t.deepEqual(homes(), [realpathSync(link)]);
  t.regex(await troupe('k get jobs'), /orders/);
});

async function assertMovesOut(t: ExecutionContext, parents?: string[]): Promise<void> {
  const { project, link, homes, troupe } = aMachine(t, parents);
  await troupe(`${UP} --data .troupe`);
  t.true(lstatSync(link).isDirectory(), '--data is literal');
  await troupe('k create job orders --image=app:1');
  const installation = ensureInstallation({ data: link }, new SystemRandom());
  await troupe('down');
  t.regex(await troupe('up --detach'), /Moved the cluster's keys and volumes out of the project/);
  t.deepEqual([readdirSync(project), homes()], [['.troupe'], [realpathSync(link)]]);
  t.regex(await troupe('k get jobs'), /orders/);
  t.is(ensureInstallation({ data: link }, new SystemRandom()), installation, 'backups continue');
}

test.serial('of two starts at once, one moves the directory', async (t) => {
  const { link, homes, troupe } = aMachine(t);
  await troupe(`${UP} --data .troupe`);
  await troupe('down');
  await Promise.allSettled([troupe('up --detach'), troupe('up --detach')]);
  t.deepEqual(homes(), [realpathSync(link)]);
});

test.serial('a directory in the project is moved out at the next start', (t) => assertMovesOut(t));

const MEMORY = '/dev/shm';
const isOtherFileSystem = existsSync(MEMORY) && statSync(MEMORY).dev !== statSync(tmpdir()).dev;
const withMemory = skipIf(isOtherFileSystem ? undefined : `${MEMORY} is no other file system`, test.serial);

withMemory('also from another file system', (t) => assertMovesOut(t, [MEMORY, tmpdir()]));

const isLasting = !/tmpfs|overlay/.test(execFileSync('df', ['-P', tmpdir()], { encoding: 'utf8' }));
skipIf(isOtherFileSystem && isLasting ? undefined : 'needs a lasting and a temporary file system', test.serial)(
  'a state directory that would lose the cluster is not used',
  async (t) => {
    const { link, homes, troupe } = aMachine(t, [tmpdir(), MEMORY]);
    await troupe(UP);
    t.deepEqual([lstatSync(link).isDirectory(), homes()], [true, []]);
  },
);

const ADVICE = /^(shop\/)?\.troupe is still in its project.*`.*down && .* --detach`/m;

test.serial('a move that fails leaves the cluster running, exits with 1, and can be repeated', async (t) => {
  const { state, link, troupe } = aMachine(t);
  await troupe(`${UP} --data .troupe`);
  await troupe('down');
  writeFileSync(path.join(state, 'troupe'), 'a file in place of the directory');
  const { message } = await t.throwsAsync(troupe('up --detach'), { code: 1 });
  t.is(message.match(/The move failed: failed to create a data directory/g)?.length, 1);
  t.truthy(runningCluster(link));
  t.regex(await troupe('status'), ADVICE);
  rmSync(path.join(state, 'troupe'));
  await troupe('down');
  await troupe('up --detach');
  t.true(lstatSync(link).isSymbolicLink());
  t.notRegex(await troupe('status'), ADVICE);
});

test.serial('a move that has to wait is no failure, and the status names the command for it', async (t) => {
  const { root, link, troupe } = aMachine(t);
  await troupe(`${UP} --data .troupe`);
  await troupe('down');
  mkdirSync(path.join(link, 'node'));
  t.regex(await troupe('up --detach'), /still in the project.*another process may use/);
  t.regex(await troupe('status', root), ADVICE);
});

/** Leaves what a kill right after the copy to another file system does. Returns the copy. */
async function interruptMove({ state, project, link, troupe }: ReturnType<typeof aMachine>): Promise<string> {
  await troupe(`${UP} --data .troupe`);
  await troupe('down');
  const data = path.join(state, 'troupe', 'shop-copy', '.troupe');
  cpSync(link, data, { recursive: true });
  writeProjectData({ data, project, movedFrom: link, copyOf: identityOf(link) });
  return data;
}

test.serial('the start after an interrupted move discards the copy, and keeps later writes', async (t) => {
  const machine = aMachine(t);
  const { link, homes, troupe } = machine;
  await interruptMove(machine);
  t.notRegex(await troupe('status'), /--purge/);
  await troupe('up --detach --data .troupe');
  await troupe('k create job orders --image=app:1');
  await troupe('down');
  await troupe('up --detach');
  t.deepEqual(homes(), [realpathSync(link)]);
  t.regex(await troupe('k get jobs'), /orders/);
});

test.serial('a purge after an interrupted move deletes the copy too', async (t) => {
  const machine = aMachine(t);
  await interruptMove(machine);
  await machine.troupe('down --purge --yes');
  t.deepEqual(machine.homes(), []);
});

withMemory('a finished move is never taken for an interrupted one', async (t) => {
  const { root, link, homes, troupe } = aMachine(t, [MEMORY, tmpdir()]);
  await troupe(`${UP} --data .troupe`);
  await troupe('down');
  cpSync(link, path.join(root, 'old'), { recursive: true });
  await troupe('up --detach');
  await troupe('down');
  const moved = realpathSync(link);
  rmSync(link);
  renameSync(path.join(root, 'old'), link);
  await troupe('up --detach');
  t.deepEqual(homes().toSorted(), [moved, realpathSync(link)].toSorted());
  t.true(existsSync(path.join(moved, 'store.key')));
});

test.serial('a link with the name of a copied directory is not followed', async (t) => {
  const { root, link, troupe } = aMachine(t);
  await troupe(UP);
  await troupe('down');
  const file = path.join(root, 'other', 'file');
  mkdirSync(path.dirname(file));
  writeFileSync(file, 'kept', { mode: 0o400 });
  symlinkSync(path.dirname(file), `${link}.copied-to-${path.basename(path.dirname(realpathSync(link)))}`);
  await troupe('up --detach');
  t.deepEqual([readFileSync(file, 'utf8'), statSync(file).mode & 0o777], ['kept', 0o400]);
});

const git = (cwd: string, ...args: string[]) => execFileSync('git', args, { cwd, env: { PATH: process.env['PATH'] } });

test.serial(
  'after `git clean`, a command with another state directory finds the cluster, as sudo has one',
  async (t) => {
    const { root, project, link, homes, troupe } = aMachine(t);
    const other = { XDG_STATE_HOME: path.join(root, 'other-state') };
    git(project, 'init', '-q');
    await troupe(UP);
    await troupe('k create job orders --image=app:1');
    await troupe('down');
    git(project, 'clean', '-xfd');
    const copy = path.join(root, 'copy');
    cpSync(project, copy, { recursive: true });
    await t.throwsAsync(troupe('k get jobs', copy), { message: /no cluster found/ });
    await troupe('up --detach', project, other);
    t.deepEqual(homes(), [realpathSync(link)]);
    t.regex(await troupe('k get jobs'), /orders/);
    await troupe('down --purge --yes');
    t.deepEqual(globSync('.git/troupe*', { cwd: project }), []);
  },
);

const NOBODY = 65_534;

asRoot("after `git clean`, a start without sudo refuses to replace root's cluster", async (t) => {
  const { root, project, troupe } = aMachine(t);
  git(project, 'init', '-q');
  await troupe(UP);
  await troupe('down');
  git(project, 'clean', '-xfd');
  chmodSync(root, 0o755);
  chownSync(project, NOBODY, NOBODY);
  const env = { PATH: process.env['PATH'], HOME: project };
  const asUser = { cwd: project, env, uid: NOBODY, gid: NOBODY };
  await t.throwsAsync(promisify(execFile)(process.execPath, [troupeEntryPoint, ...UP.split(' ')], asUser), {
    message: /is a link to another user's directory: run as that user, for example with sudo/,
  });
  t.deepEqual(readdirSync(project).toSorted(), ['.git', '.troupe']);
});

asRoot("root neither starts a user's cluster nor changes its settings, until it is handed over", async (t) => {
  const { link, troupe } = aMachine(t);
  await troupe(UP);
  await troupe('down');
  chownSync(path.join(link, 'cluster-id'), NOBODY, NOBODY);
  for (const command of ['up --detach', 'settings set --nodes 2'])
    await t.throwsAsync(troupe(`${command} --data .troupe`), { message: /belongs to user 65534: .* as that user/ });
  chownSync(path.join(link, 'cluster-id'), 0, 0);
  await troupe('up --detach');
});

test.serial('a directory in the place of a deleted link does not replace the cluster', async (t) => {
  const { link, homes, troupe } = aMachine(t);
  await troupe(UP);
  await troupe('down');
  const data = realpathSync(link);
  rmSync(link);
  mkdirSync(path.join(link, 'manifests'), { recursive: true });
  await t.throwsAsync(troupe(UP), { message: /without a cluster, and hides this project's cluster in \// });
  t.deepEqual(homes(), [data]);
});
