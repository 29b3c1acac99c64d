/** The package, as installed by npm, runs a cluster in an empty directory. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, globSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { DashboardClient } from '../../harness/cluster/dashboard-client.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { isLong } from '../../harness/test-size.js';

const { TROUPE_TEST_INSTALLED: installed = '', TROUPE_TEST_INSTALL_ERROR: failure } = process.env;
const exists = Boolean(installed || failure) && findKubectl().binary !== undefined;
const check: typeof test.serial = exists ? test.serial : (test.skip as never);

/** Debian's `nobody`, who can write only to the directory created for them. */
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

interface Said {
  readonly code: number;
  readonly output: string;
}

/** A user in an empty directory, with one installation. */
class User {
  readonly folder = mkdtempSync(path.join(tmpdir(), 'troupe-user-'));
  readonly #options;

  constructor(
    t: ExecutionContext,
    private readonly program: string,
    who: { uid?: number; gid?: number } = {},
  ) {
    if (failure) throw new Error(failure);
    if (who.uid !== undefined) chownSync(this.folder, who.uid, who.gid!);
    const env = { HOME: this.folder, PATH: `${path.dirname(process.execPath)}:/usr/bin:/bin` };
    this.#options = { cwd: this.folder, env, ...who };
    t.teardown(async () => {
      await this.runs('down', '--purge');
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  runs(...args: string[]): Promise<Said> {
    return new Promise((resolve) => {
      execFile(this.program, args, this.#options, (error, stdout, stderr) =>
        resolve({ code: Number(error?.code ?? 0), output: stdout + stderr }),
      );
    });
  }

  /** Resolves once the cluster is ready, with the output so far. */
  async up(): Promise<{ child: ChildProcess; output: string }> {
    const line = ['up', '--runtime', 'simulated', '--api', '127.0.0.1:0'];
    const child = spawn(this.program, line, { ...this.#options, stdio: ['ignore', 'ignore', 'pipe'] });
    let output = '';
    await new Promise<void>((resolve, reject) => {
      child.stderr.on('data', (chunk) => {
        output += String(chunk);
        if (/Try next:\n( {2}.+\n){3}/.test(output)) resolve();
      });
      child.once('close', () => reject(new Error(`it ended: ${output}`)));
    });
    return { child, output };
  }
}

/** Excludes the files that npm adds, and those that Troupe caches there when it runs. */
const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => !/^(node_modules|build\/\.)/.test(name))
    .toSorted();

async function runsACluster(t: ExecutionContext, user: User): Promise<void> {
  const { child, output } = await user.up();
  const ended = once(child, 'exit');
  t.notRegex(output, /npm (start|run)/);
  const kubectl = new KubectlSession(path.join(user.folder, '.troupe', 'admin.kubeconfig'));
  t.is(await kubectl.ok('config current-context'), 'troupe\n');
  t.regex(await kubectl.ok('get nodes'), /^node-1 +Ready/m);
  const example = /\S+hello\.yaml/.exec(output)![0];
  await kubectl.ok(['apply', '-f', example]);
  const pods = await user.runs('kubectl', 'get', 'pods', '-o', 'name');
  t.regex(pods.output, /^(pod\/hello-\S+\n){3}$/);
  const clusters = JSON.parse((await user.runs('status', '-o', 'json')).output) as { folder: string; nodes: number }[];
  t.is(clusters.find(({ folder }) => folder === path.join(user.folder, '.troupe'))?.nodes, 1);
  const dashboard = await DashboardClient.fromLink((await user.runs('dashboard', '--print')).output.trim());
  const [script] = /\/assets\/main-\w+\.js/.exec((await dashboard.call('GET', '/')).text)!;
  t.is((await dashboard.call('GET', script)).status, 200);
  t.regex((await dashboard.call('GET', '/licenses.txt')).text, /^react \S+ \(MIT\)$/m);
  const down = await user.runs('down');
  t.is(down.code, 0, down.output);
  t.regex(down.output, /`troupe up` starts the cluster again/);
  t.deepEqual(await ended, [0, null]);
}

check('an unprivileged user runs a cluster from a read-only installation', async (t) => {
  const user = new User(t, path.join(installed, 'global', 'bin', 'troupe'), nobody);
  await runsACluster(t, user);
});

check('a project can run Troupe as a dependency, which brings no Node.js', async (t) => {
  const bin = path.join(installed, 'project', 'node_modules', '.bin');
  await runsACluster(t, new User(t, path.join(bin, 'troupe')));
  t.deepEqual(globSync('**/bin/node', { cwd: path.dirname(bin) }), []);
  t.false(existsSync(path.join(bin, 'node')));
});

check("on other platforms too, a project gets the store's native module, and no `node` on its PATH", (t) => {
  if (failure) throw new Error(failure);
  for (const platform of ['darwin-arm64', 'darwin-x64', 'linux-arm64']) {
    const modules = path.join(installed, platform, 'node_modules');
    t.deepEqual(readdirSync(path.join(modules, '.bin')), ['troupe'], platform);
    const lmdb = createRequire(path.join(modules, 'troupe/node_modules/lmdb/package.json'));
    t.true(lmdb.resolve(`@lmdb/lmdb-${platform}`).startsWith(modules));
  }
});

if (isLong)
  check('pnpm installs the package without approving a script, and a project runs it', async (t) => {
    const bin = path.join(installed, 'pnpm', 'node_modules', '.bin');
    await runsACluster(t, new User(t, path.join(bin, 'troupe')));
    t.false(existsSync(path.join(bin, 'node')));
  });

if (isLong)
  check('a git URL installs the same package, and an ordinary user runs it from there', async (t) => {
    const [project, fromGit] = ['project', 'from-git'].map((name) =>
      path.join(installed, name, 'node_modules', 'troupe'),
    );
    t.deepEqual(filesIn(fromGit!), filesIn(project!));
    await runsACluster(t, new User(t, path.join(fromGit!, '..', '.bin', 'troupe'), nobody));
  });

check('the package contains what is needed to run, and other commands report that they need a checkout', async (t) => {
  const folder = path.join(installed, 'project', 'node_modules', 'troupe');
  t.deepEqual(
    filesIn(folder).filter((name) =>
      /^(?!deploy\/examples\/).*(?<!\.d)\.ts$|\.test\.|\.map$|(^|\/)(test|bench)(\/|$)/.test(name),
    ),
    [],
  );
  const { version, dependencies } = JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8')) as {
    version: string;
    dependencies: object;
  };
  t.deepEqual(Object.keys(dependencies), ['lmdb']);
  const user = new User(t, path.join(installed, 'global', 'bin', 'troupe'));
  t.deepEqual(await user.runs('--version'), { code: 0, output: `${version}\n` });
  for (const command of ['test', 'bench', 'simulate']) {
    const { code, output } = await user.runs(command);
    t.is(code, 1);
    t.regex(
      output,
      new RegExp(`^troupe: ${command} is a development command and requires a source checkout[^\\n]*\\n$`),
    );
  }
});
