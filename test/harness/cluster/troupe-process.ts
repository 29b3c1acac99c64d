/** Runs Troupe as a user does, in its own process and data directory. Both are removed after the test. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { RuntimeName } from '../../../server/flags/runtime-name.js';
import { KubectlSession } from './kubectl-session.js';
import { deadlineFor, waitForOutput } from '../deadlines.js';

/**
 * `npm test` selects the bundle, which is what users run and starts in half the time. The default is the compiler's
 * output.
 */
export const troupeEntryPoint =
  process.env['TROUPE_TEST_PROGRAM'] ?? fileURLToPath(new URL('../../../cli/main.js', import.meta.url));
/** Keeps the DNS queries of test pods from leaving the machine. */
export const noUpstream = ['--dns-upstream', '127.0.0.1:9'] as const;
/** `troupe up` keeps no compiled code, which saves memory. Tests start it hundreds of times, so they give it a cache. */
const compileCache = { NODE_COMPILE_CACHE: fileURLToPath(new URL('../../../.compile-cache', import.meta.url)) };
const stopDeadlineMs = deadlineFor(40_000);

export interface TroupeOptions {
  readonly runtime?: RuntimeName;
  readonly nodes?: number;
  /** An existing data directory. By default a new one is created. */
  readonly data?: string;
  /** `host:port`. The default, 127.0.0.1:0, takes any free port. An empty string omits the flag. */
  readonly api?: string;
  /** Additional flags. */
  readonly flags?: readonly string[];
  /** Omits `--runtime` and `--nodes`. */
  readonly asBefore?: boolean;
  readonly as?: ProcessOwner;
}

/** The user and additional environment of a process. */
export interface ProcessOwner {
  readonly uid?: number;
  readonly gid?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** A command prefix that runs it in another network namespace. The prefix must exec the command. */
  readonly entering?: readonly string[];
  /** The arguments of Node.js that start Troupe. The default is `troupeEntryPoint`. */
  readonly program?: readonly string[];
}

const spawnOptions = ({ uid, gid, env }: ProcessOwner = {}) => ({ uid, gid, env: { ...process.env, ...env } });

export function commandOf(args: readonly string[], owner: ProcessOwner = {}): [string, string[]] {
  const { entering = [], program = [troupeEntryPoint] } = owner;
  const [executable, ...line] = [...entering, process.execPath, ...program, ...args];
  return [executable!, line];
}

export interface ExitResult {
  readonly code: number | null;
  readonly output: string;
}

export class TroupeProcess {
  readonly dataDirectory: string;
  readonly #flags: readonly string[];
  readonly owner: ProcessOwner | undefined;
  /** A simulated cluster has nothing outside its data directory. */
  readonly isSimulated: boolean;
  #child!: ChildProcess;
  #ended!: Promise<number | null>;
  #output = '';

  constructor(options: TroupeOptions) {
    this.dataDirectory = options.data ?? newDataDirectory();
    const { runtime = 'simulated', nodes = 1, api = '127.0.0.1:0', flags = [] } = options;
    const dns = runtime === 'simulated' ? [] : noUpstream;
    const machine = options.asBefore ? [] : ['--runtime', runtime, '--nodes', String(nodes), ...dns];
    this.#flags = ['--data', this.dataDirectory, ...machine, ...flags];
    this.owner = options.as;
    this.isSimulated = runtime === 'simulated' && !options.asBefore && !flags.includes('--runtime');
    this.#start(api);
  }

  #start(api: string): void {
    const command = commandOf(['up', ...this.#flags, ...(api ? ['--api', api] : [])], this.owner);
    this.#output = '';
    const owner = { ...this.owner, env: { ...compileCache, ...this.owner?.env } };
    this.#child = spawn(...command, { ...spawnOptions(owner), stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.#child.stdout!, this.#child.stderr!])
      stream.on('data', (chunk) => (this.#output += chunk));
    this.#ended = new Promise((resolve) => this.#child.once('close', resolve));
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** The output since the last start. */
  get output(): string {
    return this.#output;
  }

  get url(): string {
    return /API\s+(https:\S+)/.exec(this.#output)![1]!;
  }

  get kubeconfig(): string {
    return path.join(this.dataDirectory, 'admin.kubeconfig');
  }

  get kubectl(): KubectlSession {
    return new KubectlSession(this.kubeconfig, undefined, this.owner?.entering);
  }

  log(): string {
    const file = path.join(this.dataDirectory, 'troupe.log');
    return existsSync(file) ? readFileSync(file, 'utf8') : ''; // The file is created with its first line.
  }

  /** Resolves once Troupe is ready. Rejects with its output if it exits first. */
  async ready(): Promise<this> {
    let gone = false;
    void this.#ended.then(() => (gone = true));
    await waitForOutput(() => this.#output.includes('Try next'), {
      hasEnded: () => gone,
      describe: () => `Troupe did not become ready: ${this.#output}`,
    });
    return this;
  }

  /** Restarts gracefully, with the same data and address. */
  async restartGateway(): Promise<void> {
    await this.#restart('SIGTERM');
  }

  /** Sends SIGKILL and starts again, with the same data and address. */
  async crash(meanwhile?: () => Promise<void>): Promise<void> {
    await this.#restart('SIGKILL', meanwhile);
  }

  async #restart(signal: 'SIGTERM' | 'SIGKILL', meanwhile?: () => Promise<void>): Promise<void> {
    const api = new URL(this.url).host;
    await this.stop(signal);
    await meanwhile?.();
    this.#start(api);
    await this.ready();
  }

  /** Resolves with the exit code (null after a signal) and the output. */
  async ended(): Promise<ExitResult> {
    return { code: await this.#ended, output: this.#output };
  }

  /** Sends a signal and waits for the exit. SIGTERM stops gracefully; SIGKILL simulates a crash. */
  async stop(signal: 'SIGINT' | 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<ExitResult> {
    this.#child.kill(signal);
    const late = setTimeout(() => this.#child.kill('SIGKILL'), stopDeadlineMs);
    const ended = await this.ended();
    clearTimeout(late);
    return ended;
  }
}

/** Starts a cluster. Its containers, networks, mounts and data directory are removed after the test. */
export async function startTroupe(
  t: { teardown(fn: () => Promise<void>): void } | undefined,
  options: TroupeOptions = {},
): Promise<TroupeProcess> {
  const troupe = new TroupeProcess(options);
  t?.teardown(() => removeTroupe(troupe));
  return troupe.ready();
}

/** Idempotent. */
export async function removeTroupe(troupe: TroupeProcess): Promise<void> {
  await troupe.stop();
  if (!troupe.isSimulated)
    await runTroupe(['down', '--purge', '--data', troupe.dataDirectory], troupe.owner).catch(() => undefined);
  rmSync(troupe.dataDirectory, { recursive: true, force: true });
}

/** Runs a `troupe` command to completion. Rejects if it fails. */
export async function runTroupe(
  args: readonly string[],
  owner?: ProcessOwner,
): Promise<{ stdout: string; stderr: string }> {
  return promisify(execFile)(...commandOf(args, owner), spawnOptions(owner));
}

export function newDataDirectory(): string {
  return mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
}
