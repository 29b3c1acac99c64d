/** Troupe as a user starts it: a process of its own with a data folder of its own, ended and removed with the test. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { KubectlSession } from './kubectl-session.js';
import { deadlineFor } from './deadlines.js';

/** `npm test` selects the bundle, which is what users run and starts in half the time. The default is the compiler's output. */
export const troupeProgram =
  process.env['TROUPE_TEST_PROGRAM'] ?? fileURLToPath(new URL('../../cli/main.js', import.meta.url));
/** Pods of tests may ask for any name: none of these questions leaves the machine. */
export const noUpstream = ['--dns-upstream', '127.0.0.1:9'] as const;
const startDeadlineMs = deadlineFor();
const stopDeadlineMs = deadlineFor(40_000);

export interface TroupeOptions {
  readonly runtime?: 'docker' | 'simulated';
  readonly nodes?: number;
  /** An existing folder, to start again on it; a new one otherwise. */
  readonly data?: string;
  /** `host:port`; default 127.0.0.1:0, which takes any free port. Empty: the flag is left out. */
  readonly api?: string;
  /** More of the command line. */
  readonly flags?: readonly string[];
  /** Says nothing of runtime and nodes. */
  readonly asBefore?: boolean;
  readonly as?: ProcessOwner;
}

/** Who runs a process, and what is added to its environment. */
export interface ProcessOwner {
  readonly uid?: number;
  readonly gid?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** Stands before its command and becomes it, so that it runs in another network. */
  readonly entering?: readonly string[];
}

const spawnOptions = ({ uid, gid, env }: ProcessOwner = {}) => ({ uid, gid, env: { ...process.env, ...env } });

function commandOf(args: readonly string[], { entering = [] }: ProcessOwner = {}): [string, string[]] {
  const [program, ...line] = [...entering, process.execPath, troupeProgram, ...args];
  return [program!, line];
}

export interface Ended {
  readonly code: number | null;
  readonly output: string;
}

export class TroupeProcess {
  readonly dataFolder: string;
  readonly #flags: readonly string[];
  readonly owner: ProcessOwner | undefined;
  #child!: ChildProcess;
  #ended!: Promise<number | null>;
  #output = '';

  constructor(options: TroupeOptions) {
    this.dataFolder = options.data ?? newDataFolder();
    const { runtime = 'simulated', nodes = 1, api = '127.0.0.1:0', flags = [] } = options;
    const dns = runtime === 'docker' ? noUpstream : [];
    const machine = options.asBefore ? [] : ['--runtime', runtime, '--nodes', String(nodes), ...dns];
    this.#flags = ['--data', this.dataFolder, ...machine, ...flags];
    this.owner = options.as;
    this.#start(api);
  }

  #start(api: string): void {
    const command = commandOf(['up', ...this.#flags, ...(api ? ['--api', api] : [])], this.owner);
    this.#output = '';
    this.#child = spawn(...command, { ...spawnOptions(this.owner), stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.#child.stdout!, this.#child.stderr!])
      stream.on('data', (chunk) => (this.#output += chunk));
    this.#ended = new Promise((resolve) => this.#child.once('close', resolve));
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** Everything that it has printed. */
  get output(): string {
    return this.#output;
  }

  get url(): string {
    return /API\s+(https:\S+)/.exec(this.#output)![1]!;
  }

  get kubeconfig(): string {
    return path.join(this.dataFolder, 'admin.kubeconfig');
  }

  get kubectl(): KubectlSession {
    return new KubectlSession(this.kubeconfig, undefined, this.owner?.entering);
  }

  log(): string {
    const file = path.join(this.dataFolder, 'troupe.log');
    return existsSync(file) ? readFileSync(file, 'utf8') : ''; // It is created with its first line.
  }

  /** Resolves once it has printed that it is ready. Rejects, with what it printed, where it ends first. */
  async ready(): Promise<this> {
    let gone = false;
    void this.#ended.then(() => (gone = true));
    for (const end = Date.now() + startDeadlineMs; !/Try next/.test(this.#output); await pause(20)) {
      if (gone || Date.now() > end) throw new Error(`Troupe did not become ready: ${this.#output}`);
    }
    return this;
  }

  /** Ends in order and begins again, on the same data and at the same address. */
  async restartGateway(): Promise<void> {
    await this.#restart('SIGTERM');
  }

  /** kill -9, and a new start on the same data and at the same address. */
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

  /** Its exit code (null after a signal) and all that it printed. */
  async ended(): Promise<Ended> {
    return { code: await this.#ended, output: this.#output };
  }

  /** Sends a signal and waits for the end; SIGTERM stops in order, SIGKILL is the power cut. */
  async stop(signal: 'SIGINT' | 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<Ended> {
    this.#child.kill(signal);
    const late = setTimeout(() => this.#child.kill('SIGKILL'), stopDeadlineMs);
    const ended = await this.ended();
    clearTimeout(late);
    return ended;
  }
}

/** A running cluster, and nothing left of it afterwards: containers, networks, mounts and folder are removed. */
export async function startTroupe(
  t: { teardown(fn: () => Promise<void>): void } | undefined,
  options: TroupeOptions = {},
): Promise<TroupeProcess> {
  const troupe = new TroupeProcess(options);
  t?.teardown(() => removeTroupe(troupe));
  return troupe.ready();
}

/** Repeatable. */
export async function removeTroupe(troupe: TroupeProcess): Promise<void> {
  await troupe.stop();
  await runTroupe(['down', '--purge', '--data', troupe.dataFolder], troupe.owner).catch(() => undefined);
  rmSync(troupe.dataFolder, { recursive: true, force: true });
}

/** One command of the program to its end. Rejects where it fails. */
export async function runTroupe(
  args: readonly string[],
  owner?: ProcessOwner,
): Promise<{ stdout: string; stderr: string }> {
  return promisify(execFile)(...commandOf(args, owner), spawnOptions(owner));
}

export function newDataFolder(): string {
  return mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
}
