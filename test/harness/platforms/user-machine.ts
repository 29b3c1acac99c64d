/** The machines of the cases in which the node runs in a container: the user's, and the engine's. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { dockerHostOf, dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { isEngineReachable } from '../../../server/node/runtimes/docker-engine.js';
import { deadlineFor, until } from '../deadlines.js';
import { ensureTestImage } from '../cluster/images.js';
import { KubectlSession } from '../cluster/kubectl-session.js';
import { troupeEntryPoint } from '../cluster/troupe-process.js';
import { newerEngineSetUp } from './newer-engine.js';
import { importBaseImage } from './node-base-image.js';
import type { PlatformContext } from './platform.js';

const USER_ID = 65_432;
/** The group that may use the engine's socket, as `docker` does. */
const GROUP = { name: 'nogroup', id: 65_534 };

export interface User {
  readonly dataDirectory: string;
  readonly kubectl: KubectlSession;
  /** The command that runs `troupe` with these arguments, in the user's home directory. */
  command(...args: string[]): [string, ...string[]];
  /** Returns the standard output and error output. Rejects with them if the command fails. */
  troupe(...args: string[]): Promise<string>;
  /** The command that runs a script there. `bin` comes first in its PATH. */
  shell(script: string, bin?: string): string[];
  /** `pid` counts as on the user's machine. */
  signal(name: string, pid: number): Promise<unknown>;
  /** Returns the page, or the error. */
  request(url: string, ...options: string[]): Promise<string>;
}

export interface UserMachine {
  readonly docker: Docker;
  readonly root: User;
  readonly user: User;
  /** Runs a shell script as root on the engine's machine, and returns its output. */
  readonly onEngineMachine: (script: string) => Promise<string>;
  /** The command prefix for the engine's network namespace. */
  readonly engineNetwork: readonly string[];
  /** The same for the users'. */
  readonly userNetwork: readonly string[];
  readonly restartEngine: () => Promise<void>;
}

const run = promisify(execFile);

/** nsenter forks if it enters a PID namespace, and would not pass signals on. */
const networkOnly = (entering: readonly string[]) =>
  entering.filter((word) => !['--mount', '--uts', '--pid'].includes(word));

/**
 * With `desktop`, the engine has other network, process, mount and host name namespaces than the users, and sees none
 * of their files. It is a recent Docker with the containerd image store. With `linux`, they share one machine.
 */
export async function startUserMachine(context: PlatformContext, kind: 'desktop' | 'linux'): Promise<UserMachine> {
  const directory = mkdtempSync('/var/tmp/troupe-engine-');
  context.teardown(() => rmSync(directory, { recursive: true, force: true }));
  chmodSync(directory, 0o755);
  mkdirSync(path.join(directory, 'home'));
  const script = path.resolve(import.meta.dirname, '../../../../test/harness/platforms/engine-machine.sh');
  const setUp = kind === 'desktop' ? await newerEngineSetUp(context, 'docker') : '';
  const engine = await startInNamespaces(context, ['sh', script, directory, kind, setUp]);
  const idle = 'busybox ip link set lo up; echo started; while read -r _; do :; done';
  const own = kind === 'desktop' ? await startInNamespaces(context, ['sh', '-c', idle]) : engine;
  const address = { socketPath: path.join(directory, 'docker.sock') };
  const waitForEngine = () => until(() => isEngineReachable(address), Boolean, 60_000);
  await waitForEngine();
  const docker = new Docker(dockerOptions(address));
  context.note(`Docker ${(await docker.version()).Version}`);
  await Promise.all([ensureTestImage(docker), importBaseImage(docker, context.progress)]);
  const userOf = (id: number) =>
    createUser(id, path.join(directory, 'home', String(id)), own.entering, dockerHostOf(address));
  return {
    docker,
    root: userOf(0),
    user: userOf(USER_ID),
    onEngineMachine: async (text) => (await run('env', [...engine.entering, 'sh', '-ec', text])).stdout,
    engineNetwork: networkOnly(engine.entering),
    userNetwork: networkOnly(own.entering),
    async restartEngine() {
      await engine.restart();
      await waitForEngine();
    },
  };
}

/** The command must print a line once it has started, and exit when its input closes. */
async function startInNamespaces(context: PlatformContext, command: readonly string[]) {
  const namespaces = ['--net', '--mount', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const env = { ...process.env, TROUPE_DOCKER_GROUP: GROUP.name };
  const child = spawn('unshare', [...namespaces, ...command], { detached: true, env, stdio: 'pipe' });
  let log = '';
  child.stderr.on('data', (bytes: Buffer) => (log = (log + bytes.toString()).slice(-2_000)));
  const exited = once(child, 'exit');
  context.teardown(async () => {
    child.stdin.end();
    await exited;
  });
  const started = async () => {
    await Promise.race([once(child.stdout, 'data'), exited]);
    if (child.exitCode !== null) throw new Error(`${command.join(' ')} failed: ${log.trim()}`);
  };
  await started();
  const first = readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').trim();
  const restart = () => {
    child.stdin.write('\n');
    return started();
  };
  return { entering: ['nsenter', '--target', first, '--net', '--mount', '--uts', '--pid'], restart };
}

function createUser(id: number, home: string, entering: readonly string[], dockerHost: string): User {
  mkdirSync(home);
  chownSync(home, id, id);
  const identity = ['setpriv', `--reuid=${id}`, `--regid=${id}`, `--groups=${GROUP.id}`];
  const environment = [
    'env',
    '-i',
    `--chdir=${home}`,
    `HOME=${home}`,
    `PATH=/usr/bin:${home}/bin`,
    `DOCKER_HOST=${dockerHost}`,
  ];
  const command = (...args: string[]) =>
    [...entering, ...identity, ...environment, process.execPath, troupeEntryPoint, ...args] as [string, ...string[]];
  const network = networkOnly(entering);
  const dataDirectory = path.join(home, '.troupe');
  return {
    dataDirectory,
    kubectl: new KubectlSession(path.join(dataDirectory, 'admin.kubeconfig'), undefined, network),
    command,
    shell: (script, bin = '') => [
      ...entering,
      ...identity,
      ...environment,
      `PATH=${bin && `${bin}:`}/usr/bin`,
      'sh',
      '-ec',
      script,
    ],
    troupe: (...args) =>
      run('env', command(...args), { timeout: deadlineFor(300_000) }).then(
        ({ stdout, stderr }) => stdout + stderr,
        ({ stdout, stderr }: Record<string, string>) =>
          Promise.reject(new Error(`troupe ${args.join(' ')}: ${stdout}${stderr}`)),
      ),
    signal: (name, pid) => run('env', [...entering, 'busybox', 'kill', `-${name}`, String(pid)]),
    request: (url, ...options) =>
      run('env', [...network, 'busybox', 'wget', '-qO-', '-Y', 'off', ...options, url], {
        timeout: deadlineFor(5_000),
      }).then(
        ({ stdout }) => stdout,
        (error: Error) => error.message,
      ),
  };
}
