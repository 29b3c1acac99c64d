/**
 * Runs the machine's containerd program as an instance of one node, with its own configuration, images and socket. The
 * machine's service is left alone: Docker's packages turn its CRI off, and its CNI configuration may belong to another
 * cluster. The instance outlives the agent, and containers outlive the instance.
 */
import { hash } from 'node:crypto';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { statfsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { searchedDirectories } from '../../../runtime/programs/find-executable.js';
import { type Child, startProgram } from '../../../runtime/programs/start-program.js';
import { textOf } from '../../../node-agent/cgroups/cgroup-tree.js';
import { unmountBelow } from '../../../node-agent/volumes/mounts.js';
import { inspectDependency } from '../../dependencies/inspect-dependency.js';
import { ownerOfLocalProcess } from '../../process/process-owner.js';
import { containerdConfig } from './containerd-config.js';
import { findHandlers } from './containerd-handlers.js';
import { findCriProblem } from './cri-problem.js';
import { containerdDirectory } from './runtime-directories.js';

/** The types that cannot hold the upper layer of overlayfs: overlayfs itself, NFS, eCryptfs and FUSE. */
const WITHOUT_OVERLAYS = new Set([0x794c7630, 0x6969, 0xf15f, 0x65735546]);
const CAP_SYS_RESOURCE = 1n << 24n;
const POLL_MS = 25;
/** After a reboot, containerd loads every container before it answers. */
const START_MS = 120_000;
const STOP_MS = 15_000;
/** containerd pulls images itself, so it needs the agent's proxy and CAs. */
const INHERITED = /^(https?_proxy|no_proxy|SSL_CERT_(FILE|DIR))$/i;

export class OwnContainerd {
  readonly socketPath: string;
  readonly logFile: string;
  readonly snapshotter: string;
  readonly #directory: string;
  /** Not in the data directory: a socket's path is short, and a pod's user namespace must be able to reach it. */
  readonly #runDirectory: string;
  readonly #configFile: string;
  #starting: Promise<void> | undefined;

  constructor(
    dataDirectory: string,
    private readonly isNetworkExternal = false,
  ) {
    const real = realpathSync(dataDirectory);
    this.#directory = path.join(real, containerdDirectory);
    this.#runDirectory = `/run/troupe/containerd-${hash('sha256', real).slice(0, 12)}`;
    this.#configFile = path.join(this.#runDirectory, 'config.toml');
    this.socketPath = path.join(this.#runDirectory, 'containerd.sock');
    this.logFile = path.join(real, 'containerd.log');
    this.snapshotter = WITHOUT_OVERLAYS.has(statfsSync(real).type) ? 'native' : 'overlayfs';
  }

  /** Stops containerd if its version, configuration or proxy has changed. Containers keep running. */
  async stopIfOutdated(): Promise<void> {
    if (textOf(this.#configFile) !== this.#config().trim()) await this.#stopProcess();
  }

  /** Idempotent. Throws a one-line Error. */
  start(): Promise<void> {
    this.#starting ??= this.#start().finally(() => (this.#starting = undefined));
    return this.#starting;
  }

  async #start(): Promise<void> {
    const child = this.findProcess() === undefined ? this.#spawn() : undefined;
    // A new process has no command line until the kernel has loaded its program.
    const isRunning = (): boolean =>
      (child?.exitCode === null && child.signalCode === null) || this.findProcess() !== undefined;
    for (const endMs = performance.now() + START_MS; ; await pause(POLL_MS)) {
      const problem = await findCriProblem(this.socketPath);
      if (problem === undefined) return;
      if (problem.isFinal || !isRunning() || performance.now() > endMs)
        throw new Error(`containerd failed to start: ${this.#lastLogLine() ?? problem.reason} (see ${this.logFile})`);
    }
  }

  /** Containers keep running. Throws a one-line Error. */
  async restart(): Promise<void> {
    await this.#stopProcess();
    await this.start();
  }

  /** Call this once its containers are removed. Images stay. Idempotent. */
  async stop(): Promise<void> {
    await this.#stopProcess();
    await unmountBelow(this.#runDirectory);
    rmSync(this.#runDirectory, { recursive: true, force: true });
  }

  #config(): string {
    const capabilities = /^CapBnd:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
    const isInUserNamespace = !/^0\s+0\s+4294967295$/.test(textOf('/proc/self/uid_map') ?? '0 0 4294967295');
    const config = containerdConfig({
      version: findProgram().version ?? '2',
      directory: this.#directory,
      runDirectory: this.#runDirectory,
      socketPath: this.socketPath,
      snapshotter: this.snapshotter,
      handlers: findHandlers(searchedDirectories()),
      isNetworkExternal: this.isNetworkExternal,
      hasSystemd: existsSync('/run/systemd/system'),
      hasSeLinux: existsSync('/sys/fs/selinux/enforce'),
      canLowerOomScore: !isInUserNamespace && (BigInt(`0x${capabilities}`) & CAP_SYS_RESOURCE) !== 0n,
    });
    return `${config}# Environment: ${hash('sha256', JSON.stringify(inheritedEnvironment()))}\n`;
  }

  #spawn(): Child {
    const [program, config] = [findProgram().path, this.#config()];
    const umask = process.umask(0o022); // Containers inherit it, and a pod's user namespace needs the directories.
    try {
      mkdirSync(this.#runDirectory, { recursive: true, mode: 0o711 });
      mkdirSync(path.join(this.#directory, 'cni', 'net.d'), { recursive: true, mode: 0o700 });
      writeFileSync(this.#configFile, config, { mode: 0o600 });
      const env = { ...Object.fromEntries(inheritedEnvironment()), PATH: searchedDirectories().join(':'), TZ: 'UTC' };
      const log = openSync(this.logFile, 'a', 0o600);
      const child = startProgram(program, ['--config', this.#configFile], {
        env,
        cwd: '/',
        detached: true,
        stdio: ['ignore', log, log],
      });
      child.on('error', () => {}).unref(); // `start` notices that there is no process.
      closeSync(log);
      return child;
    } finally {
      process.umask(umask);
    }
  }

  /** Searches by the command line, because an agent could be killed before it had recorded the PID. */
  findProcess(): number | undefined {
    const isOwn = (pid: string) => textOf(`/proc/${pid}/cmdline`)?.endsWith(`\0--config\0${this.#configFile}\0`);
    const pid = readdirSync('/proc').find((name) => /^\d+$/.test(name) && isOwn(name) && isRoot(name));
    return pid === undefined ? undefined : Number(pid);
  }

  /** If two commands have started containerd at once, the second process waits for the first one's database. */
  async #stopProcess(): Promise<void> {
    for (let pid = this.findProcess(); pid !== undefined; pid = this.findProcess()) await terminate(pid);
  }

  #lastLogLine(): string | undefined {
    return textOf(this.logFile)?.split('\n').at(-1)?.slice(0, 500) || undefined;
  }
}

const inheritedEnvironment = () =>
  Object.entries(process.env)
    .filter(([name]) => INHERITED.test(name))
    .sort(([a], [b]) => (a < b ? -1 : 1));

function findProgram(): { readonly path: string; readonly version?: string } {
  const program = inspectDependency('containerd');
  if (program.kind === 'usable') return program;
  throw new Error(program.kind === 'missing' ? 'containerd is not installed' : program.reason);
}

async function terminate(pid: number): Promise<void> {
  for (let waitedMs = 0; textOf(`/proc/${pid}/cmdline`); waitedMs += POLL_MS) {
    if (waitedMs > 2 * STOP_MS) throw new Error(`containerd (process ${pid}) did not exit, even after SIGKILL`);
    try {
      if (waitedMs % STOP_MS === 0) process.kill(pid, waitedMs === 0 ? 'SIGTERM' : 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
    await pause(POLL_MS);
  }
}

/** A pod's root can give a process the same arguments. */
const isRoot = (pid: string): boolean => ownerOfLocalProcess(`/proc/${pid}`) === 0;
